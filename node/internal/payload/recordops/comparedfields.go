package recordops

import (
	"encoding/binary"
	"encoding/json"
	"iter"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/payload/convert"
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

	convert  convert.Function
	isNumber bool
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

type jsonMember struct {
	name  string
	value gjson.Result
}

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
		if f.Converter == nil {
			continue
		}
		var err error
		if f.convert, err = convert.New(string(f.Converter)); err != nil {
			return nil, err
		}
		f.isNumber = gjson.GetBytes(f.Converter, "name").Str == "toDecimal"
	}
	return c, nil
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
	c.members = c.members[:0]
	for name, value := range record.ForEach {
		c.members = append(c.members, jsonMember{name.Str, value})
	}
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

// appendField appends the values of a field in the current record, and reports whether any is empty.
func (c *comparedFields) appendField(out []byte, f *comparedField, record gjson.Result) (_ []byte, hasEmpty bool) {
	if f.Segment != "" {
		for position, value := range segmentsOf(record, f.Segment) {
			if f.Ordered {
				out = binary.AppendUvarint(append(out, 'p'), uint64(position)) //nolint:gosec // it is not negative
			}
			out, _ = c.appendValue(out, f, value)
		}
		return append(out, ')'), false
	}
	if len(f.Path) == 0 || f.Path[0] == eachElement || !record.IsObject() {
		return c.appendAt(out, f, record, f.Path)
	}
	for i := range c.members {
		if m := &c.members[i]; f.Path[0] == m.name {
			return c.appendAt(out, f, m.value, f.Path[1:])
		}
	}
	return c.appendValue(out, f, gjson.Result{})
}

// eachElement is the 0 in a decoded path.
const eachElement = 0.0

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
	text := strings.TrimSpace(scalarText(value))
	if f.convert == nil || text == "" {
		return appendText(append(out, 't'), text), text == ""
	}
	converted, err := f.convert(argumentOf(value))
	if err != nil { // a later part rejects it
		return appendText(append(out, 't'), text), false
	}
	text = converted.Text
	if f.isNumber && strings.Contains(text, ".") {
		text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return appendText(append(out, 'v'), text), false
}
