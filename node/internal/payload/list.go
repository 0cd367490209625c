package payload

import (
	"bytes"
	"fmt"
	"io"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library"
)

// maxSheetBytes bounds the uncompressed size of a workbook that is read whole.
const maxSheetBytes = 100 << 20

// isList reports whether a body setting names a format that only package records reads.
func isList(kind string) bool {
	return kind == records.XLSX || kind == records.JSONL || kind == records.Lines || kind == records.Fixed
}

// RecordOptions returns how the channel's files are split into records.
func (r *Rules) RecordOptions() records.Options {
	o := r.records
	o.CSV, o.XML, o.TempDir = r.csvOptions(Media{}), r.xml, r.TempDir
	if o.CSV.Charset != "" {
		o.Charset = o.CSV.Charset
	}
	return o
}

// readList reads all records of a body.
func (r *Rules) readList(body []byte, m Media) (*library.CSVTable, error) {
	o := r.RecordOptions()
	o.Format, o.Charset, o.MaxSheet = m.Kind, r.csvOptions(m).Charset, maxSheetBytes
	var reader records.Reader
	var err error
	if m.Kind == records.XLSX {
		var sheet *records.Sheet
		if sheet, err = records.NewSheet(io.NewSectionReader(bytes.NewReader(body), 0, int64(len(body))), o); err == nil {
			defer sheet.Close()
		}
		reader = sheet
	} else {
		reader, err = records.New(bytes.NewReader(body), o)
	}
	if err != nil {
		return nil, err
	}
	return collect(reader)
}

func collect(reader records.Reader) (*library.CSVTable, error) {
	table := &library.CSVTable{Rows: []any{}}
	for fields, size := 0, 0; ; {
		record, err := reader.Next()
		if err != nil {
			if sheet, ok := reader.(*records.Sheet); ok {
				table.HeaderLine, table.Columns = sheet.HeaderLine(), sheet.Columns()
			}
			return table, ignoreEOF(err)
		}
		if record.Err != nil {
			return nil, fmt.Errorf("line %d: %s", record.Line, records.Reason(record.Err))
		}
		switch v := record.Value.(type) {
		case *library.Object:
			fields += v.Len()
		case []any:
			fields += len(v)
		default:
			fields++
		}
		if size += len(record.Raw); fields > mostCells || size > maxSheetBytes {
			return nil, fmt.Errorf("%w; use a file channel with file.batch for more than %d fields", ErrTooLarge, mostCells)
		}
		table.Rows, table.Lines = append(table.Rows, record.Value), append(table.Lines, record.Line)
	}
}
