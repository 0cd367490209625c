package fileops

import (
	"errors"
	"io"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/payload/xlsx"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/fault"
)

// csvSource is a CSV file that becomes a sheet.
type csvSource struct {
	data
	Delimiter string `json:"delimiter"`
	Charset   string `json:"charset"`
}

// fill sets the rows of t. With a header, names select the columns; without names, all are used.
func (c csvSource) fill(t *xlsx.Table, source *io.SectionReader, names []string) error {
	var header []string
	if t.Header {
		for fields, err := range c.records(source) {
			if err != nil {
				return err
			}
			for _, name := range fields {
				header = append(header, strings.TrimSpace(name))
			}
			break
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
	t.Rows = c.rows(source, t.Header, positions)
	return nil
}

func (c csvSource) rows(source *io.SectionReader, atHeader bool, positions []int) iter.Seq2[[]xlsx.Cell, error] {
	return func(yield func([]xlsx.Cell, error) bool) {
		var cells []xlsx.Cell
		for fields, err := range c.records(source) {
			if atHeader && err == nil {
				atHeader = false
				continue
			}
			cells = cells[:0]
			for _, at := range positions {
				var cell xlsx.Cell
				if at < len(fields) {
					cell.Text = fields[at]
				}
				cells = append(cells, cell)
			}
			for i := 0; positions == nil && i < len(fields); i++ {
				cells = append(cells, xlsx.Cell{Text: fields[i]})
			}
			if !yield(cells, err) {
				return
			}
		}
	}
}

// records yields the fields of every line, including the header. It ends after an error.
func (c csvSource) records(source *io.SectionReader) iter.Seq2[[]string, error] {
	return func(yield func([]string, error) bool) {
		stream, err := c.stream(source)
		for err == nil {
			var row library.CSVRow
			row, err = stream.Next()
			fields, _ := row.Value.([]string)
			switch {
			case err != nil:
			case !utf8.ValidString(row.Text):
				err = fault.New("charset.invalid", "line %d is not valid in its character set; set the charset, for example to windows-1252", row.Line)
			case row.Err != nil:
				err = row.Err
			case len(fields) > xlsx.MaxColumns:
				err = fault.New(fault.Limit, "line %d of the CSV file has more than %d fields", row.Line, xlsx.MaxColumns)
			case !yield(fields, nil):
				return
			}
		}
		if !errors.Is(err, io.EOF) {
			yield(nil, err)
		}
	}
}

func (c csvSource) stream(source *io.SectionReader) (*library.CSVStream, error) {
	o := library.CSVOptions{NoHeader: true, Charset: c.Charset}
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
