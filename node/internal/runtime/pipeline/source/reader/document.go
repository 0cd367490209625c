package reader

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
)

// readDocument reads a whole document as one record, unless it is a JSON array.
func readDocument(rules *payload.Rules, r io.Reader, o records.Options) (records.Reader, error) {
	buffered := bufio.NewReader(r)
	start, err := buffered.Peek(buffered.Size())
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one means a truncated file
		return nil, err
	}
	if i := bytes.IndexAny(start, `[{"`); o.Format == payload.JSON && i >= 0 && start[i] == '[' {
		return records.ReadArray(buffered, o)
	}
	text, err := io.ReadAll(io.LimitReader(buffered, maxRecord+1))
	if err != nil || records.Blank(text) {
		return &document{}, err
	}
	if len(text) > maxRecord {
		return nil, errors.New("the document is one record, and larger than 4 MiB; select the list of its records with source.records")
	}
	input, err := rules.Input(text, payload.Media{Kind: o.Format, DefaultCharset: o.Charset}, nil, nil)
	return &document{input}, err
}

type document struct{ value json.RawMessage }

// Next implements [records.Reader].
func (d *document) Next() (records.Record, error) {
	value := d.value
	d.value = nil
	if value == nil {
		return records.Record{}, io.EOF
	}
	text := string(value)
	return records.Record{Line: 1, Raw: text, Value: records.JSONText(text)}, nil
}
