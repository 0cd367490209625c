package fileops

import (
	"errors"
	"io"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/shape"
)

// csvSource is a CSV file that becomes a sheet.
type csvSource struct {
	data
	Delimiter string `json:"delimiter"`
	Charset   string `json:"charset"`
}

// fill sets the rows of t. With a header, names select the columns; without names, all are used.
// hasMark says that the caller has chosen a decimal mark.
func (c csvSource) fill(t *xlsx.Table, source *io.SectionReader, names []string, hasMark bool) error {
	var header []string
	if t.Header {
		var err error
		if header, err = c.header(source); err != nil {
			return err
		}
	}
	var positions []int
	for _, name := range names {
		if header == nil {
			break
		}
		at := slices.Index(header, name)
		if at < 0 {
			return fault.New(codeHeader, "the CSV file has no column %s; its columns are %s",
				fault.Quote(name), listNames(len(header), func(i int) string { return header[i] }))
		}
		positions = append(positions, at)
	}
	if len(names) == 0 {
		for _, name := range header {
			t.Columns = append(t.Columns, xlsx.Column{Title: name})
		}
	}
	// Numbers stand in for the names, which a sheet allows to be empty or repeated.
	o := library.CSVOptions{NoHeader: !t.Header}
	for i := range header {
		o.Columns = append(o.Columns, strconv.Itoa(i))
	}
	width := 0
	if !t.Header && t.Comma && c.Delimiter == "" {
		width = len(names)
	}
	var unmarked []int
	if !hasMark {
		unmarked = numberFields(t.Columns, positions)
	}
	t.Rows = cellsOf(c.records(source, o, width, unmarked), positions)
	return nil
}

// numberFields returns the positions of the fields that become numbers. Without positions, fields are in order.
func numberFields(columns []xlsx.Column, positions []int) (fields []int) {
	for i, column := range columns {
		switch {
		case column.Type != xlsx.AsNumber:
		case positions == nil:
			fields = append(fields, i)
		default:
			fields = append(fields, positions[i])
		}
	}
	return fields
}

// hasAmbiguousNumber reports whether a field at one of the positions is a number such as 1.250.
func hasAmbiguousNumber(fields []string, positions []int) bool {
	return slices.ContainsFunc(positions, func(at int) bool {
		return at < len(fields) && shape.Ambiguous(strings.TrimSpace(fields[at]))
	})
}

// header returns the names in the first record, without empty ones at its end.
func (c csvSource) header(source *io.SectionReader) ([]string, error) {
	stream, err := c.stream(source, library.CSVOptions{Columns: []string{"unchecked"}})
	if err != nil {
		return nil, err
	}
	names := stream.Header()
	for len(names) > 0 && strings.TrimSpace(names[len(names)-1]) == "" {
		names = names[:len(names)-1]
	}
	if len(names) > xlsx.MaxColumns {
		return nil, fault.New(fault.Limit, "the header of the CSV file has more than %d fields", xlsx.MaxColumns)
	}
	for i, name := range names {
		if !utf8.ValidString(name) {
			return nil, invalidText("the header")
		}
		names[i] = strings.TrimSpace(name)
	}
	return names, nil
}

func invalidText(where string) error {
	return fault.New("charset.invalid", "%s is not valid in its character set; set the charset, for example to windows-1252", where)
}

// cellsOf yields the fields at these positions, or all fields if there are none.
func cellsOf(records iter.Seq2[[]string, error], positions []int) iter.Seq2[[]xlsx.Cell, error] {
	return func(yield func([]xlsx.Cell, error) bool) {
		var cells []xlsx.Cell
		for fields, err := range records {
			if err != nil {
				yield(nil, err)
				return
			}
			cells = cells[:0]
			for _, at := range positions {
				cells = append(cells, xlsx.Cell{Text: fields[at]})
			}
			for i := 0; positions == nil && i < len(fields); i++ {
				cells = append(cells, xlsx.Cell{Text: fields[i]})
			}
			if !yield(cells, nil) {
				return
			}
		}
	}
}

// records yields the fields of every row below the header. It ends after an error. Unless width is
// 0, a row that commas split into more fields is an error, because one may be a decimal comma.
// unmarked has the positions of the numbers whose decimal mark is unknown.
func (c csvSource) records(source *io.SectionReader, o library.CSVOptions, width int, unmarked []int) iter.Seq2[[]string, error] {
	return func(yield func([]string, error) bool) {
		stream, err := c.stream(source, o)
		for err == nil {
			var row library.CSVRow
			row, err = stream.Next()
			fields := fieldsOf(row.Value)
			switch {
			case err != nil:
			case !utf8.ValidString(row.Text):
				err = invalidText("line " + strconv.Itoa(row.Line))
			case row.Err != nil:
				err = row.Err
			case len(fields) > xlsx.MaxColumns:
				err = fault.New(fault.Limit, "line %d of the CSV file has more than %d fields", row.Line, xlsx.MaxColumns)
			case width > 0 && len(fields) > width && stream.Delimiter() == ',':
				err = fault.New("csv.delimiter", "line %d has %d fields instead of %d, and its commas could be decimal commas; set the delimiter", row.Line, len(fields), width)
			case stream.Delimiter() == ';' && hasAmbiguousNumber(fields, unmarked):
				err = fault.New("csv.value", "line %d has a number whose mark can be a thousands separator or a decimal mark; set the decimal option", row.Line)
			case !yield(fields, nil):
				return
			}
		}
		if !errors.Is(err, io.EOF) {
			yield(nil, err)
		}
	}
}

func fieldsOf(row any) []string {
	fields, _ := row.([]string)
	if object, ok := row.(*library.Object); ok {
		fields = make([]string, object.Len())
		for i := range fields {
			_, value := object.At(i)
			fields[i], _ = value.(string)
		}
	}
	return fields
}

func (c csvSource) stream(source *io.SectionReader, o library.CSVOptions) (*library.CSVStream, error) {
	o.Charset = c.Charset
	if c.Text != nil {
		o.Charset = "utf-8"
	}
	if c.Delimiter != "" {
		if utf8.RuneCountInString(c.Delimiter) != 1 {
			return nil, fault.New(fault.Arguments, "the delimiter must be a single character")
		}
		o.Delimiter, _ = utf8.DecodeRuneInString(c.Delimiter)
	}
	return library.NewCSVStream(io.NewSectionReader(source, 0, source.Size()), o, xlsx.DefaultMaxRowBytes)
}
