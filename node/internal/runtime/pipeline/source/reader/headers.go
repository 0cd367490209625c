package reader

import (
	"cmp"
	"context"
	"io"
	"slices"

	"signalbox.internal/node/internal/payload/records"
)

// Header has the columns of a table.
type Header struct {
	File    string // the entry of an archive, or else the blob
	Columns []string
}

// Headers returns the headers of the tables after the first skip, except those that repeat the previous one. It fails
// if the start of a table cannot be read.
func (in *Input) Headers(ctx context.Context, skip int) ([]Header, error) {
	file, err := records.Open(ctx, in.source, in.options)
	if err != nil {
		return nil, InputError(err)
	}
	defer file.Close()
	file.Skip(skip)
	var found []Header
	var previous []string
	for file.Remaining() > 0 {
		d, err := file.Next()
		if err == nil {
			_, err = d.Next() // a sheet reads its header with its first row
		}
		d.Entry = cmp.Or(d.Entry, in.source.Name)
		if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one means a truncated file
			return nil, InputError(inEntry(d, err))
		}
		if columns := columnsOf(d); len(columns) > 0 && !slices.Equal(columns, previous) {
			found, previous = append(found, Header{d.Entry, columns}), columns
		}
	}
	return found, nil
}

func columnsOf(d records.Document) []string {
	if table, ok := d.Reader.(records.Table); ok {
		return table.Columns()
	}
	return nil
}
