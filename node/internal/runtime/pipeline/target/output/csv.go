package output

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/number"
)

var (
	runsAsFormula = reject.Reason{
		Code: "formula",
		Text: "{field}: {value} would run as a formula in a spreadsheet; set the file's for to program or spreadsheet",
	}
	noColumn = reject.Reason{
		Code: "output_column_missing",
		Text: "the field {field} is not in the first records, so the file has no column for it; map the target's fields",
	}
)

var (
	callOrReference = sync.OnceValue(func() *regexp.Regexp {
		const callOrLink = `[a-zA-Z]\d*\(|\||![$a-zA-Z]`
		const cellReference = `[-+*/^&(=<>] {0,3}\$?[a-zA-Z]{1,3}\$?\d{1,7} {0,3}($|[-+*/^&):=<>%])`
		return regexp.MustCompile(callOrLink + "|" + cellReference)
	})
	negativeNumber = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^-[.,]?\d{1,40}([.,' \x{a0}\x{202f}]\d{1,40}){0,12}([eE][-+]?\d{1,4})?%?$`)
	})
	labelPunctuation = strings.NewReplacer("-", "", "_", "", " ", "")
)

// isPlainNegative recognizes most negative numbers, such as -12.50.
func isPlainNegative(text string) bool {
	const maxLength = 40
	digits, isNegative := strings.CutPrefix(text, "-")
	whole, fraction, hasPoint := strings.Cut(digits, ".")
	return isNegative && len(digits) <= maxLength && isDigits(whole) && (!hasPoint || isDigits(fraction))
}

func isDigits(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool { return r < '0' || r > '9' })
}

// isExecuted recognizes a formula that refers to a cell, or calls a function or program. Negative numbers and phone
// numbers do not match.
func isExecuted(text string) bool {
	trimmed := value.Trim(text)
	if trimmed == "" {
		return false
	}
	switch trimmed[0] {
	case '=':
		return true
	case '+', '-', '@':
		mayMatch := strings.ContainsFunc(text, func(r rune) bool { return r >= 'A' || r == '!' })
		return mayMatch && callOrReference().MatchString(text)
	}
	return false
}

// isFormula recognizes everything that a spreadsheet evaluates. Some East Asian versions also accept the full-width signs.
func isFormula(text string) bool {
	trimmed := value.Trim(text)
	switch first, _ := utf8.DecodeRuneInString(trimmed); first {
	case '=', '+', '@', '＝', '＋', '－', '＠':
		return true
	case '-':
		return trimmed != "-" && !isPlainNegative(trimmed) && !negativeNumber().MatchString(trimmed)
	}
	return false
}

// checkNoFormula rejects a row that needs an apostrophe in a spreadsheet and none in a program, while the reader is unknown.
func checkNoFormula(row *value.Object, hasOwnHeader bool) error {
	names := row.Keys()
	for i, v := range row.Values() {
		text := value.AsString(v)
		if !isExecuted(text) {
			if text = names[i]; !hasOwnHeader || !isExecuted(text) {
				continue
			}
		}
		var name any = names[i]
		if hasOwnHeader {
			name = reject.Content(names[i])
		}
		return runsAsFormula.New("field", name, "value", reject.Excerpt(text))
	}
	return nil
}

// csvCell prepares a value for its cell.
func csvCell(v any, escapes bool) any {
	const alwaysHeld = 15 // the digits that a float always holds
	switch typed := v.(type) {
	case nil:
		return value.Null
	case string:
		if escapes && isFormula(typed) {
			return "'" + typed
		}
	case value.Number:
		if len(typed) > alwaysHeld && strings.ContainsAny(string(typed), ".eE") && typed.IsLong() {
			return string(typed)
		}
	case *value.Object, []any, value.Date:
		return value.JSON(v)
	}
	return v
}

// byteOrderMark returns the mark without which a spreadsheet reads Unicode in the code page of its system. The encoder
// adds it for utf-16.
func byteOrderMark(o *Options) string {
	switch labelPunctuation.Replace(strings.ToLower(o.Charset)) {
	case "utf8bom", "utf8sig":
		return "\ufeff"
	case "", "utf8", "utf8mb4", "utf16le", "utf16be":
		if o.For == Spreadsheet {
			return "\ufeff"
		}
	}
	return ""
}

// csvTable writes the lines of one file.
type csvTable struct {
	options *Options
	format  library.CSVFormat
	escapes bool
	header  []string
	fields  []string // of the current line

	shape  *value.Shape // of the previous row
	places []int        // the index of each column in it, or -1
}

func csvForm(o *Options) (form, error) {
	t := &csvTable{options: o, format: library.CSVFormat{CRLF: o.lineEnd() == "crlf"}, escapes: o.For == Spreadsheet}
	for i, r := range o.Delimiter {
		if i > 0 {
			return form{}, pipeline.LibraryError(fault.New(fault.Arguments, `argument "delimiter" must be a single character`))
		}
		t.format.Delimiter = r
	}
	_, err := library.FormatCSV(nil, t.format)
	return form{mediaType: "text/csv", head: byteOrderMark(o), prepare: t.prepare, row: t.appendRow}, pipeline.LibraryError(err)
}

// prepare writes the header before the first rows, and rejects later ones that have further fields.
func (t *csvTable) prepare(out []byte, rows []any, isFirst bool) ([]byte, error) {
	var names []string
	if t.options.Columns == nil {
		names = FieldsOf(rows)
	}
	if !isFirst {
		if i := slices.IndexFunc(names, func(name string) bool { return !slices.Contains(t.header, name) }); i >= 0 {
			return out, noColumn.New("field", reject.Content(names[i]))
		}
		return out, nil
	}
	for _, column := range t.options.Columns {
		names = append(names, column.Name)
	}
	t.header, t.fields = names, make([]string, len(names))
	if !t.options.hasHeader() || len(names) == 0 {
		return out, nil
	}
	for i, name := range names {
		t.fields[i] = value.AsString(csvCell(name, t.escapes))
	}
	return t.format.AppendRow(out, t.fields), nil
}

// FieldsOf returns the keys of some rows, in the order of their first occurrence.
func FieldsOf(rows []any) []string {
	var names, previous []string
	seen := map[string]bool{}
	for _, row := range rows {
		keys := value.AsObject(row).Keys()
		if slices.Equal(keys, previous) {
			continue
		}
		previous = keys
		for _, name := range keys {
			if !seen[name] {
				seen[name], names = true, append(names, name)
			}
		}
	}
	return names
}

func (t *csvTable) appendRow(out []byte, row any, _ bool) ([]byte, error) {
	object := value.AsObject(row)
	if shape := object.Shape(); shape != t.shape {
		t.shape, t.places = shape, t.places[:0]
		for _, name := range t.header {
			t.places = append(t.places, shape.Index(name))
		}
	}
	clear(t.fields)
	values := object.Values()
	for i, place := range t.places {
		if place < 0 {
			continue
		}
		switch cell := csvCell(values[place], t.escapes).(type) {
		case string:
			t.fields[i] = cell
		case bool:
			t.fields[i] = strconv.FormatBool(cell)
		case value.Number:
			if !cell.IsFinite() {
				_, err := pipeline.LibraryValue("csv.format", strconv.Itoa(i), cell)
				return out, err
			}
			t.fields[i] = number.Plain(string(cell))
		}
	}
	return t.format.AppendRow(out, t.fields), nil
}
