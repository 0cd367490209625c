package hl7

import (
	"cmp"
	"maps"
	"slices"

	"signalbox.internal/node/library/fault"
)

// Set replaces the value at a path of [Message.Get]: "PID-5" is the whole field, "PID-3[2]" one
// repetition, and "PID-5.1" one component of the first. The segment must exist. Copies of the
// message are not affected.
func (m *Message) Set(path string, value any) error {
	index, at, err := m.locate(path)
	switch {
	case err != nil:
		return err
	case index < 0:
		return fault.New(codePath, "cannot set %s: the message has no such segment; add it to the segments first", path)
	case m.Segments[index].Name == "MSH" && at[0] <= 2:
		return fault.New(codePath, "cannot set %s: it declares the delimiters", path)
	case slices.Max(at[:]) > MaxField:
		return fault.New(codeLimit, "cannot set %s: the highest number is %d", path, MaxField)
	}
	s := Segment{Name: m.Segments[index].Name, Fields: Fields{}}
	maps.Copy(s.Fields, m.Segments[index].Fields)
	field := s.Fields[at[0]]
	repetition := item[Repeat](field, max(at[1], 1))
	if at[3] > 0 {
		value = withItem[[]any](item[[]any](repetition, at[2]), at[3], value)
	}
	if at[2] > 0 {
		value = withItem[[]any](repetition, at[2], value)
	}
	if _, repeated := field.(Repeat); at[1] > 1 || repeated && cmp.Or(at[1], at[2]) > 0 {
		value = withItem[Repeat](field, max(at[1], 1), value)
	}
	s.Fields[at[0]] = value
	var w writer
	if w.delimiters, err = m.delimiters(); err != nil {
		return err
	}
	if _, err := w.appendSegment(nil, s); err != nil {
		return err
	}
	m.Segments = slices.Clone(m.Segments)
	m.Segments[index] = s
	return nil
}

// withItem returns a copy of a list with another nth item. Any other value counts as a list of one.
func withItem[L ~[]any](old any, n int, value any) L {
	list, ok := old.(L)
	if !ok {
		list = L{old}
	}
	out := make(L, max(n, len(list)))
	copy(out, list)
	out[n-1] = value
	return out
}
