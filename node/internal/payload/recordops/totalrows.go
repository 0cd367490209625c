package recordops

import (
	"context"
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/footer"
	"signalbox.internal/node/internal/payload/records"
)

// rowKind is what a row of a table is.
type rowKind int

const (
	dataRow   rowKind = iota
	totalRow          // or a remark directly below one
	headerRow         // it repeats the header, as in files that were joined
)

// rowSorter finds the rows of a table that are no records. Close it afterwards.
type rowSorter struct {
	summary
	document   records.Document
	isTable    bool
	toRow      func(records.Record) footer.Row
	header     []string
	afterTotal bool
}

func newRowSorter(input tables, index int, d records.Document) *rowSorter {
	return &rowSorter{
		summary:  summary{input: input, index: index, toRow: rowReader(d, records.Record{})},
		document: d, toRow: rowReader(d, records.Record{}),
		isTable: slices.Contains([]string{payload.CSV, payload.XLSX, "fixed"}, d.Format),
	}
}

// kindOf examines the next row. Call it again with isLast if that was the last one, and was a [dataRow].
func (s *rowSorter) kindOf(ctx context.Context, record records.Record, isLast bool) (rowKind, error) {
	if !s.isTable {
		return dataRow, nil
	}
	row := s.toRow(record)
	isHeader, isRemark := s.repeatsHeader(row), s.afterTotal && row.IsRemark()
	s.afterTotal = false
	if !isHeader && !isRemark && !row.HasTotalLabel() {
		return dataRow, nil
	}
	if err := s.advance(ctx, record.Line); err != nil {
		return dataRow, err
	}
	switch {
	case isHeader:
		s.omit()
		return headerRow, nil
	case isRemark, s.IsSubtotal(row), isLast && s.IsTotal(row):
		s.omit()
		s.EndSection()
		s.afterTotal = true
		return totalRow, nil
	}
	return dataRow, nil
}

func (s *rowSorter) repeatsHeader(row footer.Row) bool {
	if s.header == nil { // a sheet has read it with its first row
		s.header = columnsOf(s.document)
	}
	same := func(cell, name string) bool { return strings.TrimPrefix(cell, "\ufeff") == name }
	return len(s.header) > 1 && slices.EqualFunc(row.Cells, s.header, same)
}
