package propose

import (
	"encoding/csv"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/layout"
)

// This file finds the kinds of line in a sample. Each proposal is one that fails a file if it is wrong.

const maxKinds = 20

// Text is the sample of a file with a layout.
type Text struct {
	Delimiter string // empty for fixed-width text
	lines     []sampleLine
}

type sampleLine struct {
	text  string
	cells []string // of delimited text
	kind  string   // its prefix or first cell, once that is known
}

// NewText splits a sample. delimiter is that of CSV, or empty for fixed-width text.
func NewText(text, delimiter string) *Text {
	t := &Text{Delimiter: delimiter}
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\r' || r == '\n' || r == 0x1a }) {
		if strings.Trim(line, " \t"+delimiter) == "" {
			continue
		}
		l := sampleLine{text: line}
		if delimiter != "" {
			l.cells = cellsOf(line, delimiter)
		}
		t.lines = append(t.lines, l)
	}
	return t
}

func cellsOf(line, delimiter string) []string {
	cells := strings.Split(line, delimiter)
	if strings.Contains(line, `"`) {
		reader := csv.NewReader(strings.NewReader(line))
		reader.Comma, reader.LazyQuotes = []rune(delimiter)[0], true
		if quoted, err := reader.Read(); err == nil {
			cells = quoted
		}
	}
	replaceAll(cells, strings.TrimSpace)
	return cells
}

var (
	kindCode  = regexp.MustCompile(`^[A-Z0-9][A-Z0-9_]{0,11}$`)
	digitCell = regexp.MustCompile(`^[\d./-]+$`)
	digitRun  = regexp.MustCompile(`\d{3}`)
)

// Delimited returns the sample of a CSV file whose first cells name several kinds of line, or nil.
func Delimited(text string) *Text {
	head := text[:min(len(text), 64<<10)]
	for _, delimiter := range []string{";", "|", "\t", ","} {
		if strings.Contains(head, delimiter) && NewText(head, delimiter).findCodes() {
			return NewText(text, delimiter)
		}
	}
	return nil
}

// findCodes sets the kinds of delimited lines, and reports whether they are those of a layout. In a table, the first
// line has the names of the columns, and all have the same number.
func (t *Text) findCodes() bool {
	counts := map[string]int{}
	for i, l := range t.lines {
		t.lines[i].kind, counts[l.cells[0]] = l.cells[0], max(counts[l.cells[0]], len(l.cells))
		if !kindCode.MatchString(l.cells[0]) && i < len(t.lines)-1 { // the last one can be cut
			return false
		}
	}
	if len(counts) < 2 || len(counts) > maxKinds || len(t.lines[0].cells) < 2 {
		return false
	}
	widths := map[int]bool{}
	for _, width := range counts {
		widths[width] = true
	}
	startsWithValues := slices.ContainsFunc(t.lines[0].cells[1:], digitCell.MatchString)
	if len(widths) == 1 { // a spreadsheet pads all lines
		isFrame := func(l sampleLine) bool { return t.count(l.kind) == 1 && l.cells[len(l.cells)-1] == "" }
		return startsWithValues && len(counts) < len(t.lines) && isFrame(t.lines[0]) && isFrame(t.lines[len(t.lines)-1])
	}
	return len(counts) < len(t.lines) || startsWithValues && len(widths) == len(counts)
}

func (t *Text) count(kind string) int {
	return count(t.lines, func(l sampleLine) bool { return l.kind == kind })
}

// setPrefixes makes the first characters of each fixed-width line its kind, and returns the distinct ones.
func (t *Text) setPrefixes(length int) (kinds []string) {
	for i, l := range t.lines {
		t.lines[i].kind = l.text[:min(length, len(l.text))]
		if kinds = appendNew(kinds, t.lines[i].kind); len(kinds) > maxKinds || length > 0 && !kindCode.MatchString(strings.TrimRight(t.lines[i].kind, " ")) {
			return nil
		}
	}
	return kinds
}

// findPrefixes sets the kinds of fixed-width lines, and reports whether there are several. It prefers the shortest
// prefix that sets the first line apart, or else the last.
func (t *Text) findPrefixes() bool {
	const maxLength = 4
	for _, end := range []int{0, len(t.lines) - 1, -1} {
		for length := 1; length <= maxLength && len(t.lines) > 1; length++ {
			kinds := t.setPrefixes(length)
			if len(kinds) < 2 || end >= 0 && t.count(t.lines[end].kind) > 1 || !t.standsOut(t.lines[max(end, 0)]) {
				continue
			}
			for length < maxLength && t.continuesCode(length, len(kinds)) {
				length++
			}
			t.setPrefixes(length)
			return true
		}
	}
	t.setPrefixes(0)
	return false
}

// continuesCode reports whether a position belongs to all prefixes, as in HDR and DTL, or in 00 and 10.
func (t *Text) continuesCode(position, kinds int) bool {
	class := letter
	if position == 1 && t.lines[0].text[0] == '0' {
		class = digit
	}
	isOther := func(l sampleLine) bool { return len(l.text) <= position || classOf(rune(l.text[position])) != class }
	return !slices.ContainsFunc(t.lines, isOther) && len(t.setPrefixes(position+1)) == kinds
}

// standsOut reports whether a line is built like those of no other kind, as one record among others would be.
func (t *Text) standsOut(line sampleLine) bool {
	others := map[string][]string{}
	for i, l := range t.lines {
		isFrame := i == len(t.lines)-1 && len(others) > 0
		if l.kind != line.kind && !isFrame && len(others[l.kind]) < surveyedLines {
			others[l.kind] = append(others[l.kind], l.text)
		}
	}
	for _, texts := range others {
		if isBuiltLike(line.text, texts) {
			return false
		}
	}
	return digitRun.MatchString(line.text)
}

// isBuiltLike compares the positions of the digits in a line with those in some others.
func isBuiltLike(line string, others []string) bool {
	seen, own, differences := classesOf(others), classesOf([]string{line}), 0
	for i, class := range seen {
		at := space
		if i < len(own) {
			at = own[i]
		}
		if hasDigits := class == digit; hasDigits != (at == digit) && (hasDigits || class&digit == 0) {
			differences++
		}
	}
	hasOtherLength := func(other string) bool {
		return len(strings.TrimRight(other, " ")) != len(strings.TrimRight(line, " "))
	}
	endsAlike := seen[len(seen)-1] == digit // so no spaces were trimmed
	return differences < max(4, len(seen)/8) && (!endsAlike || count(others, hasOtherLength) < len(others))
}

// hasKinds reports whether text without a usual delimiter has several kinds of fixed-width line.
func hasKinds(text string) bool {
	t := NewText(text[:min(len(text), 64<<10)], "")
	if t.known() != nil {
		return true
	}
	for _, delimiter := range []string{";", "|", "\t", ","} {
		isDelimited := func(l sampleLine) bool { return strings.Contains(l.text, delimiter) && !strings.Contains(l.text, "  ") }
		if 2*count(t.lines, isDelimited) >= len(t.lines) {
			return false
		}
	}
	return t.findPrefixes()
}

// Layout proposes the lines of a sample. With forWriting, digits become numbers, so that a fraction is never written as text.
func (t *Text) Layout(forWriting bool) []model.Line {
	if len(t.lines) == 0 {
		return nil
	}
	if known := t.known(); known != nil {
		return known.linesFor(t, forWriting)
	}
	padding := t.cutPadding()
	switch {
	case t.Delimiter == "":
		t.findPrefixes()
	case !t.findCodes():
		t.setPrefixes(0)
	}
	kinds := make([]string, len(t.lines))
	for i, l := range t.lines {
		kinds[i] = l.kind
	}
	lines := structureOf([][]string{kinds}, "")
	if !forWriting { // one batch needs no step that groups the records
		nestBatch(lines)
	}
	nameLines(lines)
	lines = t.WithColumns(lines, forWriting)
	t.proposeTotals(lines)
	if forWriting && len(padding) > 0 && padding[0].PadTo == 0 {
		return lines
	}
	return append(lines, padding...)
}

// cutPadding removes the lines of nines with which some banks fill the last block, and returns their kind.
func (t *Text) cutPadding() []model.Line {
	const prefix, blockSize = "9999999999999999", 10
	isPadding := func(l sampleLine) bool { return len(l.text) > len(prefix) && strings.Trim(l.text, "9") == "" }
	last := t.lines[len(t.lines)-1]
	if len(t.lines) == 1 || !isPadding(last) {
		return nil
	}
	padding := model.Line{Name: "padding", Starts: prefix, Columns: []model.Column{{Width: len(last.text) - len(prefix), Fill: "9"}}}
	if len(t.lines)%blockSize == 0 {
		padding.PadTo = blockSize
	}
	for len(t.lines) > 1 && isPadding(t.lines[len(t.lines)-1]) {
		t.lines = t.lines[:len(t.lines)-1]
	}
	return []model.Line{padding}
}

// structureOf returns the kinds in some sequences, each of which is the content of one parent. Until [nameLines], a line
// refers to its parent by the prefix.
func structureOf(sequences [][]string, parent string) (lines []model.Line) {
	var kinds []string
	for _, sequence := range sequences {
		kinds = appendNew(kinds, sequence...)
	}
	var nested []string
	for i, kind := range kinds {
		if slices.Contains(nested, kind) {
			continue
		}
		isAtEnd := i == len(kinds)-1 && i > 0 || parent == "" && i == 0 && len(kinds) > 1
		isSingle := !slices.ContainsFunc(sequences, func(s []string) bool { return count(s, func(k string) bool { return k == kind }) != 1 })
		lines = append(lines, model.Line{Starts: kind, Under: parent, Once: isSingle && (isAtEnd || parent == "" && len(kinds) < len(sequences[0]))})
		if children := kindsBetween(sequences, kind, kinds[i+1:]); len(children) > 0 && strings.Count(parent, "\n") < 3 {
			lines, nested = append(lines, structureOf(contentsOf(sequences, kind, children), parent+"\n"+kind)...), append(nested, children...)
		}
	}
	return lines
}

// kindsBetween returns those of some kinds that occur between two lines of another.
func kindsBetween(sequences [][]string, kind string, candidates []string) (between []string) {
	for _, sequence := range sequences {
		last := len(sequence) - 1
		for last >= 0 && sequence[last] != kind {
			last--
		}
		for _, other := range sequence[max(slices.Index(sequence, kind), 0):max(last, 0)] {
			if slices.Contains(candidates, other) {
				between = appendNew(between, other)
			}
		}
	}
	return between
}

// contentsOf returns the children that follow each line of a kind.
func contentsOf(sequences [][]string, kind string, children []string) (contents [][]string) {
	for _, sequence := range sequences {
		isOpen := false
		for _, other := range sequence {
			if other == kind {
				contents, isOpen = append(contents, nil), true
			} else if isOpen && slices.Contains(children, other) {
				contents[len(contents)-1] = append(contents[len(contents)-1], other)
			}
		}
	}
	return contents
}

// nestBatch takes a second header and a second trailer for those of a batch, of which a later file can have several.
func nestBatch(lines []model.Line) {
	n := len(lines)
	isSingle := func(l model.Line) bool { return l.Once }
	if n < 5 || count(lines[:2], isSingle)+count(lines[n-2:], isSingle) < 4 || slices.ContainsFunc(lines, func(l model.Line) bool { return l.Under != "" }) {
		return
	}
	lines[1].Once = false
	for i := 2; i < n-1; i++ {
		lines[i].Under = lines[1].Starts
	}
}

func nameLines(lines []model.Line) {
	names := map[string]string{}
	repeating := count(lines, func(l model.Line) bool { return !l.Once })
	for i := range lines {
		l := &lines[i]
		switch isFrame := l.Once && l.Under == ""; {
		case isFrame && i == 0:
			l.Name = "header"
		case isFrame && i == len(lines)-1:
			l.Name = "trailer"
		case !l.Once && repeating == 1:
			l.Name = "detail"
		default:
			l.Name = "line_" + strings.TrimSpace(l.Starts)
		}
		names[l.Starts], l.Under = l.Name, names[l.Under[strings.LastIndex(l.Under, "\n")+1:]]
		if l.Under == l.Name {
			l.Under = ""
		}
	}
}

// RecordLine proposes the path of the records: the only top-level line that repeats, or else the whole file, so that no
// line is left unread.
func RecordLine(lines []model.Line) (path string) {
	if i := slices.IndexFunc(lines, func(l model.Line) bool { return l.Name == entryLine }); i >= 0 && isKnown(lines) { // a batch can be large
		return layout.New(lines).Kinds[i].Path().String()
	}
	isNamed := func(c model.Column) bool { return c.Name != "" }
	for _, l := range lines {
		if l.Once || l.Under != "" || !slices.ContainsFunc(l.Columns, isNamed) {
			continue
		}
		if path != "" {
			return ""
		}
		path = l.Name + "[]"
	}
	return path
}
