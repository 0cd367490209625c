package recordops

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/footer"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library/ordered"
)

// tableFormats can end with a totals row.
var tableFormats = []string{payload.CSV, payload.XLSX, "fixed"}

// tables is an input whose documents can be read again. Only an input with a footer, or with a last row that is
// labeled as a total, needs that.
type tables struct {
	source   records.Source
	options  records.Options
	skipLast int
	footer   string // the start of the first skipped line; if it is empty, package footer decides
}

// summarize reads the document with an index. It adds the records above a line to the table.
func (t tables) summarize(ctx context.Context, index, line int, toRow func(records.Record) footer.Row) (*footer.Table, error) {
	file, err := records.Open(ctx, t.source, t.options)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	file.UseTextRows()
	file.Skip(index)
	d, err := file.Next()
	table := &footer.Table{}
	for err == nil {
		var record records.Record
		if record, err = d.Next(); err != nil || record.Line >= line {
			break
		}
		table.Add(toRow(record))
	}
	return table, err
}

// endsWithTotal reports whether the last record of a document is a totals row.
func (t tables) endsWithTotal(ctx context.Context, index int, d records.Document, last records.Record) (bool, error) {
	toRow := rowReader(d, last)
	if !slices.Contains(tableFormats, d.Format) || !toRow(last).HasTotalLabel() {
		return false, nil
	}
	table, err := t.summarize(ctx, index, last.Line, toRow)
	return err == nil && table.IsTotal(toRow(last)), err
}

// requireFooter fails unless the first skipped line of a document is a footer. last is the record above it, if any.
func (t tables) requireFooter(ctx context.Context, index int, d records.Document, last, first records.Record) error {
	toRow := rowReader(d, last)
	row := toRow(first)
	if t.footer != "" {
		if row.StartsWith(t.footer) || strings.HasPrefix(first.Raw, t.footer) {
			return nil
		}
		return fmt.Errorf("line %d should be the footer, but does not start with the text in source.footer; the file may be incomplete, so check the system that sends it", first.Line)
	}
	if row.IsRemark() {
		return nil
	}
	table, err := t.summarize(ctx, index, first.Line, toRow)
	if err != nil || table.IsFooter(row) {
		return err
	}
	return fmt.Errorf("line %d looks like a record instead of a footer, and source.skip_last would discard it; the file may be incomplete; "+
		"if the line is the footer, set source.footer to the text with which it starts", first.Line)
}

// requireFooters reads the whole input, and fails if a document lacks its footer. It leaves other faults of the
// content to the run, which reports them when it reaches them.
func (t tables) requireFooters(ctx context.Context) error {
	file, err := records.Open(ctx, t.source, t.options)
	if err != nil {
		return unlessInvalid(err)
	}
	defer file.Close()
	file.UseTextRows()
	for index := 0; ; index++ {
		d, err := file.Next()
		rows := body{Document: d, skipLast: t.skipLast}
		for err == nil {
			_, err = rows.Next()
		}
		if !rows.ended {
			return unlessInvalid(err)
		}
		if len(rows.held) == 0 {
			continue
		}
		if err := t.requireFooter(ctx, index, d, rows.last, rows.held[0]); err != nil {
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
	ended    bool
}

// Next implements [records.Reader].
func (b *body) Next() (records.Record, error) {
	for len(b.held) <= b.skipLast {
		record, err := b.Document.Next()
		if err != nil {
			b.ended = err == io.EOF //nolint:errorlint // a wrapped one means a truncated file
			return record, err
		}
		b.held = append(b.held, record)
	}
	b.last = b.held[0]
	b.held = b.held[:copy(b.held, b.held[1:])]
	return b.last, nil
}

// rowReader returns a function that arranges a record in the columns of its document. Those of JSON Lines are the
// fields of an example.
func rowReader(d records.Document, example records.Record) func(records.Record) footer.Row {
	var names []string
	if text, ok := example.Value.(json.RawMessage); ok && d.Format == "jsonl" {
		for name := range gjson.ParseBytes(text).Map() {
			names = append(names, name)
		}
		slices.Sort(names)
	}
	return func(record records.Record) footer.Row {
		row := footer.Row{Cells: cellsOf(record, names), Irregular: record.Err != nil && d.Format != payload.XLSX}
		if d.Format == "fixed" || d.Format == "lines" {
			row.Text = record.Raw
		}
		return row
	}
}

func cellsOf(record records.Record, names []string) (cells []string) {
	add := func(value any) { cells = append(cells, strings.TrimSpace(fmt.Sprint(cmp.Or(value, "")))) }
	switch v := record.Value.(type) {
	case *records.TextRow:
		for _, field := range v.Fields() {
			cells = append(cells, strings.TrimSpace(field))
		}
	case *ordered.Object:
		for _, value := range v.All() {
			add(value)
		}
	case []any:
		for _, value := range v {
			add(value)
		}
	case []string:
		for _, value := range v {
			add(value)
		}
	case string:
		add(v)
	case json.RawMessage:
		fields := gjson.ParseBytes(v).Map()
		for _, name := range names {
			add(fields[name].String())
		}
	default: // it could not be parsed
		for field := range strings.SplitSeq(record.Raw, string(cmp.Or(record.Delimiter, '\t'))) {
			add(strings.Trim(field, `" `))
		}
	}
	return cells
}
