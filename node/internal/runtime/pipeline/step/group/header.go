package group

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/identify"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var membersDiffer = reject.Reason{
	Code: "group_differs",
	Text: "{field}: the records of the group differ ({first} and {second}); " +
		"correct the input, add the field to by, read it in $rows, or use a total with the op first",
}

// headerField is a field that is read once per group, so its members must agree in it.
type headerField struct {
	*pipeline.HeaderField
	convert convert.Converter // nil without a type

	// value is that of the current group, and text its textOf. They are empty until a member has one.
	value any
	text  string
}

// headerValue is a value that the first member of a group lacks.
type headerValue struct {
	path  []string
	value any
}

// headerConflict is the first member that disagrees with an earlier one.
type headerConflict struct {
	line   int
	reason *reject.Error
}

// header compares the members of one group after the other.
type header struct {
	fields  []headerField
	started bool // the current group has had a member
	settled bool // the current group is rejected
}

func newHeader(fields []pipeline.HeaderField) (h header, err error) {
	h.fields = make([]headerField, len(fields))
	for i := range fields {
		f := &h.fields[i]
		f.HeaderField = &fields[i]
		if f.Type == "" {
			continue
		}
		name, options := value.AsString(f.Converter.Get("name")), value.AsObject(f.Converter.Get("options"))
		if f.convert, err = convert.New(name, f.Name, options); err != nil {
			return h, err
		}
	}
	return h, nil
}

// add compares a member with the earlier ones of its group, and notes the outcome in its part. An empty value
// disagrees with none.
func (h *header) add(m *member, p *part) {
	isFirst := !h.started
	h.started = true
	if h.settled = h.settled || m.problem != nil; h.settled {
		return
	}
	for i := range h.fields {
		f := &h.fields[i]
		v, path := f.read(m.record)
		switch text := textOf(v); {
		case text == "" || text == f.text:
		case f.value == nil && isFirst:
			f.value, f.text = v, text
		case f.value == nil && len(path) > 0:
			f.value, f.text = v, text
			p.fill = append(p.fill, headerValue{path, v})
		case !f.isEqualAsType(v):
			reason := membersDiffer.New("field", f.Name, "first", reject.Excerpt(f.text), "second", reject.Excerpt(text))
			p.conflict = &headerConflict{m.line, reason}
			h.settled = true
			return
		}
	}
}

// endGroup prepares for the next group.
func (h *header) endGroup() {
	h.started, h.settled = false, false
	for i := range h.fields {
		h.fields[i].value, h.fields[i].text = nil, ""
	}
}

// read returns the field's value and its path, which ends early at a list or a single value. Segments have no path.
func (f *headerField) read(record any) (v any, path []string) {
	if f.Segment != "" {
		return inSegments(record, f.Segment), nil
	}
	v = record
	for i, name := range f.Path {
		switch object := value.AsObject(v); {
		case object != nil:
			v = object.Get(name)
		case strings.HasPrefix(name, "@"): // an XML element without attributes is its text
			return nil, nil
		default:
			return v, f.Path[:i]
		}
	}
	return v, f.Path
}

// inSegments lists what the segments of an HL7 message have at a place such as PID.5.
func inSegments(record any, place string) any {
	segments, ok := value.Get(record, "segments").([]any)
	if !ok {
		return nil
	}
	found := []any{}
	for _, v := range segments {
		for name := range strings.SplitSeq(place, ".") {
			v = childOf(v, name)
		}
		if v != nil {
			found = append(found, v)
		}
	}
	return found
}

// childOf returns a field of an object, or the element of a list with that index.
func childOf(parent any, name string) any {
	list, isList := parent.([]any)
	if !isList {
		return value.Get(parent, name)
	}
	if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(list) {
		return list[i]
	}
	return nil
}

// isEqualAsType reports whether a value equals that of the group as the field's type.
func (f *headerField) isEqualAsType(v any) bool {
	if f.convert == nil {
		return false
	}
	a, errA := f.convert(argumentOf(f.value))
	b, errB := f.convert(argumentOf(v))
	return errA == nil && errB == nil && holds(convert.Comparison("equal", f.Type), a, b)
}

// textOf returns the trimmed text of a single value, and the canonical form of any other. That is "" for an XML element
// with xsi:nil, and for a list or an object that contains no value.
func textOf(v any) string {
	switch v := v.(type) {
	case nil, value.NullValue:
		return ""
	case string:
		return strings.TrimSpace(v)
	case value.Number:
		return string(v)
	case []any:
		if !slices.ContainsFunc(v, hasValue) {
			return ""
		}
	case *value.Object:
		if text := v.Get("#text"); text != nil && !slices.ContainsFunc(v.Keys(), isElementName) {
			return textOf(text)
		}
		if convert.IsNil(v) || !slices.ContainsFunc(v.Values(), hasValue) {
			return ""
		}
	}
	return string(identify.AppendForm(nil, v))
}

func hasValue(v any) bool { return textOf(v) != "" }

// isElementName reports whether a key of an XML element is a child element, as opposed to an attribute or its text.
func isElementName(key string) bool {
	return !strings.HasPrefix(key, "@") && !strings.HasPrefix(key, "#")
}

// withValue returns a copy of parent with a value at a path that is not empty. A single value on the way becomes the text
// of an element.
func withValue(parent any, path []string, v any) *value.Object {
	fields := value.AsObject(parent)
	if fields == nil && value.IsTruthy(parent) && hasValue(parent) {
		fields = value.Of("#text", parent)
	}
	if len(path) > 1 {
		v = withValue(fields.Get(path[0]), path[1:], v)
	}
	return fields.With(path[0], v)
}
