package propose

import (
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// This file applies a layout to a sample.

// match returns the lines of each entry of a layout, and sets their kinds.
func (t *Text) match(lines []model.Line) [][]sampleLine {
	found := make([][]sampleLine, len(lines))
	for n, l := range t.lines {
		best := -1
		for i, line := range lines {
			starts := strings.HasPrefix(l.text, line.Starts)
			if t.Delimiter != "" {
				starts = line.Starts == "" || l.cells[0] == line.Starts
			}
			isUsedUp := best >= 0 && lines[best].Once && len(found[best]) > 0 && line.Starts == lines[best].Starts
			if starts && (best < 0 || len(line.Starts) > len(lines[best].Starts) || isUsedUp) {
				best = i
			}
		}
		if best >= 0 {
			t.lines[n].kind = lines[best].Starts
			found[best] = append(found[best], t.lines[n])
		}
	}
	return found
}

// Examples returns a few lines for each entry of a layout, and the cells of the first.
func (t *Text) Examples(lines []model.Line) []model.LineExample {
	const maxExamples, maxLength = 4, 2000
	examples := make([]model.LineExample, len(lines))
	for i, found := range t.match(lines) {
		examples[i] = model.LineExample{Count: len(found), Texts: []string{}}
		for _, l := range found[:min(len(found), maxExamples)] {
			examples[i].Texts = append(examples[i].Texts, strings.ToValidUTF8(l.text[:min(len(l.text), maxLength)], ""))
		}
		if len(found) > 0 {
			examples[i].Cells = t.cut(lines[i], found[0])
		}
	}
	return examples
}

// cut returns the trimmed text of each column.
func (t *Text) cut(line model.Line, l sampleLine) []string {
	cells, rest := make([]string, len(line.Columns)), []rune(l.text[min(len(line.Starts), len(l.text)):])
	if t.Delimiter != "" {
		copy(cells, l.cells[min(len(line.Starts), 1):])
		return cells
	}
	for i, c := range line.Columns {
		width := min(max(c.Width, 0), len(rest))
		cells[i], rest = strings.TrimSpace(string(rest[:width])), rest[width:]
	}
	return cells
}
