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
	notNumber = reject.Reason{Code: "column_not_number", Text: "{field}: {value} is not a number, but its column has decimal places, a sign or a total"}
	hasBreak  = reject.Reason{
		Code: "column_control_character", Text: "{field}: {value} has a line break or another control character, which would shift the columns; replace it with a function",
	}
	needsCharset = reject.Reason{
		Code: "column_charset",
		Text: "{field}: {value} has a character that needs several bytes in UTF-8, which can shift the columns; set the file's charset to that of its receiver",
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
}

// NewWriter starts a file.
func (l *Layout) NewWriter(w Writing) *Writer {
	writer := &Writer{Layout: l, Writing: w, isNumber: map[*Column]bool{}}
	for _, k := range l.Kinds {
		for _, c := range k.Columns {
			writer.isNumber[c] = c.HasNumbers() || slices.Contains(w.Numbers, k.Name+"."+c.Name)
		}
	}
	writer.tally.enter(l.File)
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
	return w.rows[:end], w.rows[end:], w.setTotals(w.File, 0)
}

func (w *Writer) addLines(k *Kind, parent *value.Object) error {
	for _, line := range k.linesIn(parent) {
		row, first := Row{Kind: k, Fields: value.AsObject(line)}, len(w.rows)
		w.tally.enter(k)
		if err := w.setCells(&row); err != nil {
			return err
		}
		w.rows = append(w.rows, row)
		for _, child := range k.Children {
			if err := w.addLines(child, row.Fields); err != nil {
				return err
			}
		}
		if err := w.setTotals(k, first); err != nil {
			return err
		}
	}
	return nil
}

func (w *Writer) setCells(row *Row) error {
	row.Cells = make([]string, 0, len(row.Kind.Columns)+1)
	if row.Kind.Starts != "" {
		row.Cells = append(row.Cells, row.Kind.Starts)
	}
	for _, c := range row.Kind.Columns {
		text := ""
		if v := row.Fields.Get(c.Name); c.Name != "" && !value.IsMissing(v) {
			text = value.String(v)
		}
		cell, err := w.cell(row.Kind, c, text)
		if err != nil {
			return err
		}
		row.Cells = append(row.Cells, cell)
	}
	return nil
}

// setTotals completes the rows from an index with the totals over the content of a line.
func (w *Writer) setTotals(scope *Kind, first int) error {
	if scope.slots == 0 {
		return nil
	}
	for _, row := range w.rows[first:] {
		cells := row.Cells[len(row.Cells)-len(row.Kind.Columns):]
		for i, c := range row.Kind.Columns {
			if c.total == nil || c.total.depth != scope.Depth {
				continue
			}
			total, err := w.tally.total(c)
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

// cell returns the text of a value in its column, and adds it to the totals.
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
	length := len(before) + utf8.RuneCountInString(content) + len(after)
	switch {
	case isPrintableASCII(content):
	case strings.ContainsFunc(content, func(r rune) bool { return unicode.IsControl(r) || unicode.In(r, unicode.Zl, unicode.Zp) }):
		return "", cite(hasBreak)
	case w.OnlyASCII:
		return "", cite(needsCharset)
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
	if c.Decimals != nil {
		var isExact bool
		if digits, isExact = c.impliedDigits(plain); !isExact {
			return "", "", "", cite(tooPrecise, "limit", c.places)
		}
	}
	before = signOf(isNegative)
	if c.IsSummed() {
		err = w.tally.add(c, before+plain)
	}
	if c.Sign == "trailing" {
		before, after = "", cmp.Or(before, "+")
	}
	return before, digits, after, err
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
