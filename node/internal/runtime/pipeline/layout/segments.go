package layout

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/internal/runtime/pipeline/source/parent"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/edi"
	"signalbox.internal/node/library/fault"
)

// Segments returns the format that reads each EDI message as a tree. A loop has the values of its first segment, and the
// other segments by their tags. As in XML, those are lists only if they repeat.
func (l *Layout) Segments(r Reading) records.Format {
	open := func(text io.Reader, o records.Options) (*messages, error) {
		reader, err := edi.NewReader(text, r.Format, o.Charset, cmp.Or(o.MaxRecord, records.MaxRecord))
		return &messages{Layout: l, Reading: r, reader: reader}, err
	}
	verify := func(text io.Reader, o records.Options) error {
		m, err := open(text, o)
		for err == nil {
			_, err = m.next()
		}
		if err == io.EOF { //nolint:errorlint // a wrapped one is a failure
			return nil
		}
		return err
	}
	read := func(text io.Reader, o records.Options) (records.Reader, error) { return open(text, o) }
	return records.Format{Name: r.Format, Read: read, Verify: verify}
}

// loop is a message, or a segment with those that belong to it.
type loop struct {
	kind    *Kind
	current int // the place of the child that began last
	own     int // the number of its own values
	names   []string
	values  []any
}

// add adds a segment or a loop.
func (l *loop) add(tag string, member any) {
	at := slices.Index(l.names[l.own:], tag) + l.own
	if at < l.own {
		l.names, l.values = append(l.names, tag), append(l.values, member)
		return
	}
	if list, isList := l.values[at].([]any); isList {
		l.values[at] = append(list, member)
	} else {
		l.values[at] = []any{l.values[at], member}
	}
}

type messages struct {
	*Layout
	Reading
	reader   *edi.Reader
	splitter edi.Splitter
	shapes   value.Shapes
	open     []loop
	damage   error // of the current message

	envelope string // of the previous message
	parent   *value.Object
}

func (m *messages) next() (edi.Message, error) {
	message, err := m.reader.Next()
	switch {
	case m.IsPartial && errors.Is(err, edi.ErrTruncated):
		return message, io.EOF
	case err == nil && m.MessageType != "" && message.Type != m.MessageType:
		const format = "line %d, segment %d: the message has the type %s instead of %s; " +
			"to accept several types, remove source.message_type, and select them with a filter"
		return message, fmt.Errorf(format, message.Line, message.Segment, fault.Quote(message.Type), m.MessageType)
	}
	return message, err
}

// Next implements [records.Reader].
func (m *messages) Next() (records.Record, error) {
	message, err := m.next()
	if err != nil {
		return records.Record{}, err
	}
	m.damage = nil
	m.enter(m.File, nil, nil)
	for segment := range strings.SplitSeq(message.Text, "\n") {
		m.add(message.Syntax, segment)
	}
	tree := m.closeTo(0)
	if m.Parent.Needs(0) && message.Envelope != m.envelope {
		m.envelope = message.Envelope
		m.parent, err = m.Parent.Of(0, m.envelopeOf(message), nil)
	}
	return records.Record{Line: message.Segment, Raw: message.Text, Identity: message.Text, Value: parent.Attach(tree, m.parent), Err: m.damage}, err
}

func (m *messages) envelopeOf(message edi.Message) *value.Object {
	var headers value.Builder
	for segment := range strings.Lines(message.Envelope) {
		headers.Set(edi.Tag(segment), m.objectOf(m.split(message.Syntax, strings.TrimSuffix(segment, "\n"))))
	}
	return headers.Object()
}

func (m *messages) split(syntax edi.Syntax, segment string) (names []string, values []any) {
	names, values, err := m.splitter.Split(syntax, segment)
	if err != nil {
		m.damage = fmt.Errorf("%s: %w", edi.Tag(segment), err)
	}
	return names, values
}

func (m *messages) objectOf(names []string, values []any) *value.Object {
	object, members := m.shapes.Of(names).Blank()
	for i, v := range values {
		members[object.Shape().Place(i)] = v
	}
	return object
}

// add starts the innermost loop that a segment can start. Otherwise the segment belongs to the open one.
func (m *messages) add(syntax edi.Syntax, segment string) {
	const maxTags = 200
	tag := edi.Tag(segment)
	names, values := m.split(syntax, segment)
	for depth := len(m.open) - 1; depth >= 0; depth-- {
		around := &m.open[depth]
		for _, k := range around.kind.Children[around.current:] {
			if k.Name == tag {
				m.closeTo(depth + 1)
				around.current = k.place
				m.enter(k, names, values)
				return
			}
		}
	}
	if open := &m.open[len(m.open)-1]; len(open.names)-open.own < maxTags {
		open.add(tag, m.objectOf(names, values))
	} else {
		m.damage = fmt.Errorf("a loop has more than %d different segments", maxTags)
	}
}

// enter opens a loop, and reuses the memory of the previous one at its depth.
func (m *messages) enter(k *Kind, names []string, values []any) {
	m.open = slices.Grow(m.open, 1)[:k.Depth+1]
	l := &m.open[k.Depth]
	*l = loop{kind: k, own: len(names), names: append(l.names[:0], names...), values: append(l.values[:0], values...)}
}

// closeTo closes the loops from a depth, and returns the last.
func (m *messages) closeTo(depth int) (closed *value.Object) {
	for len(m.open) > depth {
		l := &m.open[len(m.open)-1]
		closed, m.open = m.objectOf(l.names, l.values), m.open[:len(m.open)-1]
		for _, k := range l.kind.Children {
			if k.Once && value.AsObject(closed.Get(k.Name)) == nil {
				m.damage = fmt.Errorf("the segment %s must occur exactly once; correct the message, or remove once from the layout", k.Name)
			}
		}
		if len(m.open) > 0 {
			m.open[len(m.open)-1].add(l.kind.Name, closed)
		}
	}
	return closed
}
