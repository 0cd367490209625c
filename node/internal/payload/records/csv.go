package records

import (
	"cmp"
	"io"

	"signalbox.internal/node/library"
)

type table struct{ stream *library.CSVStream }

// ReadCSV reads the rows of a CSV table.
func ReadCSV(r io.Reader, o Options) (Reader, error) {
	o.CSV.Charset = cmp.Or(o.CSV.Charset, o.Charset)
	stream, err := library.NewCSVStream(r, o.CSV, o.limit())
	if err == nil && o.textRows && len(stream.Columns()) > 0 {
		return newTextTable(table{stream}, o.RowsInUse), nil
	}
	return table{stream}, err
}

// Columns implements [Table].
func (t table) Columns() []string { return t.stream.Columns() }

// Next implements [Reader].
func (t table) Next() (Record, error) {
	row, err := t.stream.Next()
	return t.record(&row), err
}

func (t table) record(row *library.CSVRow) (r Record) {
	r.Line, r.Raw, r.Value, r.Err, r.Delimiter = row.Line, row.Text, row.Value, row.Err, t.stream.Delimiter()
	r.checkEncoding()
	return r
}
