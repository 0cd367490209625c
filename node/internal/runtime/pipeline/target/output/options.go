// Package output builds the files and attachments of targets. It writes them to blobs, so their size does not depend on
// the node's memory.
package output

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Spreadsheet is the value of [Options.For] that escapes formulas.
const Spreadsheet = "spreadsheet"

// Options are the settings of a file or an attachment.
type Options struct {
	Format string `json:"format"` // csv, xlsx, fixed, json, jsonl, xml, hl7 or bytes
	// Name selects one file per run, whose results are its rows. Otherwise each result is a file, {name, content}.
	Name pipeline.MetaFunc[string] `json:"-"`
	// Columns are those of csv and xlsx. With nil, they are the fields of the rows.
	Columns   []Column `json:"columns,omitzero"`
	Delimiter string   `json:"delimiter,omitzero"`
	// For is the reader of csv: program or spreadsheet. A file without it is exact, and rejects formulas.
	For      string `json:"for,omitzero"`
	Header   *bool  `json:"header,omitzero"`  // true by default
	LineEnd  string `json:"lineEnd,omitzero"` // lf or crlf
	Charset  string `json:"charset,omitzero"`
	Sheet    string `json:"sheet,omitzero"`
	Root     string `json:"root,omitzero"`
	IfExists string `json:"ifExists,omitzero"` // fail, replace or rename
	PGP      *PGP   `json:"pgp,omitzero"`
	HL7Completion

	// Layout makes each row a tree of lines.
	Layout []model.Line `json:"layout,omitzero"`
	// Frame returns the fields of its top-level lines that occur once. A result that is a file has them as frame.
	Frame   pipeline.MetaFunc[any] `json:"-"`
	Numbers []string               `json:"numbers,omitzero"` // see [layout.Writing]
	Comma   bool                   `json:"comma,omitzero"`   // likewise

	// NamesSheets means that each row of a workbook is {sheet, part, row}. part is its index in Earlier, or follows those.
	NamesSheets bool `json:"namesSheets,omitzero"`
	// Earlier describes the rows of the earlier targets that share the workbook.
	Earlier []Part `json:"earlier,omitzero"`
}

// Part describes the rows that one target adds to a workbook.
type Part struct {
	Sheet   string       `json:"sheet,omitzero"` // empty if it is a template
	Columns []Column     `json:"columns,omitzero"`
	Layout  []model.Line `json:"layout,omitzero"`
}

// Parts returns those of a workbook, which end with the target's own.
func (o *Options) Parts() []Part {
	return append(slices.Clip(o.Earlier), Part{o.Sheet, o.Columns, o.Layout})
}

// Column is a column of a table.
type Column struct {
	Name   string `json:"name"`
	Type   string `json:"type,omitzero"`   // number or date
	Format string `json:"format,omitzero"` // of its cells
}

// PGP names the keys that protect a file.
type PGP struct {
	Encrypt []string `json:"encrypt,omitzero"`
	Sign    *string  `json:"sign,omitzero"`
	Armor   bool     `json:"armor,omitzero"`
}

// HL7Completion is what a message gets when it is written. In the result, it would change the IDs that runs have stored.
type HL7Completion struct {
	// SetIDs are the segments whose first field numbers their occurrences.
	SetIDs []string `json:"setIDs,omitzero"`
	// DeclareCharset names the character set in an empty MSH-18, unless the message is ASCII.
	DeclareCharset bool `json:"declareCharset,omitzero"`
}

func (o *Options) hasHeader() bool { return o.Header == nil || *o.Header }

func (o *Options) lineEnd() string {
	if o.For == Spreadsheet {
		return cmp.Or(o.LineEnd, "crlf")
	}
	return cmp.Or(o.LineEnd, "lf")
}

// Settings returns the settings that decide the bytes of a file. Those that its format ignores are omitted.
func (o *Options) Settings() *value.Object {
	per := "record"
	if o.Name != nil {
		per = "run"
	}
	var columns, protection any
	if o.Columns != nil {
		names := make([]any, len(o.Columns))
		for i, column := range o.Columns {
			names[i] = column.Name
			if o.Format == "xlsx" && column.Type != "" {
				names[i] = column.Name + " (" + strings.TrimSpace(column.Type+" "+column.Format) + ")"
			}
		}
		columns = names
	}
	if o.PGP != nil {
		protection = o.PGP
	}
	settings := value.Of("format", o.Format, "per", per, "columns", columns, "charset", strings.ToLower(cmp.Or(o.Charset, "utf-8")),
		"sheet", optional(o.Sheet), "root", optional(o.Root), "pgp", protection)
	if o.Layout != nil {
		settings = settings.With("layout", value.From(o.Layout))
	}
	if o.Format == "fixed" {
		return settings.With("line_end", o.lineEnd())
	}
	if o.Format != "csv" {
		return settings
	}
	return settings.Merge(value.Of("delimiter", cmp.Or(o.Delimiter, ","), "header", o.hasHeader(), "line_end", o.lineEnd(), "for", optional(o.For)))
}

// optional returns an absent value for an empty text.
func optional(text string) any {
	if text == "" {
		return nil
	}
	return text
}
