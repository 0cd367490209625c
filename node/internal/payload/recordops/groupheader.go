package recordops

import (
	"encoding/json"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/runtime/pipeline/convert"
)

// headerField is the SDK's HeaderField: a field that is read once per group, so its members must agree in it.
type headerField struct {
	Name    string   `json:"name"`
	Path    []string `json:"path"`
	Segment string   `json:"segment"` // instead of Path, a segment or field of an HL7 message, as PID or PID.5
	Type    string   `json:"type"`
	// Converter is the spec of a [convert.Function] that gives the plain notation of Type.
	Converter json.RawMessage `json:"converter"`

	convert, equal convert.Function
	value          gjson.Result // of the current group; it does not exist until a member has one
}

// headerValue is a value that the first member of a group lacks.
type headerValue struct {
	Path  []string        `json:"path"`
	Value json.RawMessage `json:"value"`
}

// headerConflict is the first member that disagrees with an earlier one.
type headerConflict struct {
	Field  int       `json:"field"`
	Line   int64     `json:"line"`
	Values [2]string `json:"values"`
}

// header compares the members of one group after the other.
type header struct {
	fields  []headerField
	started bool // the current group has had a member
	settled bool // the current group is rejected
}

func newHeader(fields []headerField) (h header, err error) {
	for i := range fields {
		f := &fields[i]
		if f.Type == "" {
			continue
		}
		if f.convert, err = convert.New(string(f.Converter)); err != nil {
			return h, err
		}
		if f.equal, err = comparison("equal", f.Type); err != nil {
			return h, err
		}
	}
	return header{fields: fields}, nil
}

// comparison returns a relation between two values in the plain notation of a type.
func comparison(is, valueType string) (convert.Function, error) {
	spec, err := json.Marshal(map[string]any{"name": "comparison", "options": map[string]string{"is": is, "type": valueType}})
	if err != nil {
		return nil, err
	}
	return convert.New(string(spec))
}

func holds(relation convert.Function, a, b convert.Value) bool {
	result, err := relation(convert.Arguments{a, b})
	return err == nil && result.Text == "true"
}

// add compares a member with the earlier ones of its group, and notes the outcome in its part. An empty value
// disagrees with none.
func (h *header) add(member *[storedFields]string, part *groupPart) {
	isFirst := !h.started
	h.started = true
	if h.settled = h.settled || member[storedProblem] != "null"; h.settled {
		return
	}
	record := member[storedRecord]
	if record == "null" {
		record = member[storedSource]
	}
	for i := range h.fields {
		f := &h.fields[i]
		value, path := f.read(record)
		switch {
		case isEmptyValue(value):
		case !f.value.Exists() && isFirst:
			f.value = value
		case !f.value.Exists() && f.Segment == "":
			f.value = value
			part.Fill = append(part.Fill, headerValue{Path: path, Value: json.RawMessage(value.Raw)})
		case !f.agrees(value):
			part.Conflict = &headerConflict{Field: i, Line: gjson.Parse(member[storedLine]).Int(), Values: [2]string{textOf(f.value), textOf(value)}}
			h.settled = true
			return
		}
	}
}

// endGroup prepares for the next group.
func (h *header) endGroup() {
	h.started, h.settled = false, false
	for i := range h.fields {
		h.fields[i].value = gjson.Result{}
	}
}

// read returns the field's value and its path, which ends early at a list or a single value.
func (f *headerField) read(record string) (gjson.Result, []string) {
	if f.Segment != "" {
		return gjson.Get(record, "segments.#."+f.Segment), nil
	}
	value := gjson.Parse(record)
	for i, name := range f.Path {
		switch {
		case value.IsObject():
			value = memberOf(value, name)
		case strings.HasPrefix(name, "@"): // an XML element without attributes is its text
			return gjson.Result{}, nil
		default:
			return value, f.Path[:i]
		}
	}
	return value, f.Path
}

func memberOf(object gjson.Result, name string) gjson.Result {
	for key, value := range object.ForEach {
		if key.Str == name {
			return value
		}
	}
	return gjson.Result{}
}

// agrees reports whether a value equals that of the group, as trimmed text or as the field's type.
func (f *headerField) agrees(value gjson.Result) bool {
	if value.Raw == f.value.Raw || textOf(value) == textOf(f.value) {
		return true
	}
	if f.convert == nil {
		return false
	}
	a, errA := f.convert(argumentOf(f.value))
	b, errB := f.convert(argumentOf(value))
	return errA == nil && errB == nil && holds(f.equal, a, b)
}

func argumentOf(value gjson.Result) convert.Arguments {
	if value.Type == gjson.Number {
		return convert.Arguments{{Kind: convert.Literal, Text: value.Raw}}
	}
	return convert.Arguments{{Kind: convert.Text, Text: textOf(value)}}
}

// textOf returns the trimmed text of a single value, and the canonical JSON of any other.
func textOf(value gjson.Result) string { return strings.TrimSpace(exactTextOf(value)) }

func exactTextOf(value gjson.Result) string {
	switch value.Type {
	case gjson.Null:
		return ""
	case gjson.String:
		return value.Str
	case gjson.JSON:
		if text := memberOf(value, "#text"); text.Exists() && hasOnlyAttributes(value) {
			return exactTextOf(text)
		}
		return string(new(canonicalizer).appendValue(nil, value.Raw))
	default:
		return value.Raw
	}
}

// hasOnlyAttributes reports whether an object is an XML element without child elements.
func hasOnlyAttributes(object gjson.Result) bool {
	for name := range object.ForEach {
		if !strings.HasPrefix(name.Str, "@") && !strings.HasPrefix(name.Str, "#") {
			return false
		}
	}
	return true
}

func isEmptyValue(value gjson.Result) bool {
	text := textOf(value)
	return text == "" || value.Type == gjson.JSON && (text == "[]" || text == "{}")
}
