package layout

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var (
	tooWide = reject.Reason{
		Code: "column_too_narrow",
		Text: "{field}: {value} needs {length} positions, but its column has {limit}; widen the column, change the format of a date, or shorten a text with a function",
	}
	tooPrecise = reject.Reason{
		Code: "column_too_precise", Text: "{field}: {value} has more than the column's {limit} decimal places; check its implied decimals with the receiver before you round",
	}
	totalTooWide = reject.Reason{
		Code: "total_too_wide",
		Text: "{field}: the total {value} needs {length} positions, but its column has {limit}; write fewer records per file, or set last_digits if it is a hash total",
	}
	unlisted = reject.Reason{
		Code: "total_code_unlisted", Text: "{field}: no sum of {name} includes the code {value}; correct it, or add it to the totals that it belongs to",
	}
	isNegativeNumber = reject.Reason{
		Code: "column_unsigned", Text: "{field}: {value} is negative, but its column has no sign; correct it, or set the sign that the receiver expects",
	}
	lacksAmount = reject.Reason{
		Code: "column_empty", Text: "{field} is empty, but a total adds it; correct the record, give the field a default, or set the column's fill",
	}
	notNumber = reject.Reason{Code: "column_not_number", Text: "{field}: {value} is not a number, but its column has decimal places, a sign or a total"}
	hasBreak  = reject.Reason{
		Code: "column_control_character", Text: "{field}: {value} has a line break or another control character, which would shift the columns; replace it with a function",
	}
	needsCharset = reject.Reason{
		Code: "column_charset",
		Text: "{field}: {value} has a character outside ASCII, which can shift the columns; set the file's charset to that of its receiver",
	}
)

// Writing says how the lines of a file are written.
type Writing struct {
	IsFixed bool
	// OnlyASCII rejects other characters, because the receiver may count bytes.
	OnlyASCII bool
	// Numbers names the columns, as LINE.COLUMN, whose fields are numbers.
	Numbers []string
	Comma   bool // a total without implied places has a decimal comma
}

// Row is a line of a result.
type Row struct {
	Kind   *Kind
	Fields *value.Object
	// Cells are its prefix, if it has one, and the texts of its columns. Those of fixed-width text are padded.
	Cells []string
}

// linesIn returns the lines of a kind among the fields of its parent. One that occurs once needs no field.
func (k *Kind) linesIn(fields *value.Object) []any {
	switch member := fields.Get(k.Name); {
	case k.Once:
		return []any{member}
	case value.AsObject(member) != nil:
		return []any{member}
	default:
		return value.AsList(member)
	}
}

// AppendRows appends the lines under a kind in their order, without cells.
func (k *Kind) AppendRows(rows []Row, fields *value.Object) []Row {
	for _, child := range k.Children {
		for _, line := range child.linesIn(fields) {
			rows = child.AppendRows(append(rows, Row{Kind: child, Fields: value.AsObject(line)}), value.AsObject(line))
		}
	}
	return rows
}

// Writer writes the lines of one file, and computes its totals.
type Writer struct {
	*Layout
	Writing
	isNumber map[*Column]bool
	tally    tally
	rows     []Row
	count    int // of the lines so far
}

// NewWriter starts a file.
func (l *Layout) NewWriter(w Writing) *Writer {
	writer := &Writer{Layout: l, Writing: w, isNumber: map[*Column]bool{}}
	for _, k := range l.Kinds {
		for _, c := range k.Columns {
			writer.isNumber[c] = c.HasNumbers() || slices.Contains(w.Numbers, k.Name+"."+c.Name)
		}
	}
	writer.tally.enter(l.File, nil)
	return writer
}

// Body returns the top-level lines of a result that repeat, with those under them. The next call overwrites them. After a
// rejection, the totals are invalid.
func (w *Writer) Body(result any) (_ []Row, err error) {
	w.rows = w.rows[:0]
	for _, k := range w.File.Children {
		if !k.Once {
			if err := w.addLines(k, value.AsObject(result)); err != nil {
				return nil, err
			}
		}
	}
	return w.rows, nil
}

// Ends returns the top-level lines that occur once: those before the body, and those after it. frame has their fields.
func (w *Writer) Ends(frame any) (head, tail []Row, err error) {
	w.rows = nil
	end := -1
	for _, k := range w.File.Children {
		if !k.Once && end < 0 {
			end = len(w.rows)
		} else if k.Once {
			if err := w.addLines(k, value.AsObject(frame)); err != nil {
				return nil, nil, err
			}
		}
	}
	if end < 0 {
		end = len(w.rows)
	}
	for last := w.Kinds[len(w.Kinds)-1]; last.PadTo > 0 && w.count%last.PadTo != 0; {
		if err := w.addLine(last, nil); err != nil {
			return nil, nil, err
		}
	}
	return w.rows[:end], w.rows[end:], w.setTotals(w.File, 0)
}

func (w *Writer) addLines(k *Kind, parent *value.Object) error {
	for _, line := range k.linesIn(parent) {
		if err := w.addLine(k, value.AsObject(line)); err != nil {
			return err
		}
	}
	return nil
}

func (w *Writer) addLine(k *Kind, fields *value.Object) error {
	row, first := Row{Kind: k, Fields: fields}, len(w.rows)
	if err := w.setCells(&row); err != nil {
		return err
	}
	if err := w.addToTotals(row); err != nil {
		return err
	}
	w.rows = append(w.rows, row)
	for _, child := range k.Children {
		if err := w.addLines(child, fields); err != nil {
			return err
		}
	}
	return w.setTotals(k, first)
}

func (r Row) textOf(c *Column) string {
	if v := r.Fields.Get(c.Name); c.Name != "" && !value.IsMissing(v) {
		return value.String(v)
	}
	return ""
}

// columnCells omits the prefix.
func (r Row) columnCells() []string { return r.Cells[len(r.Cells)-len(r.Kind.Columns):] }

func (w *Writer) setCells(row *Row) error {
	row.Cells = make([]string, 0, len(row.Kind.Columns)+1)
	if row.Kind.Starts != "" {
		row.Cells = append(row.Cells, row.Kind.Starts)
	}
	for _, c := range row.Kind.Columns {
		cell, err := w.cell(row.Kind, c, row.textOf(c))
		if err != nil {
			return err
		}
		row.Cells = append(row.Cells, cell)
	}
	return nil
}

func (w *Writer) addToTotals(row Row) error {
	w.count++
	w.tally.enter(row.Kind, row.columnCells())
	for _, c := range row.Kind.Columns {
		if !c.IsSummed() || row.textOf(c) == "" {
			continue
		}
		number := strings.Replace(row.textOf(c), ",", ".", 1)
		if at := c.unlistedCode(row.columnCells()); at >= 0 && strings.Trim(number, "-0.") != "" {
			return unlisted.New("field", row.Kind.Name+"."+row.Kind.Columns[at].Name, "value", reject.Excerpt(row.columnCells()[at]), "name", c.Name)
		}
		if err := w.tally.add(c, number, row.columnCells()); err != nil {
			return err
		}
	}
	return nil
}

// setTotals completes the rows from an index with the totals over the content of a line.
func (w *Writer) setTotals(scope *Kind, first int) error {
	if scope.slots == 0 {
		return nil
	}
	for _, row := range w.rows[first:] {
		cells := row.columnCells()
		for i, c := range row.Kind.Columns {
			if c.total == nil || c.total.depth != scope.Depth {
				continue
			}
			total, err := w.totalOf(c, w.tally)
			if err != nil {
				return err
			}
			text := total.String()
			if w.Comma {
				text = strings.Replace(text, ".", ",", 1)
			}
			if cells[i], err = w.cell(row.Kind, c, text); err != nil {
				return err
			}
		}
	}
	return nil
}

// cell returns the text of a value in its column.
func (w *Writer) cell(k *Kind, c *Column, text string) (_ string, err error) {
	cite := func(reason reject.Reason, params ...any) error {
		return reason.New(append(params, "field", k.Name+"."+c.Name, "value", reject.Excerpt(text))...)
	}
	var before, after string
	content, isNumber := text, w.isNumber[c] && text != ""
	if isNumber {
		if before, content, after, err = w.number(c, text, cite); err != nil {
			return "", err
		}
	}
	if !w.IsFixed {
		return before + content + after, nil
	}
	if text == "" && c.IsSummed() && c.Fill == "" {
		return "", lacksAmount.New("field", k.Name+"."+c.Name)
	}
	length := len(before) + utf8.RuneCountInString(content) + len(after)
	switch {
	case isPrintableASCII(content):
	case strings.ContainsFunc(content, func(r rune) bool { return unicode.IsControl(r) || unicode.In(r, unicode.Zl, unicode.Zp) }):
		return "", cite(hasBreak)
	case w.OnlyASCII:
		return "", cite(needsCharset)
	}
	if length > c.Width && c.total != nil {
		return "", cite(totalTooWide, "length", length, "limit", c.Width)
	}
	if length > c.Width {
		return "", cite(tooWide, "length", length, "limit", c.Width)
	}
	return c.pad(before, content, after, c.Width-length, isNumber), nil
}

// number returns the parts of a number, which can have a decimal comma.
func (w *Writer) number(c *Column, text string, cite func(reject.Reason, ...any) error) (before, digits, after string, err error) {
	digits, isNegative := strings.CutPrefix(text, "-")
	plain := strings.Replace(digits, ",", ".", 1)
	if !isPlain(plain) {
		return "", "", "", cite(notNumber)
	}
	if isNegative && c.Sign == "none" {
		return "", "", "", cite(isNegativeNumber)
	}
	if c.Decimals != nil {
		var isExact bool
		if digits, isExact = c.impliedDigits(plain); !isExact {
			return "", "", "", cite(tooPrecise, "limit", c.places)
		}
	}
	before = signOf(isNegative)
	if c.Sign == "trailing" {
		before, after = "", cmp.Or(before, "+")
	}
	return before, digits, after, nil
}

// pad fills a column. Zeros follow a sign, and any other fill precedes it. An empty number has only a fill that is set.
func (c *Column) pad(before, content, after string, count int, isNumber bool) string {
	isRight, fill := c.Align == "right", cmp.Or(c.Fill, " ")
	if isNumber && c.Align != "left" {
		isRight, fill = true, cmp.Or(c.Fill, "0")
	}
	if unsigned, isNegative := strings.CutPrefix(content, "-"); isNegative && isPlain(strings.Replace(unsigned, ",", ".", 1)) {
		before, content = "-", unsigned // a number that is mapped as text
	}
	switch padding := strings.Repeat(fill, count); {
	case !isRight:
		return before + content + after + padding
	case fill == "0":
		return before + padding + content + after
	default:
		return padding + before + content + after
	}
}

// ValuesOf returns the value of each column in an example of a line. It is empty unless writing it gives the same text.
// cells are the trimmed texts. The layout need not be valid.
func (w *Writer) ValuesOf(k *Kind, line string, cells []string) []string {
	const maxWidth = 1000
	values, rest := make([]string, len(cells)), []rune(line[min(len(k.Starts), len(line)):])
	for i, c := range k.Columns[:len(cells)] {
		shown, text := string(rest[:min(c.Width, len(rest))]), cells[i]
		rest = rest[min(c.Width, len(rest)):]
		if text == "" || max(c.Width, c.places) > maxWidth {
			continue
		}
		if c.IsNumber {
			text, _ = c.readNumber(text, '.')
		}
		cell, err := w.cell(k, c, text)
		if err == nil && (!w.IsFixed || strings.TrimRight(cell, " ") == strings.TrimRight(shown, " ")) {
			values[i] = text
		}
	}
	return values
}
