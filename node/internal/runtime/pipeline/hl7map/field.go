package hl7map

import (
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/service"
)

// Nil is the state of a field that asks the receiver to delete its content. It has the form of an element with xsi:nil.
var Nil any = value.Of("@nil", "true")

// separators has the standard separator of each level, and its escape sequence.
var separators = [...]struct{ plain, escaped string }{{"~", `\R\`}, {"^", `\S\`}, {"&", `\T\`}}

// Field reads a whole field, or a part such as PID-5.1. It returns a string, or nil if that is empty. The occurrence in
// OBX[2]-5 counts from the start of the message.
func Field(from any, path string, retainsSpaces bool) (any, error) {
	segments, err := segmentsOf(from, path)
	if err != nil {
		return nil, err
	}
	p, isValid := placeOf(path)
	fields, err := fieldsAt(from, &p)
	if err != nil || len(segments) == 0 {
		return nil, err
	}
	r := reader{header: value.Get(segments[0], "MSH")}
	if p.name == "MSH" {
		r.header = fields
	}
	content := value.Get(fields, p.field)
	_, isRepeated := listOf(content, repetition)
	_, isComposite := listOf(content, component)
	// Package hl7 decodes escape sequences, and describes what is invalid. It returns only the first part of a composite value.
	lacksHeader := r.header == nil && p.name != "MSH"
	needsDecoding := !isRepeated && !isComposite && !isPlain(content)
	if !isValid || lacksHeader || needsDecoding {
		content, err = r.get(p.name, fields, p.withoutOccurrence(path))
		p.parts = parts{}
	}
	if err != nil {
		return nil, err
	}
	if p.parts[component] > 0 {
		p.parts[repetition] = max(p.parts[repetition], 1)
	}
	text, err := r.partText(content, p.parts, repetition)
	return nonBlank(text, retainsSpaces), err
}

func isPlain(v any) bool {
	_, isText := v.(string)
	return isText || value.IsMissing(v)
}

func nonBlank(text any, retainsSpaces bool) any {
	whole := value.AsString(text)
	switch trimmed := value.Trim(whole); {
	case trimmed == "" || whole == string(hl7.Null):
		return nil
	case !retainsSpaces && len(trimmed) < len(whole):
		return trimmed
	}
	return text
}

// reader decodes the values of a message.
type reader struct {
	header any // the fields of MSH
}

// partText returns the repetition, component and subcomponent with these numbers. Without a number, it joins all
// parts. The result is a string, or nil if it is empty.
func (r reader) partText(v any, numbers parts, level int) (any, error) {
	if level == len(separators) {
		return r.decode(v)
	}
	list, isList := listOf(v, level)
	if !isList || numbers[level] > 0 {
		return r.partText(partOf(v, level, max(numbers[level], 1)), numbers, level+1)
	}
	texts := make([]string, len(list))
	for i, part := range list {
		text, err := r.partText(part, numbers, level+1)
		if err != nil {
			return nil, err
		}
		texts[i] = value.AsString(text)
	}
	for len(texts) > 0 && texts[len(texts)-1] == "" {
		texts = texts[:len(texts)-1]
	}
	separator := separators[level]
	if len(texts) > 1 {
		for i, text := range texts {
			texts[i] = strings.ReplaceAll(text, separator.plain, separator.escaped)
		}
	}
	return strings.Join(texts, separator.plain), nil
}

func (r reader) decode(v any) (any, error) {
	if isPlain(v) {
		return value.Or(v, nil), nil
	}
	return r.get("NTE", value.Of("3", v), "NTE-3")
}

// get reads a path from a message that has only the header and one segment.
func (r reader) get(name string, fields any, path string) (text string, err error) {
	segments := []any{}
	if name != "MSH" {
		segments = append(segments, value.Of("MSH", r.header))
	}
	if value.IsTruthy(fields) {
		segments = append(segments, value.Of(name, fields))
	}
	var message hl7.Message
	if err = message.UnmarshalJSON(value.Append(nil, onlySegments.New([]any{segments}))); err == nil {
		text, err = message.Get(path)
	}
	if e, ok := errors.AsType[*fault.Error](err); ok {
		return "", &service.Error{Code: e.Code, Message: e.Message, Details: e.Details, Status: http.StatusInternalServerError}
	}
	return text, err
}

// Copy is like [Field], but retains the repetitions, components, escape sequences and spaces.
func Copy(from any, path string) (any, error) {
	p, isValid := placeOf(path)
	if !isValid {
		return Field(from, path, false)
	}
	fields, err := fieldsAt(from, &p)
	v := p.parts.of(value.Get(fields, p.field))
	if err != nil || v == "" || v == value.Null {
		return nil, err
	}
	return v, nil
}

// Repetitions returns an element for each repetition of a field, such as PID-3 or OBX[2]-5, that is not empty. An
// element is a copy of from, so other fields can be read from it. Its $repetition is the path of its own value, such as
// PID-3[2].
func Repetitions(from any, field string) ([]any, error) {
	p, _ := placeOf(field) // Field reports an invalid path.
	fields, err := fieldsAt(from, &p)
	if err != nil {
		return nil, err
	}
	elements := []any{}
	for n := range countRepetitions(value.Get(fields, p.field)) {
		path := field + "[" + strconv.Itoa(n+1) + "]"
		v, err := Field(from, path, false)
		if err != nil {
			return nil, err
		}
		if v != nil {
			elements = append(elements, value.AsObject(from).With("$repetition", path))
		}
	}
	return elements, nil
}

func countRepetitions(field any) int {
	if list, isList := listOf(field, repetition); isList {
		return len(list)
	}
	return 1
}

// State returns why a field is empty. It is absent (nil) if its segment is, [Nil] if it or an enclosing part is "", and
// otherwise empty text.
func State(from any, path string) (any, error) {
	p, _ := placeOf(path) // Field reports an invalid path.
	segment, count, err := locate(from, p.name, p.occurrence)
	if err != nil || count < max(p.occurrence, 1) {
		return nil, err
	}
	if v, err := Field(from, path, false); v != nil || err != nil {
		return "", err
	}
	field, numbers := value.Get(segment, p.name, p.field), p.parts
	if hasNull(numbers.of(field)) {
		return Nil, nil
	}
	numbers[subcomponent] = 0
	if isNull(numbers.of(field)) || numbers[component] > 0 && isNull(partOf(field, repetition, max(numbers[repetition], 1))) {
		return Nil, nil
	}
	return "", nil
}

func isNull(v any) bool { return value.Get(v, "escaped") == string(hl7.Null) }

// hasNull reports whether a value, or one of its components or subcomponents, is "".
func hasNull(v any) bool { return isNull(v) || slices.ContainsFunc(value.AsList(v), hasNull) }
