// Package footer tells the lines below a table from its records, by their content. It reads no files.
package footer

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// countLine matches a trailer such as T000012 or "TRL;12". Its group is the number.
var countLine = regexp.MustCompile(`^\pL{1,10}(?:[^\pL\d]+|00)(\d{1,12})[^\pL\d]*$`)

// Row is a line of a table.
type Row struct {
	Cells []string // trimmed, by column; a number cell of a workbook has a decimal point
	Text  string   // the whole line, if it can have words that cross the columns; otherwise empty
	// Irregular is set if the line does not have the table's columns, so that its cells can be in any of them.
	Irregular bool
}

// StartsWith reports whether a row's first cell that is not empty, or its whole line, starts with a text.
func (r Row) StartsWith(text string) bool {
	i := slices.IndexFunc(r.Cells, func(cell string) bool { return cell != "" })
	return i >= 0 && strings.HasPrefix(r.Cells[i], text) || strings.HasPrefix(strings.TrimSpace(r.Text), text)
}

func (r Row) values() []string {
	return slices.DeleteFunc(slices.Clone(r.Cells), func(cell string) bool { return cell == "" })
}

func (r Row) isSentence() bool {
	const sentenceWords = 3
	values := r.values()
	return len(values) == 1 && len(strings.Fields(values[0])) >= sentenceWords
}

// IsRemark reports whether a row is evidently no record of any table: it has none of the columns, is labeled and has
// other columns, or is one sentence.
func (r Row) IsRemark() bool {
	switch {
	case len(r.values()) == 0:
		return true
	case (r.Irregular || len(r.Cells) == 1) && r.hasFooterLabel():
		return true
	}
	return (r.Irregular || len(r.Cells) > 2) && r.isSentence()
}

// IsRemarkBelowTotal is [Row.IsRemark] for a row that follows a total. Elsewhere, it could be a record that lacks values.
func (r Row) IsRemarkBelowTotal() bool {
	return r.IsRemark() || r.isSentence() || len(r.values()) == 1 && r.hasFooterLabel()
}

// MayBeRemark reports whether a row is a remark, or has only one value.
func (r Row) MayBeRemark() bool { return r.IsRemark() || len(r.values()) == 1 }

// Table summarizes the records above a row. The zero value is empty.
type Table struct {
	rows    int
	columns []column
	unseen  column // what a further column starts with: the irregular rows so far
}

type column struct {
	sum     total
	section total // since the last totals row
	filled  int
	last    string
}

func (c *column) add(cell string, value amount) {
	c.filled++
	c.last = cell
	c.sum.add(cell, value)
	c.section.add(cell, value)
}

func (c *column) canSumTo(value amount) bool { return c.sum.canBe(value) || c.section.canBe(value) }

// Add adds a record.
func (t *Table) Add(r Row) {
	t.rows++
	if r.Irregular {
		t.addIrregular(r)
		return
	}
	for i, cell := range r.Cells {
		if i == len(t.columns) {
			t.columns = append(t.columns, t.unseen)
		}
		if cell != "" {
			t.columns[i].add(cell, amountOf(cell))
		}
	}
}

// addIrregular adds an unreadable value to every column, because the row's amounts could belong to any.
func (t *Table) addIrregular(r Row) {
	add := func(c *column) { c.filled++ }
	if slices.ContainsFunc(r.Cells, hasDigit) {
		cell := r.Cells[max(0, slices.IndexFunc(r.Cells, mayBeNegative))]
		add = func(c *column) { c.add(cell, noAmount) }
	}
	add(&t.unseen)
	for i := range t.columns {
		add(&t.columns[i])
	}
}

// EndSection starts the sums for the next subtotal.
func (t *Table) EndSection() {
	t.unseen.section = total{}
	for i := range t.columns {
		t.columns[i].section = total{}
	}
}

// hasGap reports whether a row lacks a value that every record has.
func (t *Table) hasGap(r Row) bool {
	for i, c := range t.columns {
		if c.filled == t.rows && (i >= len(r.Cells) || r.Cells[i] == "") {
			return true
		}
	}
	return r.Irregular
}

// hasSums reports whether a row has the sums of the records. Its other numbers may be averages if it has a gap.
// Without one, most must be sums, because a single one can be a coincidence.
func (t *Table) hasSums(r Row) bool {
	sums, others := 0, 0
	for i, cell := range r.Cells {
		value := amountOf(cell)
		if !value.isNumber() || value.isZero() {
			continue
		}
		candidates := t.columns
		if !r.Irregular {
			candidates = t.columns[min(i, len(t.columns)):min(i+1, len(t.columns))]
		}
		if slices.ContainsFunc(candidates, func(c column) bool { return c.canSumTo(value) }) {
			sums++
		} else {
			others++
		}
	}
	return sums > others || sums > 0 && t.hasGap(r)
}

// hasOwnID reports whether a row starts with the next number, or with one that is not a sum. One that repeats the record
// above, such as a year, identifies no row.
func (t *Table) hasOwnID(r Row) bool {
	if len(r.Cells) == 0 || len(t.columns) == 0 {
		return false
	}
	first, value := t.columns[0], amountOf(r.Cells[0])
	isSum := first.sum.equals(value) || first.section.equals(value)
	isNext := value[0] == amountOf(first.last)[0]+1
	return isNext || value.isNumber() && !isSum && r.Cells[0] != first.last
}

// IsTotal reports whether a row is labeled as a total, and has the sums of the records. With an ID, or with a label such
// as Total Energies, it may be a record, so it needs a gap, or too many records for a coincidence.
func (t *Table) IsTotal(r Row) bool {
	const manyRecords = 5
	if !r.HasTotalLabel() || !t.hasSums(r) {
		return false
	}
	mayBeRecord := !r.hasTotalWording() || t.hasOwnID(r)
	return !mayBeRecord || t.hasGap(r) || t.rows >= manyRecords
}

// IsSubtotal is [Table.IsTotal] for a row that others follow. Each record with such a label could have the sum so far
// by chance, so the row must also lack a value, or be called a subtotal.
func (t *Table) IsSubtotal(r Row) bool {
	return t.IsTotal(r) && (t.hasGap(r) || r.hasWord(isSubtotalWord))
}

// IsFooter reports whether a row is a remark, a labeled row with sums or gaps, or a trailer with the number of records.
// A footer is expected there, so it needs less evidence than [Table.IsTotal].
func (t *Table) IsFooter(r Row) bool {
	switch {
	case r.IsRemark(), r.HasTotalLabel() && t.hasSums(r):
		return true
	case r.hasFooterLabel():
		return t.rows == 0 || t.hasGap(r) || t.hasCount(r)
	case r.label() == "" && r.Cells[0] == "":
		return t.hasGap(r) && t.hasSums(r)
	}
	return (t.hasGap(r) || len(r.Cells) == 1) && t.hasCount(r)
}

// hasCount reports whether a row is only a word and the number of records, which may include a header and the row itself.
func (t *Table) hasCount(r Row) bool {
	text := r.Text
	if text == "" {
		text = strings.Join(r.Cells, ";")
	}
	parts := countLine.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return false
	}
	count, err := strconv.Atoi(parts[1])
	// A record such as A0004 has its own position, so only a label may count more than the records.
	return err == nil && (count == t.rows || r.hasFooterLabel() && count > t.rows && count <= t.rows+2)
}
