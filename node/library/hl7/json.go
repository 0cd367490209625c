package hl7

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
)

// MarshalJSON implements [json.Marshaler].
func (m Message) MarshalJSON() (out []byte, err error) {
	out = append(make([]byte, 0, 256*len(m.Segments)), `{"segments":[`...)
	var numbers []int
	for i, s := range m.Segments {
		out = append(ordered.AppendText(append(appendComma(out, i), '{'), s.Name), ":{"...)
		numbers = slices.AppendSeq(numbers[:0], maps.Keys(s.Fields))
		slices.Sort(numbers)
		for j, number := range numbers {
			out = append(strconv.AppendInt(append(appendComma(out, j), '"'), int64(number), 10), `":`...)
			if out, err = appendJSON(out, s.Fields[number]); err != nil {
				return nil, fault.New(codeValue, "%s %v", fieldName(s.Name, number), err)
			}
		}
		out = append(out, "}}"...)
	}
	out = append(out, ']')
	if m.layout != "" {
		out = ordered.AppendText(append(out, `,"layout":`...), m.layout)
	}
	return append(out, '}'), nil
}

func appendComma(out []byte, index int) []byte {
	if index > 0 {
		return append(out, ',')
	}
	return out
}

func appendJSON(out []byte, value any) (_ []byte, err error) {
	switch v := value.(type) {
	case Escaped:
		return append(ordered.AppendText(append(out, `{"escaped":`...), string(v)), '}'), nil
	case Repeat:
		out, err = appendJSON(append(out, `{"repeat":`...), []any(v))
		return append(out, '}'), err
	case []any:
		out = append(out, '[')
		for i, item := range v {
			if out, err = appendJSON(appendComma(out, i), item); err != nil {
				return nil, err
			}
		}
		return append(out, ']'), nil
	}
	text, err := plainText(value)
	return ordered.AppendText(out, text), err
}

// UnmarshalJSON implements [json.Unmarshaler].
func (m *Message) UnmarshalJSON(data []byte) error {
	value, err := ordered.DecodeMaps(data)
	if err != nil {
		return err
	}
	object, _ := value.(map[string]any)
	m.layout, _ = object["layout"].(string)
	if _, ok := unpackLayout(m.layout); !ok && object["layout"] != nil && object["layout"] != "" {
		return fault.New(codeValue, "the member layout is damaged; pass it unchanged, or omit it for the standard form")
	}
	delete(object, "layout")
	key, value := onlyMember(value)
	list, ok := value.([]any)
	if key != "segments" || !ok {
		return fault.New(codeValue, `an HL7 message must be an object such as {"segments": [{"MSH": {"9": ["ADT", "A01"]}}]}`)
	}
	m.Segments = make([]Segment, len(list))
	for i, segment := range list {
		if m.Segments[i], err = segmentOfJSON(segment); err != nil {
			return fault.New(codeValue, "segment %d: %v", i+1, err)
		}
	}
	return nil
}

func onlyMember(value any) (key string, member any) {
	if object, _ := value.(map[string]any); len(object) == 1 {
		for key, member = range object { //nolint:revive // it assigns the results
		}
	}
	return key, member
}

func segmentOfJSON(value any) (Segment, error) {
	name, value := onlyMember(value)
	fields, ok := value.(map[string]any)
	if !ok || !isSegmentName(name) {
		return Segment{}, errors.New(`it must be an object with one segment name, such as {"PID": {"3": "4711"}}`)
	}
	s := Segment{Name: name, Fields: make(Fields, len(fields))}
	for key, field := range fields {
		number, err := strconv.Atoi(key)
		if err != nil || strconv.Itoa(number) != key {
			return Segment{}, fmt.Errorf("the key %s of %s is not a field number", fault.Quote(key), name)
		}
		if s.Fields[number], err = valueOfJSON(field); err != nil {
			return Segment{}, fmt.Errorf("%s %w", fieldName(name, number), err)
		}
	}
	return s, nil
}

// UnmarshalValue converts the JSON form of a value of [Fields].
func UnmarshalValue(data []byte) (any, error) {
	value, err := ordered.DecodeMaps(data)
	if err != nil {
		return nil, err
	}
	if value, err = valueOfJSON(value); err != nil {
		return nil, fault.New(codeValue, "the value %v", err)
	}
	return value, nil
}

func valueOfJSON(value any) (_ any, err error) {
	switch v := value.(type) {
	case nil, string, json.Number:
		return v, nil
	case []any:
		for i := range v {
			if v[i], err = valueOfJSON(v[i]); err != nil {
				return nil, err
			}
		}
		return v, nil
	}
	key, member := onlyMember(value)
	if text, ok := member.(string); ok && key == "escaped" {
		return Escaped(text), nil
	}
	if list, ok := member.([]any); ok && key == "repeat" {
		_, err = valueOfJSON(list)
		return Repeat(list), err
	}
	return nil, errors.New(`must be a string, a number, an array of components, {"repeat": […]} or {"escaped": "…"}`)
}
