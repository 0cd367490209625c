package fileops

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"

	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

const (
	codeHeader = "xlsx.header"
	codeCell   = "xlsx.cell"
)

func xlsxSheets(ctx context.Context, blobs *service.Blobs, a data) (any, error) {
	type listed struct {
		Name   string `json:"name"`
		Hidden bool   `json:"hidden"`
	}
	r, err := a.open(ctx, blobs)
	if err != nil {
		return nil, err
	}
	sheets, err := xlsx.Sheets(r, r.Size())
	list := make([]listed, len(sheets))
	for i, s := range sheets {
		list[i] = listed{s.Name, s.Hidden}
	}
	return list, err
}

type rowsArgs struct {
	data
	Sheet   string   `json:"sheet"`
	Skip    uint32   `json:"skip"`
	Header  *bool    `json:"header"`
	Columns []string `json:"columns"`
	Typed   bool     `json:"typed"`
	Errors  string   `json:"errors"` // "text" returns error cells instead of failing
}

func (c *bookCache) xlsxRows(ctx context.Context, blobs *service.Blobs, a rowsArgs) (any, error) {
	if a.Errors != "" && a.Errors != "fail" && a.Errors != "text" {
		return nil, fault.New(fault.Arguments, "the errors option must be fail or text")
	}
	source, err := a.open(ctx, blobs)
	if err != nil {
		return nil, err
	}
	if name, ok := duplicate(a.Columns); ok {
		return nil, fault.New(codeHeader, "the columns option has the name %s twice", fault.Quote(name))
	}
	book, err := c.take(blobs, a.Blob, source)
	if err != nil {
		return nil, err
	}
	defer c.put(blobs, book)
	r, err := book.Rows(a.Sheet)
	if err != nil {
		return nil, err
	}
	defer r.Close() //nolint:errcheck // it was only read
	e := rowEncoder{names: a.Columns, typed: a.Typed, errorsAsText: a.Errors == "text", out: []byte("[")}
	for atHeader := a.Header == nil || *a.Header; ; {
		row, cells, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			return json.RawMessage(append(e.out, ']')), nil
		case err != nil || int64(row) <= int64(a.Skip) || xlsx.Blank(cells):
		case atHeader:
			atHeader, err = false, e.readHeader(row, cells)
		default:
			err = e.add(row, cells)
		}
		if err != nil {
			return nil, err
		}
	}
}

// duplicate returns a name, other than the empty one, that occurs twice.
func duplicate(names []string) (string, bool) {
	seen := make(map[string]bool, len(names))
	for _, name := range names {
		if name != "" && seen[name] {
			return name, true
		}
		seen[name] = true
	}
	return "", false
}

// rowEncoder builds a JSON array of objects, or of arrays if there are no names.
type rowEncoder struct {
	names      []string
	fromHeader bool // otherwise, an empty name skips its column
	typed      bool
	out        []byte

	errorsAsText bool
}

func (e *rowEncoder) readHeader(row int, cells []xlsx.Cell) error {
	if len(e.names) > 0 {
		return nil
	}
	e.fromHeader = true
	for _, cell := range cells {
		e.names = append(e.names, strings.TrimSpace(cell.Text))
	}
	if name, ok := duplicate(e.names); ok {
		return fault.New(codeHeader, "the header in row %d has the name %s twice; set the columns option, "+
			"or disable the header option if the row contains data", row, fault.Quote(name))
	}
	return nil
}

// checkCells rejects an error such as #N/A, unless its column is skipped.
func (e *rowEncoder) checkCells(row int, cells []xlsx.Cell) error {
	for i, cell := range cells {
		skipped := i < len(e.names) && e.names[i] == ""
		if cell.Kind == xlsx.Error && !skipped && !e.errorsAsText {
			return fault.New(codeCell, "cell %s%d has the error %s; correct or recalculate its formula, or set the errors option to text",
				xlsx.ColumnName(i), row, fault.Quote(cell.Text)).With(ordered.Of("row", row, "column", i+1))
		}
	}
	return nil
}

func (e *rowEncoder) add(row int, cells []xlsx.Cell) error {
	if err := e.checkCells(row, cells); err != nil {
		return err
	}
	if len(e.names) == 0 {
		e.begin('[')
		for _, cell := range cells {
			e.separate()
			e.addValue(cell)
		}
		e.out = append(e.out, ']')
	} else if err := e.addObject(row, cells); err != nil {
		return err
	}
	if len(e.out) >= library.MaxResult {
		return fault.New(fault.Limit, "the rows up to row %d exceed %d bytes as JSON; read a sheet of this size through a file channel with file.batch",
			row, library.MaxResult)
	}
	return nil
}

func (e *rowEncoder) addObject(row int, cells []xlsx.Cell) error {
	for i, cell := range cells {
		unnamed := i >= len(e.names) || e.fromHeader && e.names[i] == ""
		if unnamed && strings.TrimSpace(cell.Text) != "" {
			return fault.New(codeHeader, "cell %s%d has a value, but its column has no name; "+
				"set the skip option if a title precedes the header, or the columns option", xlsx.ColumnName(i), row).
				With(ordered.Of("row", row, "column", i+1))
		}
	}
	e.begin('{')
	for i, name := range e.names {
		if name == "" {
			continue
		}
		var cell xlsx.Cell
		if i < len(cells) {
			cell = cells[i]
		}
		e.separate()
		e.out = append(ordered.AppendText(e.out, name), ':')
		e.addValue(cell)
	}
	e.out = append(e.out, '}')
	return nil
}

func (e *rowEncoder) begin(bracket byte) {
	e.separate()
	e.out = append(e.out, bracket)
}

func (e *rowEncoder) separate() {
	if last := e.out[len(e.out)-1]; last != '[' && last != '{' {
		e.out = append(e.out, ',')
	}
}

func (e *rowEncoder) addValue(cell xlsx.Cell) {
	switch {
	case e.typed && cell.Text == "":
		e.out = append(e.out, "null"...)
	case e.typed && (cell.Kind == xlsx.Number || cell.Kind == xlsx.Boolean):
		e.out = append(e.out, cell.Text...)
	default:
		e.out = ordered.AppendText(e.out, cell.Text)
	}
}
