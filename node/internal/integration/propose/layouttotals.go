package propose

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/decimal"
)

// This file finds the totals in the trailers of a sample.

// possibleTotal has the value that a total would have in each occurrence of its line.
type possibleTotal struct {
	model.LineTotal
	values []string // without a decimal mark or leading zeros
}

func digitsOf(number string) string {
	return strings.TrimLeft(strings.NewReplacer(".", "", ",", "", "+", "", "-", "").Replace(number), "0")
}

// numberIn returns the value of a cell in units of its last place.
func numberIn(cell string) (decimal.Short, bool) {
	digits := "0" + digitsOf(cell)
	if strings.HasPrefix(cell, "-") || strings.HasSuffix(cell, "-") {
		digits = "-" + digits
	}
	return decimal.ParseShort(digits)
}

// contents returns the lines of each occurrence of a trailer's parent, or of the file.
func (t *Text) contents(lines []model.Line, trailer model.Line) (all [][]sampleLine) {
	if trailer.Under == "" {
		return [][]sampleLine{t.lines}
	}
	at := slices.IndexFunc(lines, func(l model.Line) bool { return l.Name == trailer.Under })
	if at < 0 {
		return nil
	}
	parent, start := lines[at], 0
	for i, l := range t.lines {
		switch l.kind {
		case parent.Starts:
			start = i
		case trailer.Starts:
			all = append(all, t.lines[start:i+1])
		}
	}
	return all
}

// possibleTotals lists the sums first, because they are the least likely to agree by chance.
func (t *Text) possibleTotals(lines []model.Line, contents [][]sampleLine) (totals []possibleTotal) {
	add := func(total model.LineTotal, valueOf func(content []sampleLine) string) {
		possible := possibleTotal{LineTotal: total}
		for _, content := range contents {
			possible.values = append(possible.values, digitsOf(valueOf(content)))
		}
		if slices.ContainsFunc(possible.values, func(v string) bool { return v != "" && v != "1" }) { // 1 is also a sequence number
			totals = append(totals, possible)
		}
	}
	repeating := slices.DeleteFunc(slices.Clone(lines), func(l model.Line) bool { return l.Once })
	for _, line := range repeating {
		for i, c := range line.Columns {
			if t.count(line.Starts) < 2 { // the sum of one value is any copy of it
				break
			}
			total := model.LineTotal{Op: "sum", From: []string{line.Name + "." + c.Name}}
			add(total, func(content []sampleLine) string { return t.sum(line, i, content) })
		}
	}
	for _, line := range repeating {
		add(model.LineTotal{Op: "count", From: []string{line.Name}}, func(content []sampleLine) string {
			return strconv.Itoa(count(content, func(l sampleLine) bool { return l.kind == line.Starts }))
		})
	}
	add(model.LineTotal{Op: "count"}, func(content []sampleLine) string { return strconv.Itoa(len(content)) })
	return totals
}

// sum returns "" unless a column has only numbers.
func (t *Text) sum(line model.Line, column int, content []sampleLine) string {
	var sum decimal.Short
	for _, l := range content {
		if l.kind != line.Starts {
			continue
		}
		n, ok := numberIn(t.cut(line, l)[column])
		if ok {
			sum, ok = sum.Add(n)
		}
		if !ok {
			return ""
		}
	}
	return sum.String()
}

// eachTrailer visits the lines that can have totals, with their occurrences in the sample.
func (t *Text) eachTrailer(lines []model.Line, visit func(line *model.Line, found []sampleLine, totals []possibleTotal)) {
	found := t.match(lines)
	for i := range lines {
		line := &lines[i]
		if !line.Once || !slices.ContainsFunc(lines[:i], func(l model.Line) bool { return !l.Once && l.Under == line.Under }) {
			continue
		}
		if contents := t.contents(lines, *line); len(contents) > 0 && len(contents) == len(found[i]) {
			visit(line, found[i], t.possibleTotals(lines, contents))
		}
	}
}

func (t *Text) proposeTotals(lines []model.Line) {
	t.eachTrailer(lines, func(line *model.Line, found []sampleLine, totals []possibleTotal) {
		if t.Delimiter == "" {
			t.splitAtTotals(line, found[0], totals)
		}
		for j := range line.Columns {
			if c := &line.Columns[j]; strings.HasPrefix(c.Name, "number") && c.Sign == "" && c.Width <= maxIntegerDigits { // a cut trailer then fails the file
				c.Decimals = new(0)
			}
			t.proposeTotal(line, j, found, totals)
		}
	})
}

var proposedName = regexp.MustCompile(`^(number|text|column)\d+$`)

// FindSums proposes the sums that the example of a written file shows once its columns are corrected. It changes only the
// columns that still have a proposed name and no value. isMapped takes LINE.COLUMN.
func (t *Text) FindSums(lines []model.Line, isMapped func(name string) bool) {
	t.eachTrailer(lines, func(line *model.Line, found []sampleLine, totals []possibleTotal) {
		totals = slices.DeleteFunc(totals, func(total possibleTotal) bool { return total.Op != "sum" || len(total.values[0]) < 3 })
		for j, c := range line.Columns {
			if c.Total == nil && proposedName.MatchString(c.Name) && !isMapped(line.Name+"."+c.Name) {
				t.proposeTotal(line, j, found, totals)
			}
		}
	})
}

// splitAtTotals marks the columns of a trailer again, if its adjacent numbers are a series of totals.
func (t *Text) splitAtTotals(line *model.Line, example sampleLine, totals []possibleTotal) {
	var columns []model.Column
	cells := t.cut(*line, example)
	for from := 0; from < len(cells); {
		to, digits := from, ""
		for ; to < len(cells) && strings.HasPrefix(line.Columns[to].Name, "number") && !strings.ContainsAny(digits, "+-"); to++ {
			digits += cells[to]
		}
		widths := widthsOfTotals(strings.TrimRight(digits, "+-"), totals)
		if widths == nil && !strings.ContainsAny(digits, "+-") {
			widths = widthsAroundCount(digits, totals)
		}
		to = max(to, from+1)
		if widths == nil {
			columns = append(columns, line.Columns[from:to]...)
		}
		for i, width := range widths {
			c := model.Column{Name: "number", Width: width, Decimals: line.Columns[from].Decimals}
			if i == len(widths)-1 && line.Columns[to-1].Sign != "" {
				c.Width, c.Sign = width+1, line.Columns[to-1].Sign
			}
			columns = append(columns, c)
		}
		from = to
	}
	line.Columns = columns
	numberColumns(columns)
}

// widthsAroundCount finds the largest count among numbers that are no totals, or returns nil.
func widthsAroundCount(digits string, totals []possibleTotal) []int {
	const width, minZeros = 6, 3
	largest := 0
	for _, total := range totals {
		if n, err := strconv.Atoi(total.values[0]); err == nil && total.Op == "count" && len(total.From) > 0 {
			largest = max(largest, n)
		}
	}
	padded := fmt.Sprintf("%0*d", max(width, len(strconv.Itoa(largest))+minZeros), largest)
	before, after, isFound := strings.Cut(digits, padded)
	if !isFound || largest < 2 {
		return nil
	}
	return slices.DeleteFunc([]int{len(before), len(padded), len(after)}, func(n int) bool { return n == 0 })
}

// widthsOfTotals returns nil unless some digits consist of totals with leading zeros.
func widthsOfTotals(digits string, totals []possibleTotal) []int {
	const maxDigits = 60
	rest := strings.TrimLeft(digits, "0")
	for i, total := range totals {
		after, isFirst := strings.CutPrefix(rest, total.values[0])
		isEqual := func(other possibleTotal) bool { return other.values[0] == total.values[0] }
		if !isFirst || total.values[0] == "" || len(digits) > maxDigits || i > slices.IndexFunc(totals, isEqual) {
			continue
		}
		if after == "" {
			return []int{len(digits)}
		}
		if after[0] != '0' {
			continue
		}
		if later := widthsOfTotals(after, slices.DeleteFunc(slices.Clone(totals), isEqual)); later != nil {
			return append([]int{len(digits) - len(after)}, later...)
		}
	}
	return nil
}

func (t *Text) proposeTotal(line *model.Line, column int, occurrences []sampleLine, totals []possibleTotal) {
	values := make([]string, len(occurrences))
	for i, l := range occurrences {
		values[i] = digitsOf(t.cut(*line, l)[column])
	}
	i := slices.IndexFunc(totals, func(total possibleTotal) bool { return slices.Equal(total.values, values) })
	c := &line.Columns[column]
	if i < 0 || c.Name == "" {
		return
	}
	name := totals[i].Op
	if slices.ContainsFunc(line.Columns, func(other model.Column) bool { return other.Name == name }) {
		name += strconv.Itoa(column + 1)
	}
	c.Name, c.Total, c.Decimals = name, &totals[i].LineTotal, nil
}
