package payload

import (
	"cmp"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"regexp"
	"slices"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// Position identifies the records of a file that have been read.
type Position struct {
	Records int64  `json:"records"`
	Sum     uint32 `json:"sum"` // CRC-32 of their text
}

// Batch is consecutive records of one document.
type Batch struct {
	Entry       string // name of the document in a zip archive
	Input       []byte // JSON array of the valid records
	Valid       int    // how many those are
	Size        int    // bytes of text of all its records
	First, Last int    // lines on which its first and last records start
	Rejects     []Reject
	End         Position

	FirstMessage, LastMessage int     // the numbers of its HL7 messages in the document; otherwise 0
	Only                      *Reject // describes its only HL7 message, in case the service rejects that
}

// Batches reads a file in batches. Their boundaries depend only on the file and the channel, not
// on which records are valid, so a repeated batch has the same records.
type Batches struct {
	Partial bool // the file was extracted from another, so file.min_records does not apply

	rules     *Rules
	file      *records.File
	size      int
	document  records.Document // the zero value between documents
	ahead     *records.Record  // read, but too large for the previous batch
	position  Position
	opened    int64 // records before the document
	schema    json.RawMessage
	validator *service.Validator
	unsummed  []byte           // text of the counted records that position.Sum does not cover yet
	list      []records.Record // reused for each batch
}

// Batches returns a reader of batches of at most size records and max_body bytes.
func (r *Rules) Batches(f *records.File, size int) *Batches {
	f.UseTextRows()
	return &Batches{rules: r, file: f, size: size}
}

// read returns the next record, or io.EOF at the end of the current document.
func (b *Batches) read() (records.Record, error) {
	if r := b.ahead; r != nil {
		b.ahead = nil
		return *r, nil
	}
	r, err := b.document.Next()
	if err == io.EOF { //nolint:errorlint // a wrapped one means a truncated file
		table, hasHeader := b.document.Reader.(records.Table)
		b.document.Reader = nil
		if hasHeader && b.position.Records == b.opened {
			err = cmp.Or(b.located(checkHeader(table.Columns(), b.rules.Shape(b.schema), b.validator)), err)
		}
		return r, err
	}
	return r, b.located(err)
}

// open moves to a document that may have more records; io.EOF if there is none.
func (b *Batches) open() (err error) {
	if b.document.Reader != nil {
		return nil
	}
	b.opened = b.position.Records
	if b.document, err = b.file.Next(); err == io.EOF { //nolint:errorlint // see read
		return err
	}
	return b.located(err)
}

func (b *Batches) located(err error) error {
	if err = withSetting(err); err == nil || b.document.Entry == "" {
		return err
	}
	return fmt.Errorf("%s: %w", b.document.Entry, err)
}

// sumEvery is how many bytes are collected for the checksum, which is slow on short texts.
const sumEvery = 4 << 10

func (b *Batches) count(r records.Record) {
	b.position.Records++
	if b.unsummed = append(append(b.unsummed, r.Raw...), '\n'); len(b.unsummed) >= sumEvery {
		b.sum()
	}
}

// sum updates the checksum, and returns the position after the counted records.
func (b *Batches) sum() Position {
	b.position.Sum, b.unsummed = crc32.Update(b.position.Sum, crc32.IEEETable, b.unsummed), b.unsummed[:0]
	return b.position
}

// Skip reads up to a position, and reports whether the file has the same records before it.
func (b *Batches) Skip(to Position) (bool, error) {
	for b.position.Records < to.Records {
		if err := b.open(); err != nil {
			return false, ignoreEOF(err)
		}
		r, err := b.read()
		if err == nil {
			b.count(r)
		} else if ignoreEOF(err) != nil {
			return false, err
		}
	}
	return b.sum() == to, nil
}

func ignoreEOF(err error) error {
	if err == io.EOF { //nolint:errorlint // see Batches.read
		return nil
	}
	return err
}

// Next returns the next batch, converted and validated for a service. It returns io.EOF after
// the last one. The records of a batch that an error cuts short are not returned.
func (b *Batches) Next(schema json.RawMessage, validator *service.Validator) (Batch, error) {
	list := b.list[:0]
	var document records.Document // b.document loses its reader after the last record
	size := 0
	b.schema, b.validator = schema, validator
	for len(list) < b.size && (len(list) == 0 || b.document.Reader != nil) {
		if err := b.open(); err != nil {
			return Batch{}, cmp.Or(ignoreEOF(err), b.checkCount(), err)
		}
		document = b.document
		r, err := b.read()
		if ignoreEOF(err) != nil {
			return Batch{}, err
		}
		if err != nil {
			continue
		}
		if len(list) > 0 && int64(size+len(r.Raw)) > b.rules.maxBody {
			b.ahead = new(r) // a copy, so that r stays on the stack
			break
		}
		b.count(r)
		list, size = append(list, r), size+len(r.Raw)
	}
	batch, err := b.rules.batchOf(document, list, schema, validator)
	batch.Size, batch.End, b.list = size, b.sum(), list
	clear(list)
	return batch, b.located(err)
}

// checkCount rejects a completely read file that has fewer records than the channel requires.
func (b *Batches) checkCount() error {
	if b.Partial || b.position.Records >= b.rules.minRecords {
		return nil
	}
	return fmt.Errorf("file.min_records is %d, but the file has %d; check the system that sends it", b.rules.minRecords, b.position.Records)
}

// batchOf converts and validates records, of which there is at least one.
func (r *Rules) batchOf(d records.Document, list []records.Record, schema json.RawMessage, validator *service.Validator) (Batch, error) {
	batch := Batch{Entry: d.Entry, First: list[0].Line, Last: list[len(list)-1].Line}
	batch.FirstMessage, batch.LastMessage = list[0].Message, list[len(list)-1].Message
	if batch.FirstMessage > 0 && len(list) == 1 {
		batch.Only = new(rejectOf(d.Entry, list[0], nil))
	}
	values, from := make([]any, 0, len(list)), make([]int, 0, len(list))
	bad, format := map[int][]service.Violation{}, FormatOf(d.Format)
	for i, record := range list {
		value, violations := r.convert(format, record, schema)
		if violations != nil {
			bad[i] = violations
			continue
		}
		values, from = append(values, value), append(from, i)
	}
	var err error
	if batch.Input, err = r.encodeBatch(values); err != nil {
		return batch, err
	}
	validator.Validate(batch.Input, func(v service.Violation) {
		if i, _ := v.Element(); i >= 0 && i < len(from) && len(bad[from[i]]) < maxPerRecord { // the invoker reports the others
			bad[from[i]] = append(bad[from[i]], v)
		}
	})
	batch.Valid = len(list) - len(bad)
	if len(bad) == 0 {
		return batch, nil
	}
	hint := ""
	if table, ok := d.Reader.(records.Table); ok {
		hint = columnHint(table.Columns(), r.Shape(schema))
	}
	for i, record := range list {
		if err := headerError(bad[i], hint); err != nil && format.Columns {
			return batch, err
		}
		if bad[i] != nil {
			batch.Rejects = append(batch.Rejects, rejectOf(d.Entry, record, bad[i]))
		}
	}
	valid := values[:0]
	for i, value := range values {
		if bad[from[i]] == nil {
			valid = append(valid, value)
		}
	}
	batch.Input, err = r.encodeBatch(valid)
	return batch, err
}

// ownLine matches the line number that a CSV error starts with, which a reject has anyway.
var ownLine = regexp.MustCompile(`^line \d+,? `)

func (r *Rules) convert(format *Format, record records.Record, schema json.RawMessage) (any, []service.Violation) {
	switch {
	case record.Err != nil:
		reason := ownLine.ReplaceAllString(records.Reason(withSetting(record.Err)), "")
		return nil, []service.Violation{{Message: reason}}
	case format.Typed:
		return hl7Input(record.Value), nil
	}
	if row, ok := record.Value.(*records.TextRow); ok && len(schema) > 0 {
		record.Value = row.Object()
	}
	value, violations := r.Record(valueOf(record), schema, record.Delimiter)
	if format.Complete != nil {
		format.Complete(r.Shape(schema).Item(), value)
	}
	return value, violations
}

func (r *Rules) encodeBatch(values []any) ([]byte, error) {
	limit, out := r.maxInput(), []byte{'['}
	for i, value := range values {
		if i > 0 {
			out = append(out, ',')
		}
		if i == 1 {
			out = slices.Grow(out, min(limit, len(out)*len(values)*5/4))
		}
		switch v := value.(type) {
		case json.RawMessage:
			out = append(out, v...)
		case *records.TextRow:
			out = v.AppendJSON(out)
		default:
			var err error
			if out, err = ordered.Append(out, v, limit); err != nil {
				return nil, err
			}
		}
		if len(out) > limit {
			return nil, fmt.Errorf("%w; reduce file.batch", ErrTooLarge)
		}
	}
	return append(out, ']'), nil
}
