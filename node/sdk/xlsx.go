package sdk

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"iter"
)

// XLSXOptions select the rows that [Ctx.XLSXRows] reads.
type XLSXOptions struct {
	Sheet    string   `json:"sheet,omitempty"`   // empty selects the first visible sheet
	Skip     int      `json:"skip,omitempty"`    // rows at the top, including empty ones
	NoHeader bool     `json:"-"`                 // the first row is data
	Columns  []string `json:"columns,omitempty"` // names from column A on; an empty name skips its column
	Typed    bool     `json:"typed,omitempty"`   // numbers, booleans and null instead of strings
	Errors   string   `json:"errors,omitempty"`  // "text" returns a cell such as #N/A instead of failing
}

// XLSXSheetInfo describes a worksheet.
type XLSXSheetInfo struct {
	Name   string `json:"name"`
	Hidden bool   `json:"hidden"`
}

// XLSXColumn describes a column to write.
type XLSXColumn struct {
	Name   string  `json:"name"`             // the key in each row, or the name in the CSV header
	Title  string  `json:"title,omitempty"`  // empty selects Name
	Type   string  `json:"type,omitempty"`   // converts values to "text", "number" or "date"
	Format string  `json:"format,omitempty"` // an Excel number format, such as #,##0.00
	Width  float64 `json:"width,omitempty"`  // in characters; zero fits the first rows
}

// XLSXSheet is a sheet to write. Set exactly one of Rows, CSV and JSONL.
type XLSXSheet struct {
	Rows  iter.Seq[any] `json:"-"` // values that encode to JSON objects or arrays
	CSV   *Blob         `json:"-"`
	JSONL *Blob         `json:"-"`

	Delimiter string `json:"-"` // of CSV; empty detects it
	Charset   string `json:"-"` // of CSV; empty selects UTF-8

	Name     string       `json:"sheet,omitempty"`
	Columns  []XLSXColumn `json:"columns,omitempty"`  // nil selects all
	NoHeader bool         `json:"-"`                  // neither the sheet nor CSV has a header
	Decimal  string       `json:"decimal,omitempty"`  // the decimal mark of strings in number columns: "point" or "comma"
	Truncate bool         `json:"truncate,omitempty"` // shorten overlong text instead of failing
}

// XLSXSheets lists the worksheets of a workbook.
func (c *Ctx) XLSXSheets(workbook Blob) ([]XLSXSheetInfo, error) {
	var sheets []XLSXSheetInfo
	err := c.Host("xlsx.sheets", map[string]any{"blob": workbook}, &sheets)
	return sheets, err
}

// XLSXRows decodes the rows of a sheet into out, a pointer to a slice. Each row is a JSON
// object, or an array if there is neither a header nor Columns.
func (c *Ctx) XLSXRows(workbook Blob, o XLSXOptions, out any) error {
	return c.Host("xlsx.rows", struct {
		XLSXOptions
		Blob   Blob `json:"blob"`
		Header bool `json:"header"`
	}{o, workbook, !o.NoHeader}, out)
}

// XLSXFormat creates a workbook with the given file name.
func (c *Ctx) XLSXFormat(name string, sheets ...XLSXSheet) (Blob, error) {
	type sheetArgs struct {
		XLSXSheet
		Header bool           `json:"header"`
		CSV    map[string]any `json:"csv,omitempty"`
		JSONL  map[string]any `json:"jsonl,omitempty"`
	}
	args := make([]sheetArgs, len(sheets))
	var temporary []Blob
	defer func() {
		for _, b := range temporary {
			c.Blobs().Release(b)
		}
	}()
	for i, s := range sheets {
		args[i] = sheetArgs{XLSXSheet: s, Header: !s.NoHeader}
		if s.CSV != nil {
			args[i].CSV = map[string]any{"blob": s.CSV, "delimiter": s.Delimiter, "charset": s.Charset}
		}
		if s.JSONL != nil {
			args[i].JSONL = map[string]any{"blob": s.JSONL}
		} else if s.Rows != nil {
			lines, err := c.Blobs().Write("", "", func(w io.Writer) error { return writeLines(w, s.Rows) })
			if err != nil {
				return Blob{}, err
			}
			temporary, args[i].JSONL = append(temporary, lines), map[string]any{"blob": lines}
		}
	}
	var workbook Blob
	err := c.Host("xlsx.format", map[string]any{"name": name, "sheets": args}, &workbook)
	return workbook, err
}

func writeLines(w io.Writer, rows iter.Seq[any]) error {
	buffered := bufio.NewWriterSize(w, 64<<10)
	encoder := json.NewEncoder(buffered)
	for row := range rows {
		if err := encoder.Encode(row); err != nil {
			return fmt.Errorf("encode a row for xlsx.format: %w", err)
		}
	}
	return buffered.Flush()
}
