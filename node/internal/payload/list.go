package payload

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library"
)

// maxSheetBytes bounds the uncompressed size of a workbook that is read whole.
const maxSheetBytes = 100 << 20

// RecordOptions returns how the channel's files are split into records.
func (r *Rules) RecordOptions() records.Options {
	o := r.records
	o.CSV, o.XML, o.TempDir = r.csvOptions(Media{}), r.xml, r.TempDir
	if o.CSV.Charset != "" {
		o.Charset = o.CSV.Charset
	}
	return o
}

// valueOf returns the value of a record in a type that package ordered encodes.
func valueOf(record records.Record) any {
	if text, ok := record.Value.(records.JSONText); ok {
		return json.RawMessage(text)
	}
	return record.Value
}

// readList reads all records of a body.
func (r *Rules) readList(f *Format, body []byte, m Media) (*library.CSVTable, error) {
	table := &library.CSVTable{Rows: []any{}}
	reader, release, err := r.openList(f, body, m)
	if err != nil {
		return nil, err
	}
	defer release()
	_, err = r.scan(reader, func(record records.Record) {
		table.Rows, table.Lines = append(table.Rows, valueOf(record)), append(table.Lines, record.Line)
	})
	if sheet, ok := reader.(*records.Sheet); ok {
		table.HeaderLine, table.Columns = sheet.HeaderLine(), sheet.Columns()
	}
	return table, err
}

func (r *Rules) openList(f *Format, body []byte, m Media) (reader records.Reader, release func(), err error) {
	o := r.RecordOptions()
	o.Charset, o.MaxSheet = r.csvOptions(m).Charset, maxSheetBytes
	if f.Workbook != nil {
		sheet, err := f.Workbook(io.NewSectionReader(bytes.NewReader(body), 0, int64(len(body))), o)
		if err != nil {
			return nil, nil, err
		}
		return sheet, sheet.Close, nil
	}
	if err := containerError(body); err != nil {
		return nil, nil, err
	}
	reader, err = f.Read(bytes.NewReader(body), o)
	return reader, func() {}, err
}

// scan visits the records of a list until one is bad or exceeds a limit, and returns their size.
func (r *Rules) scan(reader records.Reader, visit func(records.Record)) (tableSize, error) {
	var size tableSize
	for raw := 0; ; {
		record, err := reader.Next()
		if err != nil {
			return size, ignoreEOF(err)
		}
		if record.Err != nil {
			return size, fmt.Errorf("line %d: %s", record.Line, records.Reason(record.Err))
		}
		size.add(record)
		switch raw += len(record.Raw); {
		case size.fields > mostCells:
			return size, fmt.Errorf("%w, which is %d fields; use a file channel with file.batch for more", ErrTooLarge, mostCells)
		case raw > maxSheetBytes:
			return size, fmt.Errorf("%w, which is %d bytes of text; use a file channel with file.batch for more", ErrTooLarge, maxSheetBytes)
		case size.text > int64(r.maxInput()):
			return size, r.inputTooLarge()
		}
		visit(record)
	}
}
