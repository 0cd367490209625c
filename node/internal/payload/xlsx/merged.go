package xlsx

import (
	"encoding/xml"
	"strconv"
	"strings"
	"unicode"

	"signalbox.internal/node/library/fault"
)

const maxMerges = 50_000

// Merge is the first column of a merged range, whose value is in FirstRow. Column is zero-based,
// and rows are one-based.
type Merge struct{ Column, FirstRow, LastRow int }

// Merges returns the merged ranges after Next has returned io.EOF. It requires Options.Merges.
func (r *Reader) Merges() []Merge { return r.merges }

func (r *Reader) readMerges() error {
	if !r.book.options.Merges {
		return nil
	}
	r.part.startItem()
	return r.part.each("worksheet", func(e xml.StartElement) error {
		ref := attribute(e, "ref")
		first, last, isRange := strings.Cut(strings.ReplaceAll(ref, "$", ""), ":")
		if e.Name.Local != "mergeCell" || !isRange {
			return nil
		}
		m := Merge{columnOf(first) - 1, rowOf(first), rowOf(last)}
		if m.Column < 0 || m.FirstRow < 1 || m.LastRow < m.FirstRow {
			return damaged("the merged range %s is invalid", fault.Quote(ref))
		}
		if r.merges = append(r.merges, m); len(r.merges) > maxMerges {
			return r.tooLarge(maxMerges, "merged ranges")
		}
		return nil
	})
}

// rowOf returns the row of a reference such as C7, or 0 if it has none.
func rowOf(reference string) int {
	row, err := strconv.Atoi(strings.TrimLeftFunc(reference, unicode.IsLetter))
	if err != nil {
		return 0
	}
	return row
}
