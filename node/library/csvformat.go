package library

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/formula"
	"signalbox.internal/node/library/number"
	"signalbox.internal/node/library/ordered"
)

// CSVFormat says how FormatCSV writes. The zero value writes RFC 4180 with a header
// and "\n" at the end of lines.
type CSVFormat struct {
	Delimiter rune     // zero means a comma
	NoHeader  bool     // writes no header
	Columns   []string // the columns and their order; nil means every key, as they first come
	CRLF      bool     // ends lines with "\r\n"
	// EscapeFormulas marks fields that a spreadsheet would evaluate as text; see [formula.Escape].
	EscapeFormulas bool
}

// FormatCSV writes rows: all objects (*Object or map[string]any), or all arrays ([]any
// or []string). Fields are strings, numbers, booleans or null (empty). A key that is
// missing gives an empty field; keys that Columns does not name are left out; rows of
// arrays have Columns only as header. A row of another kind has code "csv.value", with
// its number in Details, a text larger than MaxResult has "csv.limit".
func FormatCSV(list []any, o CSVFormat) ([]byte, error) {
	if err := checkDelimiter(o.Delimiter); err != nil {
		return nil, err
	}
	if err := checkColumns(o.Columns); err != nil {
		return nil, err
	}
	var out []byte
	columns := o.Columns
	if columns == nil {
		columns = keysOf(list)
	}
	if !o.NoHeader && len(columns) > 0 {
		out = o.AppendRow(out, columns)
	}
	for i, row := range list {
		fields, err := fieldsOf(row, columns)
		if err != nil {
			return nil, fault.New("csv.value", "row %d: %s", i+1, err.Error()).With(ordered.Of("row", i+1))
		}
		if out = o.AppendRow(out, fields); len(out) > MaxResult {
			return nil, fault.New("csv.limit", "the text is larger than %d bytes", MaxResult)
		}
	}
	return out, nil
}

// keysOf lists the keys of all rows that are objects.
func keysOf(list []any) []string {
	all := &Object{}
	for _, row := range list {
		switch row := row.(type) {
		case *Object:
			for k := range row.All() {
				all.Set(k, nil)
			}
		case map[string]any:
			for _, k := range sortedKeys(row) {
				all.Set(k, nil)
			}
		}
	}
	var keys []string
	for k := range all.All() {
		keys = append(keys, k)
	}
	return keys
}

// wrongField says what is wrong with a row; FormatCSV adds where.
type wrongField string

func (w wrongField) Error() string { return string(w) }

func fieldsOf(row any, columns []string) ([]string, error) {
	var get func(string) any
	switch row := row.(type) {
	case []string:
		return row, nil
	case []any:
		fields := make([]string, len(row))
		for i, v := range row {
			text, ok := scalarText(v)
			if !ok {
				return nil, wrongField("field " + strconv.Itoa(i+1) + " is not a string, number, boolean or null")
			}
			fields[i] = text
		}
		return fields, nil
	case *Object:
		get = func(k string) any { v, _ := row.Get(k); return v }
	case map[string]any:
		get = func(k string) any { return row[k] }
	default:
		return nil, wrongField("it is neither an object nor an array")
	}
	if len(columns) == 0 {
		return nil, wrongField("there are no columns")
	}
	fields := make([]string, len(columns))
	for i, name := range columns {
		text, ok := scalarText(get(name))
		if !ok {
			return nil, wrongField(fault.Quote(name) + " is not a string, number, boolean or null")
		}
		fields[i] = text
	}
	return fields, nil
}

// scalarText gives a string as it is, null as "", a boolean as JSON, and a number with
// all its digits and without an exponent.
func scalarText(v any) (string, bool) {
	switch v := v.(type) {
	case nil:
		return "", true
	case string:
		return v, true
	case json.Number:
		return number.Plain(v.String()), true
	case bool:
		return strconv.FormatBool(v), true
	case int, int64, float64:
		raw, err := json.Marshal(v)
		return number.Plain(string(raw)), err == nil
	}
	return "", false
}

// AppendRow appends a line with some fields. It does not check the delimiter; [FormatCSV] does.
func (o *CSVFormat) AppendRow(out []byte, fields []string) []byte {
	comma := cmp.Or(o.Delimiter, ',')
	blank := !slices.ContainsFunc(fields, func(f string) bool { return f != "" }) // readers pass over a line of separators
	for i, f := range fields {
		if i > 0 {
			out = utf8.AppendRune(out, comma)
		}
		if o.EscapeFormulas {
			f = formula.Escape(f)
		}
		if blank && i == 0 || needsQuotes(f, comma) {
			out = append(append(append(out, '"'), strings.ReplaceAll(f, `"`, `""`)...), '"')
		} else {
			out = append(out, f...)
		}
	}
	if o.CRLF {
		out = append(out, '\r')
	}
	return append(out, '\n')
}

const byteOrderMark = "\uFEFF"

func needsQuotes(field string, comma rune) bool {
	if comma >= utf8.RuneSelf && strings.ContainsRune(field, comma) {
		return true
	}
	for i := range len(field) {
		b := field[i]
		isSpecial := b <= '"' && (b == '"' || b == '\r' || b == '\n')
		if isSpecial || rune(b) == comma && b < utf8.RuneSelf {
			return true
		}
	}
	return field != "" && (field[0] == '#' || len(strings.TrimSpace(field)) != len(field) || strings.HasPrefix(field, byteOrderMark))
}
