package recordops

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/library/ordered"
)

// Limits of a batch, and of the records that are held back because they may be below the table.
const (
	batchRecords = 1000
	batchBytes   = 256 << 10
	maxSkipLast  = 100
)

// reader parses the next batch while the script processes the previous one.
type reader struct {
	ids          *identifier
	input        tables
	checksFooter bool // that was not done ahead
	cancel       context.CancelFunc
	batches      chan json.RawMessage
	err          error // valid once batches is closed
}

// batch is the SDK's Batch.
type batch struct {
	IDs     []string       `json:"ids,omitempty"`
	Lines   []int          `json:"lines,omitempty"`
	File    string         `json:"file,omitempty"`
	Columns []string       `json:"columns,omitempty"`
	Errors  map[int]string `json:"errors,omitempty"`
	Skipped int            `json:"skipped"`
	Totals  []int          `json:"totals,omitempty"`
	End     string         `json:"end,omitempty"`

	MayBeCut bool `json:"mayBeCut,omitempty"`

	records []byte // each followed by a comma
}

// next returns the next batch, or null after the last one.
func (s *session) next(ctx context.Context, _ struct{}) (any, error) {
	if s.reader == nil {
		return nil, invalid("no input is open")
	}
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case text, ok := <-s.reader.batches:
		if !ok {
			return nil, readError(s.reader.err)
		}
		return text, nil
	}
}

func (r *reader) close() {
	if r == nil {
		return
	}
	r.cancel()
	for range r.batches { //nolint:revive // waits for run
	}
}

func (r *reader) run(ctx context.Context) {
	defer close(r.batches)
	defer func() {
		if p := recover(); p != nil {
			r.err = fmt.Errorf("the parser failed: %v", p)
		}
	}()
	file, err := records.Open(ctx, r.input.source, r.input.options)
	r.err = err
	if err != nil {
		return
	}
	defer file.Close()
	file.UseTextRows()
	for index := 0; r.err == nil; index++ {
		d, err := file.Next()
		if err == io.EOF { //nolint:errorlint // a wrapped one means a truncated file
			return
		}
		if err == nil {
			err = r.read(ctx, file, index, d)
		}
		r.err = inEntry(d, err)
	}
}

// inEntry adds the name of an archive's entry to an error.
func inEntry(d records.Document, err error) error {
	if err == nil || d.Entry == "" {
		return err
	}
	return fmt.Errorf("%s: %w", d.Entry, err)
}

// read sends at least one batch, so that the columns of a table without rows are checked too.
func (r *reader) read(ctx context.Context, file *records.File, index int, d records.Document) error {
	rows := &body{Document: d, skipLast: r.input.skipLast}
	sorter := newRowSorter(r.input, index, rows)
	defer sorter.close()
	var b batch
	var kind rowKind
	record, err := rows.Next()
	for ; err == nil; record, err = rows.Next() {
		if kind, err = sorter.kindOf(ctx, record); err != nil {
			return err
		}
		if err := r.place(ctx, &b, d, record, kind); err != nil {
			return err
		}
	}
	if !rows.ended() {
		return err
	}
	if r.checksFooter && len(rows.held) > 0 {
		if err := r.input.requireFooter(ctx, index, d, rows.last, rows.held[0]); err != nil {
			return err
		}
	}
	b.Skipped, b.End = b.Skipped+len(rows.held), endOf(file, d, b)
	b.MayBeCut = b.End == "unterminated" && kind == dataRow && len(rows.held) == 0 && file.MayBeCut(rows.last)
	return r.send(ctx, d, b)
}

// place adds a row to a batch. It first sends a batch that is full.
func (r *reader) place(ctx context.Context, b *batch, d records.Document, record records.Record, kind rowKind) error {
	if kind == headerRow {
		b.Skipped++
		return nil
	}
	if len(b.IDs) == batchRecords || len(b.records) >= batchBytes {
		if err := r.send(ctx, d, *b); err != nil {
			return err
		}
		*b = batch{IDs: b.IDs[:0], Lines: b.Lines[:0], records: b.records[:0]}
	}
	if err := r.add(b, d, record); err != nil {
		return fmt.Errorf("line %d: %w", record.Line, err)
	}
	if kind == totalRow {
		b.Totals = append(b.Totals, len(b.IDs)-1)
	}
	return nil
}

// endOf describes how a document ends. Its last batch has its last record, if there is one.
func endOf(file *records.File, d records.Document, last batch) string {
	switch {
	case len(last.IDs) == 0:
		return "empty"
	case slices.Contains([]string{payload.JSON, "jsonl", payload.XML, payload.XLSX}, d.Format):
		return "" // its parser notices a truncation
	case file.EndsLine():
		return "terminated"
	}
	return "unterminated"
}

func (r *reader) add(b *batch, d records.Document, record records.Record) (err error) {
	if text, ok := record.Value.(json.RawMessage); ok && record.Err == nil {
		record.Err = checkKeys(gjson.ParseBytes(text), 0)
	}
	if record.Err != nil {
		if b.Errors == nil {
			b.Errors = map[int]string{}
		}
		own := "line " + strconv.Itoa(record.Line)
		b.Errors[len(b.IDs)], record.Value = strings.TrimLeft(strings.TrimPrefix(reason(record.Err), own), ",: "), unparsed(d, record)
	}
	start := len(b.records)
	if b.records, err = appendRecord(b.records, d.Format, record.Value); err != nil {
		return err
	}
	b.IDs, b.Lines = append(b.IDs, r.ids.id("", string(b.records[start:]))), append(b.Lines, record.Line)
	b.records = append(b.records, ',')
	return nil
}

func (r *reader) send(ctx context.Context, d records.Document, b batch) error {
	b.File, b.Columns = d.Entry, columnsOf(d)
	text, err := json.Marshal(b)
	if err != nil {
		return err
	}
	r.batches <- slices.Concat(text[:len(text)-1], []byte(`,"records":[`), bytes.TrimSuffix(b.records, []byte{','}), []byte("]}"))
	return ctx.Err()
}

func columnsOf(d records.Document) []string {
	if table, ok := d.Reader.(records.Table); ok {
		return table.Columns()
	}
	return nil
}

// unparsed returns the text of a damaged record, and a guess at its columns as the starting point of a correction.
func unparsed(d records.Document, record records.Record) *ordered.Object {
	text := record.Raw
	if record.Part != nil {
		text = record.Part.Text()
	}
	text = strings.ToValidUTF8(text, "\uFFFD")
	out := ordered.Of("$unparsed", text)
	for _, name := range columnsOf(d) {
		var cell string
		cell, text, _ = strings.Cut(text, string(cmp.Or(record.Delimiter, '\t')))
		out.Set(name, strings.TrimSpace(cell))
	}
	return out
}

// appendRecord appends compact JSON, so that reformatting a file does not change the IDs.
func appendRecord(to []byte, format string, value any) ([]byte, error) {
	limit := len(to) + 2*maxRecord
	switch v := value.(type) {
	case *records.TextRow:
		if out := v.AppendJSON(to); len(out) <= limit {
			return out, nil
		}
		value = v.Object() // for the error of the limit
	case json.RawMessage:
		out := bytes.NewBuffer(to)
		err := json.Compact(out, v)
		return out.Bytes(), err
	case hl7.Message:
		text, err := v.MarshalJSON()
		return append(to, text...), err
	case []string:
		value = numbered(v)
	case []any:
		if payload.FormatOf(format).Columns {
			value = numbered(v)
		}
	}
	return ordered.Append(to, value, limit)
}

func numbered[T any](cells []T) *ordered.Object {
	row := &ordered.Object{}
	for i, cell := range cells {
		row.Set(strconv.Itoa(i+1), cell)
	}
	return row
}
