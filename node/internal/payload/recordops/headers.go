package recordops

import (
	"cmp"
	"context"
	"io"
	"slices"

	"signalbox.internal/node/internal/payload/records"
)

type headerArgs struct {
	Input openArgs `json:"input"`
	Skip  int      `json:"skip"` // tables at the start, which are not opened
}

type tableHeader struct {
	File    string   `json:"file"` // the entry of an archive, or else the blob
	Columns []string `json:"columns"`
}

// headers returns the headers of the tables in a blob, except those that repeat the previous one. It fails if the start
// of a table cannot be read.
func (s *session) headers(ctx context.Context, a headerArgs) (any, error) {
	content, err := s.blobs.Open(a.Input.Blob)
	if err != nil {
		return nil, err
	}
	source, options, err := s.sourceOf(content, a.Input)
	if err != nil {
		return nil, err
	}
	file, err := records.Open(ctx, source, options)
	if err != nil {
		return nil, readError(err)
	}
	defer file.Close()
	file.Skip(a.Skip)
	found := []tableHeader{}
	var previous []string
	for file.Remaining() > 0 {
		d, err := file.Next()
		if err == nil {
			_, err = d.Next() // a sheet reads its header with its first row
		}
		d.Entry = cmp.Or(d.Entry, source.Name)
		if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one means a truncated file
			return nil, readError(inEntry(d, err))
		}
		if columns := columnsOf(d); len(columns) > 0 && !slices.Equal(columns, previous) {
			found, previous = append(found, tableHeader{d.Entry, columns}), columns
		}
	}
	return found, nil
}
