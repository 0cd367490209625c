package reader

import (
	"context"
	"slices"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/footer"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/odb/textfile"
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
	rows       *body
	isTable    bool
	toRow      func(records.Record) footer.Row
	header     []string
	afterTotal bool
}

func newRowSorter(input *Input, index int, rows *body) *rowSorter {
	d := rows.Document
	return &rowSorter{
		summary: summary{input: input, index: index, toRow: rowReader(d, records.Record{})},
		rows:    rows, toRow: rowReader(d, records.Record{}),
		isTable: slices.Contains([]string{payload.CSV, payload.XLSX, "fixed"}, d.Format) && !input.settings.IsVerified(),
	}
}

// kindOf examines the row that was read last.
func (s *rowSorter) kindOf(ctx context.Context, record records.Record) (rowKind, error) {
	if !s.isTable {
		return dataRow, nil
	}
	row := s.toRow(record)
	isHeader, isRemark := s.repeatsHeader(row), s.afterTotal && row.IsRemarkBelowTotal()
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
	case isRemark, s.IsSubtotal(row), s.IsTotal(row) && s.endsTable():
		s.omit()
		s.EndSection()
		s.afterTotal = true
		return totalRow, nil
	}
	return dataRow, nil
}

// endsTable reports whether no record follows the current row directly. It overwrites that row's cells.
func (s *rowSorter) endsTable() bool {
	record, err := s.rows.peek()
	if err != nil {
		return s.rows.ended()
	}
	next := s.toRow(record)
	return next.MayBeRemark() || s.repeatsHeader(next)
}

func (s *rowSorter) repeatsHeader(row footer.Row) bool {
	if s.header == nil { // a sheet has read it with its first row
		s.header = columnsOf(s.rows.Document)
	}
	same := func(cell, name string) bool { return textfile.TrimMark(cell) == name }
	return len(s.header) > 1 && slices.EqualFunc(row.Cells, s.header, same)
}
