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
	l, _ := unpackLayout(m.layout)
	l.standardizeLineEnds(false)
	return m.formatAs(l, receivedLabel(m.headerText(18), ""))
}

// formatAs applies a layout, provided that the result has the same content as the standard form.
// label is the character set of hexadecimal escape sequences.
func (m Message) formatAs(l layout, label string) (string, error) {
	if !slices.ContainsFunc(l.Segments, segmentLayout.mayChangeContent) {
		if text, err := m.format(l, label); err == nil {
			return text, nil
		}
	}
	standard, err := m.format(layout{}, "")
	if err != nil || l.Segments == nil {
		return standard, err
	}
	text, err := m.format(l, label)
	if err == nil && (text == standard || sameContent(text, standard, label)) {
		return text, nil
	}
	return standard, nil
}

func sameContent(text, standard, label string) bool {
	normalize := func(text string) string {
		m, _ := (&parser{charset: label, lenient: true}).parse(text, nil) // an invalid text yields ""
		text, _ = m.format(layout{}, "")
		return text
	}
	text = normalize(text)
	return text == standard || text != "" && text == normalize(standard)
}

// writer formats segments.
type writer struct {
	delimiters
	charset string
	layout  segmentLayout // of the current segment
	at      position
}

func (m Message) format(l layout, label string) (string, error) {
	if len(m.Segments) == 0 || m.Segments[0].Name != "MSH" {
		return "", fault.New(codeValue, "the first segment must be MSH")
	}
	d, err := m.delimiters()
	if err != nil {
		return "", err
	}
	var out []byte
	var layouts []segmentLayout
	if l.Segments != nil {
		layouts = l.match(m.Segments, d)
	}
	w, end := writer{delimiters: d, charset: label}, "\r"
	for i, s := range m.Segments {
		if !isSegmentName(s.Name) || s.Name == "MSH" && i > 0 {
			return "", fault.New(codeValue, "segment %d is named %s; a name has three capital letters or digits, and only the first is MSH", i+1, fault.Quote(s.Name))
		}
		if layouts != nil {
			w.layout = layouts[i]
		}
		if out, err = w.appendSegment(out, s); err != nil {
			return "", err
		}
		switch own := w.layout.End; { // an added segment ends like the previous one
		case own == nil && w.layout.Name != "":
			end = "\r"
		case own != nil && (*own != "" || i == len(m.Segments)-1):
			end = *own
		}
		if out = append(out, end...); len(out) > MaxText {
			return "", fault.New(codeLimit, "the message is larger than %d bytes", MaxText)
		}
	}
	if !utf8.Valid(out) {
		return "", fault.New(codeValue, "the message contains a string that is not valid UTF-8")
	}
	return string(out), nil
}

func (w *writer) appendSegment(out []byte, s Segment) (_ []byte, err error) {
	out = append(out, s.Name...)
	written := 0
	if s.Name == "MSH" {
		out, written = append(out, w.all()...), 2
	}
	for _, number := range slices.Sorted(maps.Keys(s.Fields)) {
		if number < 1 || number > MaxField {
			return nil, fault.New(codeValue, "%s has a field %d; field numbers are 1 to %d", s.Name, number, MaxField)
		}
		if number <= written {
			continue
		}
		for ; written < number; written++ {
			out = append(out, w.field)
		}
		items, repeated := s.Fields[number].(Repeat)
		if !repeated {
			items = Repeat{s.Fields[number]}
		}
		w.at = position{number}
		if out, err = w.appendList(out, items, 1); err != nil {
			return nil, fault.New(codeValue, "%s %v", fieldName(s.Name, number), err)
		}
	}
	for ; written < min(w.layout.Width, MaxField+1); written++ {
		out = append(out, w.field)
	}
	return out, nil
}

// appendList joins items with the separator of a depth, and the lists among them with the deeper ones.
func (w *writer) appendList(out []byte, items []any, depth int) (_ []byte, err error) {
	if depth == len(w.at) {
		return nil, errors.New("is nested deeper than subcomponents")
	}
	for i, item := range items {
		w.at[depth] = i
		if i > 0 {
			out = append(out, w.separator(depth))
		}
		if list, ok := item.([]any); ok {
			out, err = w.appendList(out, list, depth+1)
		} else {
			out, err = w.appendSpelled(out, item)
		}
		if err != nil {
			return nil, err
		}
	}
	w.at[depth] = 0
	return out, nil
}

func (w *writer) appendSpelled(out []byte, value any) ([]byte, error) {
	if w.layout.Spellings != nil {
		if text, ok := w.respell(value, w.layout.Spellings[w.at.key()], w.charset); ok {
			return append(out, text...), nil
		}
	}
	return w.appendText(out, value)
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
