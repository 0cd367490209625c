package changed

import (
	"encoding/binary"
	"iter"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// comparedField is a field whose values are normalized before they are compared. Stored digests depend on every byte
// that it appends.
type comparedField struct {
	// Path is within the record, or within the value of a listed field. It has names, and 0 for every element of a list.
	Path    []any  `json:"path"`
	Segment string `json:"segment"` // instead of Path, a segment or field of an HL7 message, as PID or PID.5
	Ordered bool   `json:"ordered"` // the positions of those segments count
	Exact   bool   `json:"exact"`   // its text is not trimmed
	// Converter is the spec of a [convert.Converter] that gives the plain notation of its type.
	Converter any `json:"converter"`
	// IfEmpty are the fields of the record that decide whether an empty value is absent, null or empty text.
	IfEmpty []comparedField `json:"ifEmpty"`

	convert   convert.Converter
	mark      byte           // the decimal mark, if it is a number
	converted map[any]string // within one batch; dates repeat, and are slow to parse
}

// comparedFields selects and normalizes the values of a row.
type comparedFields struct {
	fields []comparedField
	// listed means that each field has a column, and that the record follows in the last one if any has IfEmpty.
	// Otherwise the record is the first column, and has them all.
	listed    bool
	hasRecord bool
}

// comparedFieldsOf parses a JSON array of the key's names, the listed ones, and optionally the compared fields. Without
// those it returns nil.
func comparedFieldsOf(spec string) (*comparedFields, error) {
	parts := gjson.Parse(spec).Array()
	if len(parts) < 3 {
		return nil, nil
	}
	c := &comparedFields{listed: len(parts[1].Array()) > 0}
	if err := value.Unmarshal([]byte(parts[2].Raw), &c.fields); err != nil {
		return nil, err
	}
	for i := range c.fields {
		f := &c.fields[i]
		c.hasRecord = c.hasRecord || len(f.IfEmpty) > 0
		if f.Converter == nil {
			continue
		}
		var err error
		if f.convert, err = convert.New(value.AsString(value.Get(f.Converter, "name")), "", value.AsObject(value.Get(f.Converter, "options"))); err != nil {
			return nil, err
		}
		switch {
		case value.Get(f.Converter, "name") != "toDecimal":
		case value.Get(f.Converter, "options", "decimal") == "comma":
			f.mark = ','
		default:
			f.mark = '.'
		}
	}
	return c, nil
}

// needsRecord reports whether a row ends with the record, in addition to the listed values. c can be nil.
func (c *comparedFields) needsRecord() bool { return c != nil && c.listed && c.hasRecord }

// forgetConverted releases the values of a batch. c can be nil.
func (c *comparedFields) forgetConverted() {
	for i := 0; c != nil && i < len(c.fields); i++ {
		c.fields[i].converted = nil
	}
}

// appendColumns appends the fields, and returns the columns that they do not cover.
func (c *comparedFields) appendColumns(out []byte, columns []any) (_ []byte, rest []any) {
	var record any
	switch last := len(columns) - 1; {
	case last < 0:
		return out, nil
	case !c.listed:
		record, columns = identify.Plain(columns[0]), columns[1:]
	case c.hasRecord:
		record, columns = identify.Plain(columns[last]), columns[:last]
	}
	for i := range c.fields {
		f := &c.fields[i]
		var hasEmpty bool
		if c.listed && len(columns) > 0 {
			out, hasEmpty = f.appendAt(out, identify.Plain(columns[0]), f.Path)
			columns = columns[1:]
		} else {
			out, hasEmpty = f.appendField(out, record)
		}
		if hasEmpty {
			out = appendStates(out, f.IfEmpty, record)
		}
	}
	return out, columns
}

func appendStates(out []byte, fields []comparedField, record any) []byte {
	for i := range fields {
		f := &fields[i]
		if f.Segment == "" {
			out, _ = f.appendField(out, record)
			continue
		}
		// The other components of an HL7 field are not compared.
		for _, v := range segmentsOf(record, f.Segment) {
			out = append(out, 's')
			out = append(out, strings.Repeat("n", strings.Count(value.JSON(v), hl7Null))...)
		}
		out = append(out, ')')
	}
	return out
}

// hl7Null is the JSON of the text "".
const hl7Null = `"\"\""`

// segmentsOf yields the position of each segment with a name, and the segment or its field.
func segmentsOf(message any, segment string) iter.Seq2[int, any] {
	name, field, hasField := strings.Cut(segment, ".")
	return func(yield func(int, any) bool) {
		for position, entry := range value.AsList(value.Get(message, "segments")) {
			v := value.Get(entry, name)
			if v == nil {
				continue
			}
			if hasField {
				v = value.Get(v, field)
			}
			if !yield(position, v) {
				return
			}
		}
	}
}

func (f *comparedField) appendSegments(out []byte, message any) []byte {
	for position, v := range segmentsOf(message, f.Segment) {
		if f.Ordered {
			out = binary.AppendUvarint(append(out, 'p'), uint64(position)) //nolint:gosec // it is not negative
		}
		out, _ = f.appendValue(out, v)
	}
	return append(out, ')')
}

// appendField appends the values of the field in a record, and reports whether any is empty.
func (f *comparedField) appendField(out []byte, record any) (_ []byte, hasEmpty bool) {
	if f.Segment != "" {
		return f.appendSegments(out, record), false
	}
	members := value.AsObject(record)
	if len(f.Path) == 0 || value.AsString(f.Path[0]) == "" || !slices.ContainsFunc(members.Values(), isPresent) {
		return f.appendAt(out, record, f.Path)
	}
	return f.appendAt(out, members.Get(value.AsString(f.Path[0])), f.Path[1:])
}

func isPresent(v any) bool { return v != nil }

// appendAt appends the values at a path. Where the value has another shape than the path, it counts as a whole.
func (f *comparedField) appendAt(out []byte, v any, path []any) (_ []byte, hasEmpty bool) {
	if len(path) == 0 {
		return f.appendValue(out, v)
	}
	name, isName := path[0].(string)
	object, isObject := v.(*value.Object)
	list, isList := v.([]any)
	switch {
	case isName && isObject:
		member := object.Get(name)
		if member == nil && isNil(object) {
			return append(out, 'N'), true
		}
		return f.appendAt(append(out, '.'), member, path[1:])
	case !isName && isList:
		for _, element := range list {
			var isEmpty bool
			out, isEmpty = f.appendAt(append(out, ','), identify.Plain(element), path[1:])
			hasEmpty = hasEmpty || isEmpty
		}
		return append(out, ')'), hasEmpty
	case !isName && isObject: // in XML, a single element is not a list
		out, hasEmpty = f.appendAt(append(out, ','), v, path[1:])
		return append(out, ')'), hasEmpty
	}
	return f.appendValue(out, v)
}

// isNil reports whether an XML element has the attribute nil, under any prefix.
func isNil(element *value.Object) bool {
	for name, v := range element.All() {
		if v != nil && strings.HasPrefix(name, "@") && strings.HasSuffix(name, "nil") {
			return true
		}
	}
	return false
}

func (f *comparedField) appendValue(out []byte, v any) (_ []byte, isEmpty bool) {
	if v == nil {
		return append(out, 'a'), true
	}
	switch v = identify.Plain(v); {
	case v == value.Null:
		return append(out, 'n'), true
	case isContainer(v), f.Exact:
		return append(identify.AppendForm(append(out, 'j'), v), 0), len(f.IfEmpty) > 0 && isEmptyValue(v)
	}
	return f.appendScalar(out, v)
}

func isEmptyValue(v any) bool {
	text := strings.TrimSpace(identify.ExactText(v))
	return text == "" || isContainer(v) && (text == "[]" || text == "{}")
}

// appendScalar appends a text, a number or a boolean.
func (f *comparedField) appendScalar(out []byte, v any) (_ []byte, isEmpty bool) {
	text := strings.TrimSpace(identify.ScalarText(v))
	if f.convert == nil || text == "" {
		return store.AppendText(append(out, 't'), text), text == ""
	}
	if f.mark != 0 && isPlainNumber(text, f.mark) {
		return appendNumber(out, text, f.mark), false
	}
	plain, known := f.converted[v]
	if !known {
		var argument any = text
		if _, isNumber := v.(value.Number); isNumber {
			argument = v
		}
		converted, err := f.convert(argument)
		if err != nil { // a later part rejects it
			return store.AppendText(append(out, 't'), text), false
		}
		plain = value.String(value.Or(converted, ""))
	}
	if f.mark != 0 {
		return appendNumber(out, plain, '.'), false
	}
	if f.converted == nil {
		f.converted = map[any]string{}
	}
	f.converted[v] = plain
	return store.AppendText(append(out, 'v'), plain), false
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
	return store.AppendText(store.AppendText(append(out, 'd'), whole), fraction)
}
