package propose

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"signalbox.internal/node/internal/integration/model"
)

// This file finds the columns of a kind of line.

// surveyedLines is the number of lines of one kind from which its columns follow.
const surveyedLines = 500

// maxIntegerDigits is the length up to which digits can be one number.
const maxIntegerDigits = 18

// class is a set of the kinds of character that a position has.
type class uint8

const (
	space class = 1 << iota
	digit
	letter
	sign
	other
)

func classOf(r rune) class {
	switch {
	case r == ' ':
		return space
	case r >= '0' && r <= '9':
		return digit
	case r == '+' || r == '-':
		return sign
	case unicode.IsLetter(r):
		return letter
	}
	return other
}

// classesOf returns those of each position. A line has spaces after its end.
func classesOf(lines []string) (classes []class) {
	shortest := -1
	for _, line := range lines {
		runes := []rune(line)
		classes = append(classes, make([]class, max(len(runes)-len(classes), 0))...)
		for i, r := range runes {
			classes[i] |= classOf(r)
		}
		if shortest < 0 || len(runes) < shortest {
			shortest = len(runes)
		}
	}
	for i := max(shortest, 0); i < len(classes); i++ {
		classes[i] |= space
	}
	return classes
}

// grid has the lines of one kind, without their prefix.
type grid struct {
	rows    [][]rune
	classes []class
}

func newGrid(lines []sampleLine, prefix int) grid {
	var texts []string
	for _, l := range lines[:min(len(lines), surveyedLines)] {
		texts = append(texts, l.text[min(prefix, len(l.text)):])
	}
	g := grid{classes: classesOf(texts)}
	for _, text := range texts {
		g.rows = append(g.rows, []rune(text + strings.Repeat(" ", len(g.classes)))[:len(g.classes)])
	}
	return g
}

func (g grid) all(from, to int, test func(text string) bool) bool {
	return to <= len(g.classes) && !slices.ContainsFunc(g.rows, func(row []rune) bool { return !test(string(row[from:to])) })
}

// run returns the number of positions from one in a direction that have only some classes.
func (g grid) run(from, step int, allowed class) (n int) {
	for i := from; i >= 0 && i < len(g.classes) && g.classes[i]&^allowed == 0; i += step {
		n++
	}
	return n
}

// startsColumn reports whether the characters around a position show a new column.
func (g grid) startsColumn(i int) bool {
	const minRun = 3
	before, at := g.classes[i-1], g.classes[i]
	digitsBefore, digits := g.run(i-1, -1, digit), g.run(i, 1, digit)
	switch {
	case at == space:
		return before == digit && digitsBefore >= minRun || g.endsSigned(i)
	case before == space:
		return g.run(i-1, -1, space) > 1 || len(g.rows) >= minRun && at&space == 0 || digits >= minRun
	case g.endsSigned(i + 1):
		return false
	case g.endsSigned(i):
		return true
	case before == digit && at&digit == 0:
		return digitsBefore >= minRun && at&(sign|other) == 0 || at == sign && g.run(i+1, 1, digit) > minRun+1
	case at == digit && before&digit == 0:
		return digits >= minRun && g.run(i-1, -1, letter|space) >= minRun || digits > minRun && before&space != 0
	}
	return before == digit && at == letter|digit && digitsBefore >= minRun
}

// endsSigned reports whether a number with a trailing sign ends before a position.
func (g grid) endsSigned(end int) bool {
	const minDigits = 5
	if end < 2 || g.classes[end-1]&sign == 0 || g.classes[end-1]&^(sign|space) != 0 {
		return false
	}
	return g.run(end-2, -1, digit) >= minDigits && g.all(end-1-g.run(end-2, -1, digit), end-1, func(text string) bool { return strings.Contains(text, "0") })
}

func isCompactDate(text string) bool {
	day, err := time.Parse("20060102", text)
	return err == nil && day.Year() >= 1900 && day.Year() < 2100
}

func isZeros(text string) bool { return strings.Trim(text, "0") == "" }

// splitDigits returns the starts of further columns in a run of digits: around a date, and where leading zeros begin again.
func (g grid) splitDigits(from, to int) (starts []int) {
	const dateLength = len("20060102")
	zeros := "00"
	if len(g.rows) < 3 {
		zeros = "000"
	}
	hasZeros := func(i int) bool {
		return i+len(zeros) < to && g.all(i, i+len(zeros), func(text string) bool { return text == zeros })
	}
	const minBefore, minAfter = 3, 4 // 1001 and 100001 are one number each
	start := from
	for i := from; i < to; i++ {
		isAtEdge := i == from || i+dateLength == to || hasZeros(i+dateLength)
		if i+dateLength <= to && isAtEdge && g.all(i, i+dateLength, isCompactDate) {
			starts, start = append(starts, i, i+dateLength), i+dateLength
			i += dateLength - 1
			continue
		}
		hasRoom := i-start >= minBefore && to-i >= minAfter
		if hasRoom && hasZeros(i) && !g.all(i-1, i, isZeros) && !g.all(i, to, isZeros) {
			starts, start = append(starts, i), i
		}
	}
	return starts
}

// canGrow reports whether a later file can have a longer value in a column, which would continue in the spaces after it.
func (g grid) canGrow(from, to int) bool {
	isPadded := !g.all(from, from+1, func(text string) bool { return text != "0" })
	return !isPadded && !g.endsSigned(to) && !g.all(from, to, isCompactDate)
}

// starts returns the first position of each column, and then the end of the last.
func (g grid) starts() []int {
	starts := []int{0, len(g.classes)}
	for i := 0; i < len(g.classes); i++ {
		if i > 0 && g.startsColumn(i) {
			starts = append(starts, i)
		}
		if digits := g.run(i, 1, digit); digits > 0 && (i == 0 || g.classes[i-1] != digit) {
			starts = append(starts, g.splitDigits(i, i+digits)...)
		}
	}
	slices.Sort(starts)
	starts = slices.Compact(starts)
	for i := len(starts) - 2; i > 0; i-- {
		if isBlank := g.run(starts[i], 1, space) >= starts[i+1]-starts[i]; isBlank && g.canGrow(starts[i-1], starts[i]) {
			starts = slices.Delete(starts, i, i+1)
		}
	}
	for i := 1; i < len(starts)-1; i++ {
		if g.classes[starts[i]] == space|digit { // a number that is padded with spaces can become wider
			starts[i] = max(starts[i]-g.run(starts[i]-1, -1, space)/2, starts[i-1]+1)
		}
	}
	return starts
}

// isRightAligned reports whether a column has numbers that are padded with spaces.
func (g grid) isRightAligned(from, to int) bool {
	return g.classes[from]&space != 0 && g.classes[to-1]&space == 0 && g.run(to-1, -1, digit|space|other) >= to-from
}

func (g grid) columns(forWriting, repeats bool) (columns []model.Column) {
	starts := g.starts()
	for i, from := range starts[:len(starts)-1] {
		to := starts[i+1]
		c := model.Column{Width: to - from}
		digits := g.run(from, 1, digit)
		switch {
		case g.run(from, 1, space) >= c.Width:
		case g.all(from, to, isCompactDate):
			c.Name = "date"
		case g.endsSigned(to) && digits == c.Width-1:
			c.Name, c.Sign = "number", "trailing"
		case g.run(from, 1, digit|sign) >= c.Width && g.run(from+1, 1, digit) >= c.Width-1:
			c.Name = "number"
		default:
			c.Name = "text"
		}
		if forWriting {
			columns = append(columns, g.written(c, from, repeats)...)
		} else {
			columns = append(columns, c)
		}
	}
	return columns
}

// written completes a column for writing. One that can be an amount gets no decimal places, so that the user is asked.
// The example does not show how its receiver expects a negative number either, unless it has one.
func (g grid) written(c model.Column, from int, repeats bool) []model.Column {
	const minAmountDigits = 5
	blank, to := g.run(from, 1, space), from+c.Width
	isPadded := !g.all(from, from+1, func(text string) bool { return text != "0" })
	switch {
	case c.Name == "number" && c.Sign != "":
	case c.Name == "number" && g.classes[from]&sign != 0:
		c.Sign = "leading"
	case c.Name == "number" && repeats && isPadded && c.Width >= minAmountDigits:
		c.Sign = "none"
	case c.Name == "number":
		c.Decimals = new(0)
	case c.Name == "text" && g.isRightAligned(from, to):
		c.Align = "right"
	case c.Name == "text" && blank > 0:
		c.Width -= blank
		return []model.Column{{Width: blank}, c}
	}
	return []model.Column{c}
}

// WithColumns proposes the columns of the lines that have none.
func (t *Text) WithColumns(lines []model.Line, forWriting bool) []model.Line {
	for i, found := range t.match(lines) {
		line := &lines[i]
		if len(line.Columns) > 0 || len(found) == 0 {
			continue
		}
		if t.Delimiter == "" {
			line.Columns = newGrid(found, len(line.Starts)).columns(forWriting, !line.Once)
		}
		for _, l := range found {
			for n := len(line.Columns); n < len(l.cells)-min(len(line.Starts), 1); n++ {
				line.Columns = append(line.Columns, model.Column{Name: "column"})
			}
		}
		numberColumns(line.Columns)
	}
	return lines
}

// numberColumns makes the names distinct by their position.
func numberColumns(columns []model.Column) {
	for i := range columns {
		if name := strings.TrimRight(columns[i].Name, "0123456789"); name != "" {
			columns[i].Name = name + strconv.Itoa(i+1)
		}
	}
}

// IsDateColumn reports whether the cells of a column are dates such as 20270301.
func IsDateColumn(cells []string) bool {
	return len(cells) > 0 && count(cells, isCompactDate) == len(cells)
}
