package reader

import (
	"context"
	"fmt"
	"io"
	"iter"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/source/parent"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// batchBytes ends a batch, by the size of its records in compact JSON. The stored progress of a run depends on where
// its batches end.
const batchBytes = 256 << 10

// Batch has consecutive records of one document.
type Batch struct {
	pipeline.Batch
	Entry   string   // of an archive
	Columns []string // of a table

	bytes int
}

// Batches yields at least one batch per document, so that the columns of a table without rows are checked too. It
// parses the next batch while the caller processes the previous one. Meanwhile, only it may use [pipeline.Call.Records].
func (in *Input) Batches(ctx context.Context) iter.Seq2[*Batch, error] {
	return func(yield func(*Batch, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		r := &batcher{input: in, decoder: decoder{ids: in.run.Records()}, batches: make(chan *Batch)}
		go r.run(ctx)
		defer func() {
			cancel()
			for range r.batches { //nolint:revive // waits for run
			}
		}()
		for batch := range r.batches {
			if !yield(batch, nil) {
				return
			}
		}
		if r.err != nil {
			yield(nil, InputError(r.err))
		}
	}
}

// batcher reads an input once.
type batcher struct {
	input   *Input
	decoder decoder
	current *Batch
	digests []uint64      // of its records
	parent  *value.Object // of the current document
	nested  []parent.Record
	batches chan *Batch
	err     error // valid once batches is closed
}

func (r *batcher) run(ctx context.Context) {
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

func (r *batcher) read(ctx context.Context, file *records.File, index int, d records.Document) error {
	rows := &body{Document: d, skipLast: r.input.settings.SkipLast}
	sorter := newRowSorter(r.input, index, rows)
	defer sorter.close()
	r.decoder.start(d)
	r.current = &Batch{Records: []any{}}
	var kind rowKind
	var err error
	if r.parent, err = r.input.parentOf(ctx, index); err != nil {
		return err
	}
	record, err := rows.Next()
	for ; err == nil; record, err = rows.Next() {
		if kind, err = sorter.kindOf(ctx, record); err != nil {
			return err
		}
		if err := r.place(ctx, d, record, kind); err != nil {
			return err
		}
	}
	if !rows.ended() {
		return err
	}
	if r.input.run.Preview && len(rows.held) > 0 { // see [Input.CheckComplete]
		if err := r.input.requireFooter(ctx, index, d, rows.last, rows.held[0]); err != nil {
			return err
		}
	}
	b := r.current
	b.Skipped, b.End = b.Skipped+len(rows.held), endOf(file, d, b)
	b.MayBeCut = b.End == pipeline.EndUnterminated && kind == dataRow && len(rows.held) == 0 && file.MayBeCut(rows.last)
	return r.send(ctx, d)
}

// place adds a row to the current batch.
func (r *batcher) place(ctx context.Context, d records.Document, record records.Record, kind rowKind) error {
	if kind == headerRow {
		r.current.Skipped++
		return nil
	}
	decoded, err := r.decoder.decode(record)
	switch {
	case err != nil:
		return fmt.Errorf("line %d: %w", record.Line, err)
	case decoded.damage == nil && r.input.settings.isTree() && !r.input.settings.Parent.IsZero():
		return r.addNested(ctx, d, record.Line, decoded)
	}
	err = r.add(ctx, d, record.Line, decoded)
	if kind == totalRow {
		r.current.Totals = append(r.current.Totals, len(r.digests)-1)
	}
	return err
}

// endOf describes how a document ends. Its last batch has its last record, if there is one.
func endOf(file *records.File, d records.Document, last *Batch) string {
	switch {
	case len(last.Records) == 0:
		return pipeline.EndEmpty
	case slices.Contains([]string{payload.JSON, payload.JSONL, payload.XML, payload.XLSX, payload.EDIFACT, payload.X12}, d.Format):
		return "" // its parser notices a truncation
	case file.EndsLine():
		return pipeline.EndTerminated
	}
	return pipeline.EndUnterminated
}

// add first sends a batch that is full.
func (r *batcher) add(ctx context.Context, d records.Document, line int, decoded decoded) error {
	if size := len(r.digests); size == pipeline.BatchSize || r.current.bytes >= batchBytes {
		if err := r.send(ctx, d); err != nil {
			return err
		}
		r.current = &Batch{Records: make([]any, 0, size), Lines: make([]int, 0, size)}
	}
	b := r.current
	if decoded.damage != nil {
		if b.Errors == nil {
			b.Errors = map[int]string{}
		}
		own := "line " + strconv.Itoa(line)
		b.Errors[len(b.Records)] = strings.TrimLeft(strings.TrimPrefix(reason(decoded.damage), own), ",: ")
	}
	b.Records, b.Lines = append(b.Records, decoded.value), append(b.Lines, line)
	r.digests = append(r.digests, decoded.digest)
	b.bytes += decoded.size + len(",")
	return nil
}

func (r *batcher) send(ctx context.Context, d records.Document) error {
	r.current.Entry, r.current.Columns = d.Entry, columnsOf(d)
	r.current.IDs, r.digests = r.decoder.ids.Count(r.digests), r.digests[:0]
	r.batches <- r.current
	return ctx.Err()
}
