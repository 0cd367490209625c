package hl7

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"unicode/utf8"

	"signalbox.internal/node/library/fault"
)

// Format returns the message as text, with a CR after each segment. It escapes every string, so
// a value cannot add components, fields or segments. MSH-1 and MSH-2 default to |^~\&.
func (m Message) Format() (string, error) {
	if len(m.Segments) == 0 || m.Segments[0].Name != "MSH" {
		return "", fault.New(codeValue, "the first segment must be MSH")
	}
	d, err := m.delimiters()
	if err != nil {
		return "", err
	}
	var out []byte
	for i, s := range m.Segments {
		if !isSegmentName(s.Name) || s.Name == "MSH" && i > 0 {
			return "", fault.New(codeValue, "segment %d is named %s; a name has three capital letters or digits, and only the first is MSH", i+1, fault.Quote(s.Name))
		}
		if out, err = d.appendSegment(out, s); err != nil {
			return "", err
		}
		if len(out) > MaxText {
			return "", fault.New(codeLimit, "the message is larger than %d bytes", MaxText)
		}
	}
	if !utf8.Valid(out) {
		return "", fault.New(codeValue, "the message contains a string that is not valid UTF-8")
	}
	return string(out), nil
}

func (d delimiters) appendSegment(out []byte, s Segment) (_ []byte, err error) {
	out = append(out, s.Name...)
	written := 0
	if s.Name == "MSH" {
		out, written = append(out, d.all()...), 2
	}
	for _, number := range slices.Sorted(maps.Keys(s.Fields)) {
		if number < 1 || number > MaxField {
			return nil, fault.New(codeValue, "%s has a field %d; field numbers are 1 to %d", s.Name, number, MaxField)
		}
		if number <= written {
			continue
		}
		for ; written < number; written++ {
			out = append(out, d.field)
		}
		items, repeated := s.Fields[number].(Repeat)
		if !repeated {
			items = Repeat{s.Fields[number]}
		}
		if out, err = d.appendList(out, items, []byte{d.repeat, d.component, d.subcomponent}); err != nil {
			return nil, fault.New(codeValue, "%s %v", fieldName(s.Name, number), err)
		}
	}
	return append(out, '\r'), nil
}

// appendList joins items with the first separator, and the lists among them with the others.
func (d delimiters) appendList(out []byte, items []any, separators []byte) (_ []byte, err error) {
	if len(separators) == 0 {
		return nil, errors.New("is nested deeper than subcomponents")
	}
	for i, item := range items {
		if i > 0 {
			out = append(out, separators[0])
		}
		if list, ok := item.([]any); ok {
			out, err = d.appendList(out, list, separators[1:])
		} else {
			out, err = d.appendText(out, item)
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (d delimiters) appendText(out []byte, value any) ([]byte, error) {
	escaped, ok := value.(Escaped)
	if !ok {
		text, err := plainText(value)
		return d.appendEscaped(out, text), err
	}
	for _, c := range []byte(escaped) {
		switch {
		case c == d.field || c == d.component || c == d.repeat || c == d.subcomponent:
			return nil, errors.New("has an escaped text that contains a delimiter")
		case isControl(c):
			out = d.appendEscaped(out, string(c))
		default:
			out = append(out, c)
		}
	}
	return out, nil
}

func plainText(value any) (string, error) {
	switch v := value.(type) {
	case nil:
		return "", nil
	case string:
		return v, nil
	case json.Number:
		return string(v), nil
	case int:
		return strconv.Itoa(v), nil
	case Repeat:
		return "", errors.New("has repetitions inside a component or another repetition")
	}
	return "", fmt.Errorf("has a value of type %T; use a string", value)
}
