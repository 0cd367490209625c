package reader

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload/footer"
	"signalbox.internal/node/internal/payload/records"
)

// summary sums the records of a document with a reader of its own, which follows the run's reader only on demand.
type summary struct {
	footer.Table
	input *Input
	index int // of the document
	toRow func(records.Record) footer.Row

	file     *records.File // nil until it is needed
	document records.Document
	pending  records.Record // read, but not added; it has no line if there is none
}

// advance adds the records above a line.
func (s *summary) advance(ctx context.Context, line int) (err error) {
	if s.file == nil {
		if s.file, err = records.Open(ctx, s.input.source, s.input.options); err != nil {
			return err
		}
		s.file.UseTextRows()
		s.file.Skip(s.index)
		s.document, err = s.file.Next()
	}
	for err == nil && s.pending.Line < line {
		if s.pending.Line > 0 {
			s.Add(s.toRow(s.pending))
		}
		s.pending, err = s.document.Next()
	}
	return err
}

// omit excludes the record at the line of the last advance from the sums.
func (s *summary) omit() { s.pending = records.Record{} }

func (s *summary) close() {
	if s.file != nil {
		s.file.Close()
	}
}

// requireFooter fails unless the first skipped line of a document is a footer. last is the record above it, if any.
func (in *Input) requireFooter(ctx context.Context, index int, d records.Document, last, first records.Record) error {
	toRow := rowReader(d, last)
	row := toRow(first)
	row.Cells = slices.Clone(row.Cells)
	if in.settings.Footer != "" {
		if row.StartsWith(in.settings.Footer) || strings.HasPrefix(first.Raw, in.settings.Footer) {
			return nil
		}
		return fmt.Errorf("line %d should be the footer, but does not start with the text in source.footer; the file may be incomplete, so check the system that sends it", first.Line)
	}
	if row.IsRemark() {
		return nil
	}
	table := &summary{input: in, index: index, toRow: toRow}
	defer table.close()
	if err := table.advance(ctx, first.Line); err != nil || table.IsFooter(row) {
		return err
	}
	return fmt.Errorf("line %d looks like a record instead of a footer, and source.skip_last would discard it; the file may be incomplete; "+
		"if the line is the footer, set source.footer to the text with which it starts", first.Line)
}

// requireFooters reads the whole input, and fails if a document lacks its footer. It leaves other faults of the
// content to the run, which reports them when it reaches them.
func (in *Input) requireFooters(ctx context.Context) error {
	file, err := records.Open(ctx, in.source, in.options)
	if err != nil {
		return unlessInvalid(err)
	}
	defer file.Close()
	file.UseTextRows()
	for index := 0; ; index++ {
		d, err := file.Next()
		rows := body{Document: d, skipLast: in.settings.SkipLast}
		for err == nil {
			_, err = rows.Next()
		}
		if !rows.ended() {
			return unlessInvalid(err)
		}
		if len(rows.held) == 0 {
			continue
		}
		if err := in.requireFooter(ctx, index, d, rows.last, rows.held[0]); err != nil {
			return inEntry(d, err)
		}
	}
}

// body reads the records of a document, without the lines below its table.
type body struct {
	records.Document
	skipLast int
	held     []records.Record // once it has ended, the lines below the table
	last     records.Record   // that Next has returned
	err      error            // of the document
}

// peek returns what Next will return.
func (b *body) peek() (records.Record, error) {
	for b.err == nil && len(b.held) <= b.skipLast {
		var record records.Record
		if record, b.err = b.Document.Next(); b.err == nil {
			b.held = append(b.held, record)
		}
	}
	if b.err != nil {
		return records.Record{}, b.err
	}
	return b.held[0], nil
}

// Next implements [records.Reader].
func (b *body) Next() (records.Record, error) {
	if b.skipLast == 0 && len(b.held) == 0 && b.err == nil {
		record, err := b.Document.Next()
		b.err = err
		if err == nil {
			b.last = record
		}
		return record, err
	}
	record, err := b.peek()
	if err != nil {
		return record, err
	}
	b.last = record
	b.held = b.held[:copy(b.held, b.held[1:])]
	return record, nil
}

func (b *body) ended() bool { return b.err == io.EOF } //nolint:errorlint // a wrapped one means a truncated file
