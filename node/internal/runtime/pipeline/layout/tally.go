package layout

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/decimal"
)

// slot is one total of each occurrence of a line, or of the file.
type slot struct {
	depth, index int
	owner        *Kind  // the line that states it
	codes        *codes // nil if every line is added
	skipsDigit   bool   // the last one of each number
}

// codes decides by a column whether a line is added to a total (1), subtracted (-1) or omitted (0).
type codes struct {
	column  int
	factors map[string]int
	others  int
}

func newCodes(column int, total *model.LineTotal) *codes {
	c := &codes{column: column, factors: map[string]int{}}
	if len(total.Include) == 0 {
		c.others = 1
	}
	for _, text := range total.Include {
		c.factors[Code(text)] = 1
	}
	for _, text := range total.Subtract {
		c.factors[Code(text)] = -1
	}
	return c
}

// Code returns the text of a code without the spaces and zeros that pad it.
func Code(text string) string {
	text = strings.TrimSpace(text)
	if isDigits(text) {
		return cmp.Or(strings.TrimLeft(text, "0"), "0")
	}
	return text
}

func (s slot) factor(cells []string) int {
	if s.codes == nil {
		return 1
	}
	if factor, isListed := s.codes.factors[Code(cells[s.codes.column])]; isListed {
		return factor
	}
	return s.codes.others
}

// unlistedCode returns the column of a code that is in none of the sums among which a line divides a column, or -1.
func (c *Column) unlistedCode(cells []string) int {
	for i, s := range c.summed {
		hasOwner := func(other slot) bool { return other.owner == s.owner }
		includes := func(other slot) bool { return hasOwner(other) && other.factor(cells) != 0 }
		if slices.ContainsFunc(c.summed[:i], hasOwner) && !slices.ContainsFunc(c.summed, includes) {
			return s.codes.column
		}
	}
	return -1
}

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

// enter starts the totals of a line, and counts it. cells has the text of each column.
func (t *tally) enter(k *Kind, cells []string) {
	for len(*t) <= k.Depth {
		*t = append(*t, nil)
	}
	sums := slices.Grow((*t)[k.Depth][:0], k.slots)[:k.slots]
	clear(sums)
	(*t)[k.Depth] = sums
	for _, s := range k.counted {
		(*t)[s.depth][s.index].count += s.factor(cells)
	}
}

// add adds the value of a column, in plain notation, to its totals.
func (t tally) add(c *Column, number string, cells []string) error {
	for _, s := range c.summed {
		signed := number
		if s.skipsDigit {
			signed = withoutLastDigit(number)
		}
		switch s.factor(cells) {
		case 0:
			continue
		case -1:
			signed = strings.TrimPrefix("-"+signed, "--")
		}
		if err := t[s.depth][s.index].add(signed); err != nil {
			return err
		}
	}
	return nil
}

// totalOf returns that of a column so far.
func (l *Layout) totalOf(c *Column, t tally) (decimal.Number, error) {
	s := t[c.total.depth][c.total.index]
	if c.Total.Op == "blocks" && l.BlockSize > 0 {
		s.count = (s.count + l.BlockSize - 1) / l.BlockSize
	}
	if err := s.add(itoa(s.count)); err != nil {
		return decimal.Number{}, err
	}
	total, err := decimal.Parse(s.short.String())
	if err == nil {
		total, err = total.Add(s.long)
	}
	if err != nil {
		return total, err
	}
	text := total.String()
	if c.Sign == "none" {
		text = strings.TrimPrefix(text, "-")
	}
	if c.Total.LastDigits {
		text = c.lastDigits(text)
	}
	return decimal.Parse(text)
}
