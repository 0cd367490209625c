package edi

import (
	"errors"
	"slices"
	"strconv"
	"strings"
)

// place is that of a value in its segment. Elements and components count from 1, and repetitions from 0.
type place struct{ element, repetition, component int }

// hasOnlyTexts reports whether a segment of X12 has no composite element. X12 cannot escape a separator, and senders
// leave the usual one, >, in names and descriptions.
func hasOnlyTexts(tag string) bool {
	switch tag {
	case "N1", "N2", "N3", "N4", "NM1", "PER", "PID", "MSG", "MTX", "NTE", "G69", "PO1", "IT1", "SAC", "ITD", "BEG", "BIG":
		return true
	}
	return false
}

// values yields the values of a segment that are not empty. The elements of ISA have no parts, because they declare the
// separators of those.
func (s Syntax) values(segment string, yield func(place, string) bool) {
	if strings.HasPrefix(segment, "ISA") && s.Release == 0 {
		s.Component, s.Repetition = s.Element, 0
	}
	if s.Release == 0 && hasOnlyTexts(segment[:max(strings.IndexByte(segment, s.Element), 0)]) {
		s.Component = s.Element
	}
	at, start, isReleased := place{component: 1}, 0, false
	for i := 0; i <= len(segment); i++ {
		b := s.Element
		if i < len(segment) {
			b = segment[i]
		}
		if b == s.Release && b != 0 && i+1 < len(segment) {
			i, isReleased = i+1, true
			continue
		}
		if b != s.Element && b != s.Component && (b != s.Repetition || b == 0) {
			continue
		}
		text := segment[start:i]
		if isReleased {
			text = s.unescape(text)
		}
		if text != "" && at.element > 0 && !yield(at, text) {
			return
		}
		at, start, isReleased = s.after(at, b), i+1, false
	}
}

func (s Syntax) after(at place, separator byte) place {
	switch separator {
	case s.Element:
		return place{element: at.element + 1, component: 1}
	case s.Component:
		at.component++
		return at
	}
	return place{element: at.element, repetition: at.repetition + 1, component: 1}
}

// unescape retains a release character before a letter, because its sender has meant it as text.
func (s Syntax) unescape(text string) string {
	special := []byte{s.Element, s.Component, s.Repetition, s.Release, s.Terminator, '*'}
	var plain strings.Builder
	for i := 0; i < len(text); i++ {
		if text[i] == s.Release && i+1 < len(text) && slices.Contains(special, text[i+1]) {
			i++
		}
		plain.WriteByte(text[i])
	}
	return plain.String()
}

// value returns one value of a segment, without padding.
func (s Syntax) value(segment string, element, component int) (found string) {
	s.values(segment, func(at place, text string) bool {
		if at == (place{element: element, component: component}) {
			found = strings.TrimSpace(text)
		}
		return at.element <= element
	})
	return found
}

// Tag returns the tag of a segment of a [Message].
func Tag(segment string) string { return segment[:tagLength(segment)] }

var errRepetitions = errors.New("a segment has too many empty repetitions")

// Splitter names the values of segments. The zero value is ready for use.
type Splitter struct {
	known  map[string]*[knownElements][knownComponents]string // the names by tag
	names  []string
	values []any
}

// The places whose names a [Splitter] retains.
const knownTags, knownElements, knownComponents = 500, 32, 8

// Split returns the names of a segment's values, such as QTY-1.2, and those values. Empty ones are omitted. A value is a
// text or, in an element with repetitions, a list of texts. The next call overwrites both slices.
func (p *Splitter) Split(s Syntax, segment string) (names []string, values []any, err error) {
	tag := Tag(segment)
	known := p.namesOf(tag)
	p.names, p.values = p.names[:0], p.values[:0]
	first, element := 0, 0 // the first value of the current element
	var repeated *repetitions
	s.values(segment, func(at place, text string) bool {
		if at.element != element {
			first, element, repeated = len(p.names), at.element, nil
		}
		name := nameOf(known, tag, at)
		if at.repetition == 0 {
			p.names, p.values = append(p.names, name), append(p.values, text)
			return true
		}
		if repeated == nil {
			repeated = &repetitions{Splitter: p, first: first, room: len(segment)}
		}
		err = repeated.add(name, at.repetition, text)
		return err == nil
	})
	return p.names, p.values, err
}

func (p *Splitter) namesOf(tag string) *[knownElements][knownComponents]string {
	known := p.known[tag]
	if known == nil {
		if p.known == nil || len(p.known) == knownTags {
			p.known = map[string]*[knownElements][knownComponents]string{}
		}
		known = new([knownElements][knownComponents]string)
		p.known[strings.Clone(tag)] = known
	}
	return known
}

func nameOf(known *[knownElements][knownComponents]string, tag string, at place) string {
	isRetained := at.element < knownElements && at.component < knownComponents
	if isRetained && known[at.element][at.component] != "" {
		return known[at.element][at.component]
	}
	name := tag + "-" + strconv.Itoa(at.element) + "." + strconv.Itoa(at.component)
	if isRetained {
		known[at.element][at.component] = name
	}
	return name
}

// repetitions turns the values of the current element into lists, in which each repetition has its index.
type repetitions struct {
	*Splitter
	first int // the index of the element's first value
	room  int // bounds the work
}

func (r *repetitions) add(name string, index int, text string) error {
	const maxComponents = 100
	at := slices.Index(r.names[r.first:], name) + r.first
	if at < r.first {
		at, r.names, r.values = len(r.names), append(r.names, name), append(r.values, []any{})
	}
	if len(r.names)-r.first > maxComponents {
		return errRepetitions
	}
	for i := r.first; i < len(r.values); i++ {
		if only, isSingle := r.values[i].(string); isSingle {
			r.values[i] = []any{only}
		}
	}
	list, _ := r.values[at].([]any)
	if r.room -= index - len(list); r.room < 0 {
		return errRepetitions
	}
	r.values[at] = append(append(list, slices.Repeat([]any{""}, index-len(list))...), text)
	return nil
}
