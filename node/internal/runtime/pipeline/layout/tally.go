package layout

import (
	"slices"

	"signalbox.internal/node/library/decimal"
)

// sum is an exact total. Its short part takes the additions while it can.
type sum struct {
	count int
	short decimal.Short
	long  decimal.Number
}

// add adds a number in plain notation.
func (s *sum) add(number string) error {
	if n, isShort := decimal.ParseShort(number); isShort {
		if next, fits := s.short.Add(n); fits {
			s.short = next
			return nil
		}
	}
	n, err := decimal.Parse(number)
	if err == nil {
		s.long, err = s.long.Add(n)
	}
	return err
}

// tally has the totals of the open lines, by their depth.
type tally [][]sum

// enter starts the totals of a line, and counts it.
func (t *tally) enter(k *Kind) {
	for len(*t) <= k.Depth {
		*t = append(*t, nil)
	}
	sums := slices.Grow((*t)[k.Depth][:0], k.slots)[:k.slots]
	clear(sums)
	(*t)[k.Depth] = sums
	for _, s := range k.counted {
		(*t)[s.depth][s.index].count++
	}
}

// add adds the value of a column, in plain notation, to its totals.
func (t tally) add(c *Column, number string) error {
	for _, s := range c.summed {
		if err := t[s.depth][s.index].add(number); err != nil {
			return err
		}
	}
	return nil
}

// total returns that of a column so far.
func (t tally) total(c *Column) (decimal.Number, error) {
	s := t[c.total.depth][c.total.index]
	if err := s.add(itoa(s.count)); err != nil {
		return decimal.Number{}, err
	}
	short, err := decimal.Parse(s.short.String())
	if err != nil {
		return short, err
	}
	return short.Add(s.long)
}
