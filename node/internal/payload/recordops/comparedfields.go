package recordops

import (
	"encoding/binary"
	"encoding/json"
	"iter"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/runtime/pipeline/convert"
)

// comparedField is the SDK's ComparedField. Stored digests depend on every byte that it appends.
type comparedField struct {
	Path    []any  `json:"path"`    // names, and 0 for every element of a list
	Segment string `json:"segment"` // instead of Path, a segment or field of an HL7 message, as PID or PID.5
	Ordered bool   `json:"ordered"` // the positions of those segments count
	Exact   bool   `json:"exact"`
	// Converter is the spec of a [convert.Function] that gives the plain notation of its type.
	Converter json.RawMessage `json:"converter"`
	// IfEmpty are the fields of the record that decide whether an empty value is absent, null or empty text.
	IfEmpty []comparedField `json:"ifEmpty"`

	member    string // the first name in Path, if it starts with one
	convert   convert.Function
	mark      byte              // the decimal mark, if it is a number
	converted map[string]string // by the JSON of a value; dates repeat, and are slow to parse
}

// comparedFields selects and normalizes the values of a row.
type comparedFields struct {
	fields []comparedField
	// listed means that each field has a column, and that the record follows in the last one if any has IfEmpty.
	// Otherwise the record is the first column, and has them all.
	listed    bool
	hasRecord bool

	canonical canonicalizer
	members   []jsonMember // of the current record
}

type jsonMember struct{ name, raw string }

// comparedFieldsOf parses the argument `fields` of records.digest: a JSON array of the key's names, the listed ones, and
// optionally the compared fields. Without those it returns nil.
func comparedFieldsOf(spec string) (*comparedFields, error) {
	parts := gjson.Parse(spec).Array()
	if len(parts) < 3 {
		return nil, nil
	}
	c := &comparedFields{listed: len(parts[1].Array()) > 0}
	if err := json.Unmarshal([]byte(parts[2].Raw), &c.fields); err != nil {
		return nil, err
	}
	for i := range c.fields {
		f := &c.fields[i]
		c.hasRecord = c.hasRecord || len(f.IfEmpty) > 0
		for j := range f.IfEmpty {
			f.IfEmpty[j].noteMember()
		}
		f.noteMember()
		if f.Converter == nil {
			continue
		}
		var err error
		if f.convert, err = convert.New(string(f.Converter)); err != nil {
			return nil, err
		}
		switch {
		case gjson.GetBytes(f.Converter, "name").Str != "toDecimal":
			f.converted = map[string]string{}
		case gjson.GetBytes(f.Converter, "options.decimal").Str == "comma":
			f.mark = ','
		default:
			f.mark = '.'
		}
	}
	return c, nil
}

func (f *comparedField) noteMember() {
	if len(f.Path) > 0 {
		f.member, _ = f.Path[0].(string)
	}
}

// unescaped returns the text of a JSON string that has no escapes.
func unescaped(raw string) (text string, ok bool) {
	if len(raw) < 2 || raw[0] != '"' || strings.IndexByte(raw, '\\') >= 0 {
		return "", false
	}
	return raw[1 : len(raw)-1], true
}

// readMembers avoids gjson, which would take longer than the digest.
func (c *comparedFields) readMembers(record string) {
	c.members = c.members[:0]
	if !strings.HasPrefix(record, "{") {
		return
	}
	for i := skipSeparators(record, 1); !isClosed(record, i); {
		quoted, start := nameAt(record, i)
		name, ok := unescaped(quoted)
		if !ok {
			name = gjson.Parse(quoted).Str
		}
		end := valueEnd(record, start)
		c.members = append(c.members, jsonMember{name, record[start:end]})
		i = skipSeparators(record, end)
	}
}

// appendColumns appends the fields, and returns the columns that they do not cover.
func (c *comparedFields) appendColumns(out []byte, columns []gjson.Result) (_ []byte, rest []gjson.Result) {
	var record gjson.Result
	switch last := len(columns) - 1; {
	case last < 0:
		return out, nil
	case !c.listed:
		record, columns = columns[0], columns[1:]
	case c.hasRecord:
		record, columns = columns[last], columns[:last]
	}
	c.readMembers(record.Raw)
	for i := range c.fields {
		f := &c.fields[i]
		var hasEmpty bool
		if c.listed && len(columns) > 0 {
			out, hasEmpty = c.appendAt(out, f, columns[0], f.Path)
			columns = columns[1:]
		} else {
			out, hasEmpty = c.appendField(out, f, record)
		}
		if hasEmpty {
			out = c.appendStates(out, f.IfEmpty, record)
		}
	}
	return out, columns
}

func (c *comparedFields) appendStates(out []byte, fields []comparedField, record gjson.Result) []byte {
	for i := range fields {
		f := &fields[i]
		if f.Segment == "" {
			out, _ = c.appendField(out, f, record)
			continue
		}
		// The other components of an HL7 field are not compared.
		for _, value := range segmentsOf(record, f.Segment) {
			out = append(out, 's')
			out = append(out, strings.Repeat("n", strings.Count(value.Raw, hl7Null))...)
		}
		out = append(out, ')')
	}
	return out
}

// hl7Null is the JSON of the text "".
const hl7Null = `"\"\""`

// segmentsOf yields the position of each segment with a name, and the segment or its field.
func segmentsOf(message gjson.Result, segment string) iter.Seq2[int, gjson.Result] {
	name, field, hasField := strings.Cut(segment, ".")
	return func(yield func(int, gjson.Result) bool) {
		for position, entry := range memberOf(message, "segments").ForEach {
			value := memberOf(entry, name)
			if !value.Exists() {
				continue
			}
			if hasField {
				value = memberOf(value, field)
			}
			if !yield(int(position.Num), value) {
				return
			}
		}
	}
}

func (c *comparedFields) appendSegments(out []byte, f *comparedField, message gjson.Result) []byte {
	for position, value := range segmentsOf(message, f.Segment) {
		if f.Ordered {
			out = binary.AppendUvarint(append(out, 'p'), uint64(position)) //nolint:gosec // it is not negative
		}
		out, _ = c.appendValue(out, f, value)
	}
	return append(out, ')')
}

// appendField appends the values of a field in the current record, and reports whether any is empty.
func (c *comparedFields) appendField(out []byte, f *comparedField, record gjson.Result) (_ []byte, hasEmpty bool) {
	if f.Segment != "" {
		return c.appendSegments(out, f, record), false
	}
	if f.member == "" || len(c.members) == 0 {
		return c.appendAt(out, f, record, f.Path)
	}
	for _, m := range c.members {
		if m.name != f.member {
			continue
		}
		if text, ok := unescaped(m.raw); ok && len(f.Path) == 1 && !f.Exact {
			return f.appendScalar(out, text, m.raw)
		}
		return c.appendAt(out, f, gjson.Parse(m.raw), f.Path[1:])
	}
	return c.appendValue(out, f, gjson.Result{})
}

// appendAt appends the values at a path. Where the value has another shape than the path, it counts as a whole.
func (c *comparedFields) appendAt(out []byte, f *comparedField, value gjson.Result, path []any) (_ []byte, hasEmpty bool) {
	if len(path) == 0 {
		return c.appendValue(out, f, value)
	}
	name, isName := path[0].(string)
	switch {
	case isName && value.IsObject():
		member := memberOf(value, name)
		if !member.Exists() && isNil(value) {
			return append(out, 'N'), true
		}
		return c.appendAt(append(out, '.'), f, member, path[1:])
	case !isName && value.IsArray():
		for _, element := range value.ForEach {
			var isEmpty bool
			out, isEmpty = c.appendAt(append(out, ','), f, element, path[1:])
			hasEmpty = hasEmpty || isEmpty
		}
		return append(out, ')'), hasEmpty || isEmptyValue(value)
	case !isName && value.IsObject(): // in XML, a single element is not an array
		out, hasEmpty = c.appendAt(append(out, ','), f, value, path[1:])
		return append(out, ')'), hasEmpty
	}
	return c.appendValue(out, f, value)
}

// isNil reports whether an XML element has the attribute nil, under any prefix.
func isNil(element gjson.Result) bool {
	for name := range element.ForEach {
		if strings.HasPrefix(name.Str, "@") && strings.HasSuffix(name.Str, "nil") {
			return true
		}
	}
	return false
}

func (c *comparedFields) appendValue(out []byte, f *comparedField, value gjson.Result) (_ []byte, isEmpty bool) {
	switch {
	case !value.Exists():
		return append(out, 'a'), true
	case value.Type == gjson.Null:
		return append(out, 'n'), true
	case value.Type == gjson.JSON, f.Exact:
		return append(c.canonical.appendValue(append(out, 'j'), value.Raw), 0), len(f.IfEmpty) > 0 && isEmptyValue(value)
	}
	return f.appendScalar(out, scalarText(value), value.Raw)
}

// appendScalar appends a single value, which has this text and this JSON.
func (f *comparedField) appendScalar(out []byte, text, raw string) (_ []byte, isEmpty bool) {
	text = strings.TrimSpace(text)
	if f.convert == nil || text == "" {
		return appendText(append(out, 't'), text), text == ""
	}
	if f.mark != 0 && isPlainNumber(text, f.mark) {
		return appendNumber(out, text, f.mark), false
	}
	plain, known := f.converted[raw]
	if !known {
		converted, err := f.convert(argumentOf(gjson.Parse(raw)))
		if err != nil { // a later part rejects it
			return appendText(append(out, 't'), text), false
		}
		plain = converted.Text
	}
	if f.mark != 0 {
		return appendNumber(out, plain, '.'), false
	}
	f.converted[raw] = plain
	return appendText(append(out, 'v'), plain), false
}

// isPlainNumber reports whether text has only digits, without a leading zero, and at most one decimal mark among them.
func isPlainNumber(text string, mark byte) bool {
	whole := len(text)
	for i := range len(text) {
		isMark := text[i] == mark && whole == len(text) && i < len(text)-1
		if isMark {
			whole = i
		} else if text[i] < '0' || text[i] > '9' {
			return false
		}
	}
	return whole == 1 || whole > 1 && text[0] != '0'
}

// appendNumber omits the decimal mark, and the zeros at the end of the fraction.
func appendNumber(out []byte, text string, mark byte) []byte {
	whole, fraction := text, ""
	if i := strings.IndexByte(text, mark); i >= 0 {
		whole, fraction = text[:i], strings.TrimRight(text[i+1:], "0")
	}
	return appendText(appendText(append(out, 'd'), whole), fraction)
}
