package ordered

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library/fault"
)

// Decode reads one JSON value: *Object, []any, string, json.Number (its literal
// text), bool or nil. A repeated key keeps its first place and its last value. It
// refuses wrong syntax ("json.syntax" with the offset), nesting deeper than MaxDepth
// ("json.depth") and more than MaxValues values ("library.limit").
func Decode(data []byte) (any, error) {
	if err := CheckDepth(data, MaxDepth); err != nil {
		return nil, err
	}
	if !gjson.ValidBytes(data) {
		return nil, syntaxOf(data)
	}
	if Count(data) > MaxValues {
		return nil, fault.New(fault.Limit, "JSON has more than %d values", MaxValues).With(Of("limit", MaxValues))
	}
	d := decoder{data: data}
	return d.value(), nil
}

// valid is json.Valid, three times as fast, and like it refuses more than 10,000 levels.
func valid(data []byte) bool { return CheckDepth(data, 10_000) == nil && gjson.ValidBytes(data) }

func syntaxOf(data []byte) error {
	var raw json.RawMessage
	err := json.Unmarshal(data, &raw)
	if se, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fault.New("json.syntax", "invalid JSON at byte %d: %s", se.Offset, se.Error()).
			With(Of("offset", se.Offset))
	}
	return syntax(data, "invalid JSON")
}

func syntax(data []byte, msg string) error {
	return fault.New("json.syntax", "%s: %s", msg, fault.Quote(string(data[:min(len(data), 100)])))
}

// DecodeMaps reads one JSON value with its objects as Go maps, numbers as json.Number;
// for those who need no order. It has no limits of its own: the text is known to be
// small enough. Wrong syntax has code "json.syntax".
func DecodeMaps(data []byte) (any, error) {
	if !valid(data) {
		return nil, syntaxOf(data)
	}
	d := decoder{data: data, maps: true}
	return d.value(), nil
}

// Members walks the members of a JSON object: each name with the text of its value, a
// part of data. It says false when data is no JSON object.
func Members(data []byte, yield func(name string, value json.RawMessage)) bool {
	d := decoder{data: data}
	if !valid(data) {
		return false
	}
	if d.space(); d.data[d.at] != '{' {
		return false
	}
	for d.more('}') {
		d.space()
		name := d.text()
		d.space()
		d.at++ // the colon
		d.space()
		from := d.at
		d.at = valueEnd(data, from)
		yield(name, bytes.TrimRight(data[from:d.at], " \t\r\n"))
	}
	return true
}

// Elements calls yield with the text of each element of a JSON array. It returns false, without
// calling yield, if data is not one.
func Elements(data []byte, yield func(element json.RawMessage)) bool {
	d := decoder{data: data}
	if !valid(data) {
		return false
	}
	if d.space(); d.data[d.at] != '[' {
		return false
	}
	for d.more(']') {
		from := d.at
		d.at = valueEnd(data, from)
		yield(bytes.TrimRight(data[from:d.at], " \t\r\n"))
	}
	return true
}

// Text reads a value that is a JSON string, such as one that [Members] gave. It says false
// when it is something else.
func Text(value json.RawMessage) (string, bool) {
	if len(value) == 0 || value[0] != '"' {
		return "", false
	}
	d := decoder{data: value}
	return d.text(), true
}

// decoder reads JSON that is known to be valid.
type decoder struct {
	data []byte
	at   int
	maps bool // objects become Go maps
}

func (d *decoder) value() any {
	switch d.space(); d.data[d.at] {
	case '{':
		if d.maps {
			return d.asMap()
		}
		return d.object()
	case '[':
		return d.array()
	case '"':
		return d.text()
	case 't':
		d.at += len("true")
		return true
	case 'f':
		d.at += len("false")
		return false
	case 'n':
		d.at += len("null")
		return nil
	default:
		return d.number()
	}
}

func (d *decoder) object() *Object {
	o := &Object{}
	for d.more('}') {
		d.space()
		key := d.text()
		d.space()
		d.at++ // the colon
		o.Set(key, d.value())
	}
	return o
}

func (d *decoder) asMap() map[string]any {
	m := map[string]any{}
	for d.more('}') {
		d.space()
		key := d.text()
		d.space()
		d.at++ // the colon
		m[key] = d.value()
	}
	return m
}

func (d *decoder) array() []any {
	list := []any{}
	for d.more(']') {
		list = append(list, d.value())
	}
	return list
}

// more steps over the bracket or comma before the next element; at the end it steps
// over the closing bracket and says false.
func (d *decoder) more(end byte) bool {
	if d.space(); d.data[d.at] == end {
		d.at++
		return false
	}
	d.at++ // the opening bracket or a comma
	if d.space(); d.data[d.at] == end {
		d.at++
		return false
	}
	return true
}

func (d *decoder) text() string {
	end := stringEnd(d.data, d.at+1)
	raw := d.data[d.at+1 : end]
	whole := d.data[d.at : end+1]
	d.at = end + 1
	if bytes.IndexByte(raw, '\\') < 0 && utf8.Valid(raw) {
		return string(raw)
	}
	var s string
	if err := json.Unmarshal(whole, &s); err != nil {
		return string(raw) // cannot happen: the text is valid JSON
	}
	return s
}

func (d *decoder) number() json.Number {
	from := d.at
	for d.at < len(d.data) && strings.IndexByte("+-0123456789.eE", d.data[d.at]) >= 0 {
		d.at++
	}
	return json.Number(d.data[from:d.at])
}

func (d *decoder) space() {
	for d.at < len(d.data) {
		switch d.data[d.at] {
		case ' ', '\t', '\r', '\n':
			d.at++
		default:
			return
		}
	}
}
