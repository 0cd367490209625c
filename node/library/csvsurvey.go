package library

import (
	"slices"
	"strings"
)

// separators are those that are looked for. A tab comes first: nobody types one into a
// field, so a text that it splits evenly is split by it.
const (
	separators = "\t;,|"
	tabAt      = 0
	commaAt    = 2
)

// How much of a text is looked at to find its separator.
const (
	surveyBytes = 64 << 10
	surveyLines = 200
)

// counts has a number for each of the separators.
type counts [len(separators)]int

// surveyLine says how often each separator stands in a line, quoted fields left out:
// all of them, and those with something behind them.
type surveyLine struct {
	all, inner counts
	data       bool // there is more than separators and blanks
}

// survey is what the first lines of a text show.
type survey struct {
	lines []surveyLine
	// firm tells a separator from punctuation: somewhere no blank follows it, and a
	// comma does not stand between digits.
	firm  [len(separators)]bool
	tight [len(separators)]bool // somewhere no blank follows it
	set   bool                  // the delimiter that is set stands in the text
}

// surveyOf counts separators line by line; blank lines and comments are passed over.
func surveyOf(text string, o CSVOptions) *survey {
	sample := text[:min(len(text), surveyBytes)]
	s := &survey{set: o.Delimiter != 0 && strings.ContainsRune(sample, o.Delimiter)}
	for at := 0; at < len(sample) && len(s.lines) < surveyLines; {
		line, next := s.line(sample, at, o)
		cut := next == len(sample) && len(sample) < len(text) && len(s.lines) > 0
		comment := o.Comment != 0 && strings.HasPrefix(sample[at:], string(o.Comment))
		if line.data && !cut && !comment {
			s.lines = append(s.lines, line)
		}
		at = next
	}
	return s
}

// line counts in the line that starts at a place, and says where the next one starts.
func (s *survey) line(text string, at int, o CSVOptions) (line surveyLine, next int) {
	start, quoted := true, false // of a field
	for ; at < len(text); at++ {
		c := text[at]
		sep := strings.IndexByte(separators, c)
		switch {
		case quoted:
			quoted = rune(c) != o.Quote
		case rune(c) == o.Quote && (start || at > 0 && rune(text[at-1]) == o.Quote): // a doubled one goes on
			line.inner, line.data, quoted, start = line.all, true, true, false
		case c == '\n' || c == '\r':
			return line, at + 1
		case sep >= 0:
			tight, firm := standing(text, at)
			s.tight[sep], s.firm[sep] = s.tight[sep] || tight, s.firm[sep] || firm
			line.separator(sep)
			start = true
		case c != ' ':
			line.inner, line.data, start = line.all, true, rune(c) == o.Delimiter
		default:
			start = false
		}
	}
	return line, at
}

// separator counts one; for the others it is text.
func (l *surveyLine) separator(at int) {
	inner := l.inner[at]
	l.inner = l.all
	l.inner[at] = inner
	l.all[at]++
}

// standing says of what stands at a place whether text follows at once, and whether it
// separates, by what is around it.
func standing(text string, at int) (tight, firm bool) {
	if at+1 == len(text) || strings.IndexByte(" \r\n", text[at+1]) >= 0 {
		return false, false
	}
	return true, text[at] != ',' || at == 0 || !isDigit(text[at-1]) || !isDigit(text[at+1])
}

// padded says whether a blank belongs to the separator: one follows it everywhere.
func (s *survey) padded(separator rune) bool {
	i := strings.IndexRune(separators, separator)
	return i >= 0 && !s.tight[i] && s.linesWith(i) > 1
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// even says whether a separator splits all lines into as many fields, empty ones at
// their ends aside.
func (s *survey) even(sep int) bool {
	if len(s.lines) == 0 {
		return false
	}
	most, least := 0, s.lines[0].all[sep]
	for _, line := range s.lines {
		most, least = max(most, line.inner[sep]), min(least, line.all[sep])
	}
	return least > 0 && most <= least
}

// firmOf leaves punctuation out, unless nothing else is there.
func (s *survey) firmOf(seps []int) []int {
	if firm := slices.DeleteFunc(slices.Clone(seps), func(i int) bool { return !s.firm[i] }); len(firm) > 0 {
		return firm
	}
	return seps
}

// find gives the separator of the text, or says that there may be two.
func (s *survey) find(header bool) (rune, error) {
	var even []int
	for i := range separators {
		if s.even(i) {
			even = append(even, i)
		}
	}
	switch even = s.firmOf(even); {
	case len(even) == 0:
		return s.uneven(header)
	case len(even) == 1 && even[0] == commaAt:
		return s.besidesDecimalCommas(), nil
	case len(even) == 1 || even[0] == tabAt:
		return rune(separators[even[0]]), nil
	}
	return 0, wrongDelimiter("the delimiter could be %s or %s; set it explicitly", rune(separators[even[0]]), rune(separators[even[1]]))
}

// besidesDecimalCommas returns the separator of lines that only commas split evenly. If these all
// stand between digits and most lines have another separator, they are decimal commas.
func (s *survey) besidesDecimalCommas() rune {
	for i, sep := range separators {
		if !s.firm[commaAt] && s.tight[commaAt] && s.firm[i] && 2*s.linesWith(i) > len(s.lines) {
			return sep
		}
	}
	return ','
}

// uneven finds the separator of lines that are not of one length: the one that the
// first line with any of them has, and of several the one in most lines.
func (s *survey) uneven(header bool) (rune, error) {
	if len(s.lines) > 0 && header && s.lines[0].all == (counts{}) {
		return s.column(), nil
	}
	var some []int
	for _, line := range s.lines {
		for i, n := range line.all {
			if n > 0 {
				some = append(some, i)
			}
		}
		if some != nil {
			break
		}
	}
	some = s.firmOf(some)
	slices.SortStableFunc(some, func(a, b int) int { return s.linesWith(b) - s.linesWith(a) })
	switch {
	case len(some) == 0:
		return ',', nil
	case len(some) > 1 && s.linesWith(some[0]) == s.linesWith(some[1]):
		return 0, wrongDelimiter("the delimiter could be %s or %s; set it explicitly", rune(separators[some[0]]), rune(separators[some[1]]))
	}
	return rune(separators[some[0]]), nil
}

func (s *survey) linesWith(sep int) int {
	n := 0
	for _, line := range s.lines {
		if line.all[sep] > 0 {
			n++
		}
	}
	return n
}

// column finds a separator under a header of one name. The lines below are one column
// too, and what stands in them is text or a decimal comma, unless they are split so
// clearly that the first line must be a title: then their separator is given, and the
// reader finds too many fields.
func (s *survey) column() rune {
	below := survey{lines: s.lines[1:], firm: s.firm}
	for i, sep := range separators {
		table := i == commaAt || len(below.lines) > 1 && below.even(i)
		if table && s.firm[i] && s.linesWith(i) > 0 {
			return sep
		}
	}
	for _, i := range []int{commaAt, tabAt} {
		if s.linesWith(i) == 0 {
			return rune(separators[i])
		}
	}
	return ','
}

// instead gives the separator of a text in which the one that is set does not occur;
// zero when there is none.
func (s *survey) instead(set rune) rune {
	if i := strings.IndexRune(separators, set); i >= 0 && s.linesWith(i) > 0 || i < 0 && s.set {
		return 0
	}
	for i, sep := range separators {
		if s.firm[i] && s.even(i) {
			return sep
		}
	}
	return 0
}
