package records

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
)

// Sheet reads the rows of a worksheet as the texts that a CSV export of it would have.
type Sheet struct {
	rows    *xlsx.Reader
	options Options
	names   []string // nil without a header, or before it
	object  func([]any) *library.Object
	line    int // of the header
	cells   int64
	numbers bool // number cells are JSON numbers
}

// NewSheet opens a sheet of a workbook. The caller closes it.
func NewSheet(content *io.SectionReader, o Options) (*Sheet, error) {
	rows, err := xlsx.Open(content, content.Size(), o.workbook())
	if err != nil {
		return nil, err
	}
	return &Sheet{rows: rows, options: o}, nil
}

func (o Options) workbook() xlsx.Options {
	return xlsx.Options{Sheet: o.Sheet, TempDir: o.TempDir, MaxRowBytes: o.limit(), MaxBytes: min(o.MaxSheet, xlsx.DefaultMaxBytes)}
}

// NewStrictSheet is [NewSheet] without guesses. Number cells are JSON numbers, so that they differ from ambiguous text
// such as 1.250. A merged cell applies to all its rows. If no sheet is named, only one may have data.
func NewStrictSheet(content *io.SectionReader, o Options) (*Sheet, error) {
	if o.Sheet == "" {
		switch names, err := CandidateSheets(content, o); {
		case err != nil:
			return nil, err
		case len(names) > 1:
			listed := names[:min(len(names), 20)]
			for i, name := range listed {
				listed[i] = fault.Quote(name)
			}
			return nil, fmt.Errorf("the workbook has %d sheets with data (%s); choose one with file.sheet", len(names), strings.Join(listed, ", "))
		case len(names) == 1:
			o.Sheet = names[0]
		}
	}
	options := o.workbook()
	options.Merges = true
	rows, err := xlsx.Open(content, content.Size(), options)
	if err != nil {
		return nil, err
	}
	return &Sheet{rows: rows, options: o, numbers: true}, nil
}

// CandidateSheets returns the only visible sheet of a workbook, or else the visible ones that have data.
func CandidateSheets(content *io.SectionReader, o Options) (names []string, err error) {
	sheets, err := xlsx.Sheets(content, content.Size())
	if err != nil {
		return nil, err
	}
	if sheets = slices.DeleteFunc(sheets, func(s xlsx.Sheet) bool { return s.Hidden }); len(sheets) == 1 {
		return []string{sheets[0].Name}, nil
	}
	book, err := xlsx.OpenBook(content, content.Size(), o.workbook())
	if err != nil {
		return nil, err
	}
	defer func() { _ = book.Close() }() // nothing is lost if that fails
	for _, sheet := range sheets {
		rows, err := book.Rows(sheet.Name)
		if err != nil {
			return nil, err
		}
		if hasData(rows) {
			names = append(names, sheet.Name)
		}
		_ = rows.Close() // the book has the temporary files
	}
	return names, nil
}

// hasData is also true for a damaged sheet.
func hasData(rows *xlsx.Reader) bool {
	for {
		if _, cells, err := rows.Next(); err != nil || !xlsx.Blank(cells) {
			return err != io.EOF //nolint:errorlint // a wrapped one means a truncated file
		}
	}
}

// HeaderLine returns the row number of the header; 0 if none has been read.
func (s *Sheet) HeaderLine() int { return s.line }

// Columns implements [Table].
func (s *Sheet) Columns() []string {
	return slices.DeleteFunc(slices.Clone(s.names), func(name string) bool { return name == "" })
}

// Close removes the sheet's temporary files.
func (s *Sheet) Close() { _ = s.rows.Close() } // nothing is lost if that fails

// Next implements [Reader].
func (s *Sheet) Next() (Record, error) {
	for {
		line, cells, err := s.rows.Next()
		switch {
		case err != nil:
			return Record{}, err
		case line <= s.options.CSV.Skip:
		case xlsx.Blank(cells):
		case s.names == nil && !s.options.CSV.NoHeader:
			if err := s.header(line, cells); err != nil {
				return Record{}, err
			}
		default:
			if s.cells += int64(len(s.names)); s.cells > xlsx.DefaultMaxCells {
				return Record{}, limitError(fmt.Sprintf("the sheet has more than %d cells", xlsx.DefaultMaxCells))
			}
			return s.record(line, cells), nil
		}
	}
}

// header reads the names. A column without one must be empty, as those left of a table often are.
func (s *Sheet) header(line int, cells []xlsx.Cell) error {
	var keys []string
	seen := map[string]bool{}
	for _, cell := range cells {
		name := strings.TrimSpace(cell.Text)
		if seen[name] {
			return fmt.Errorf("the header in row %d has the name %s twice; rename the column or, if the row contains data, set csv.header=absent", line, fault.Quote(name))
		}
		s.names = append(s.names, name)
		if name != "" {
			keys, seen[name] = append(keys, name), true
		}
	}
	s.object, s.line = ordered.Like(keys), line
	return nil
}

func (s *Sheet) record(line int, cells []xlsx.Cell) Record {
	r := Record{Line: line}
	texts := make([]string, max(len(cells), len(s.names)))
	for i, cell := range cells {
		switch texts[i] = cell.Text; {
		case cell.Kind == xlsx.Number && s.options.DecimalComma:
			texts[i] = strings.Replace(cell.Text, ".", ",", 1)
		case cell.Kind == xlsx.Error && cell.Text == xlsx.NotCalculated:
			r.Err = fmt.Errorf("the formula in cell %s%d has no stored result; open the workbook in a spreadsheet program and save it", xlsx.ColumnName(i), line)
		case cell.Kind == xlsx.Error && s.options.RejectErrors:
			r.Err = fmt.Errorf("cell %s%d has the error %s; correct its formula", xlsx.ColumnName(i), line, fault.Quote(cell.Text))
		}
	}
	r.Raw = strings.Join(texts, "\t")
	values := make([]any, 0, len(texts))
	for i, text := range texts {
		if s.names == nil || i < len(s.names) && s.names[i] != "" {
			values = append(values, s.value(cells, i, text))
		} else if strings.TrimSpace(text) != "" {
			r.Err = fmt.Errorf("cell %s%d has a value, but its column has no name; if a title precedes the header, set csv.skip", xlsx.ColumnName(i), line)
		}
	}
	switch {
	case r.Err != nil:
	case s.names == nil:
		r.Value = values
	default:
		r.Value = s.object(values)
	}
	return r
}

func (s *Sheet) value(cells []xlsx.Cell, i int, text string) any {
	if s.numbers && i < len(cells) && cells[i].Kind == xlsx.Number {
		return json.Number(cells[i].Text)
	}
	return text
}
