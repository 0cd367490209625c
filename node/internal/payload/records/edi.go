package records

import (
	"fmt"
	"io"
	"strings"

	"signalbox.internal/node/library/edi"
	"signalbox.internal/node/library/ordered"
)

// EDI returns the format for [edi.EDIFACT] or [edi.X12]. Each message is an object with its type, the values of its
// envelope, and its segments.
func EDI(standard string) Format {
	read := func(r io.Reader, o Options) (Reader, error) {
		messages, err := edi.NewReader(r, standard, o.Charset, o.limit())
		return &ediMessages{messages: messages}, err
	}
	verify := func(r io.Reader, o Options) error {
		messages, err := edi.NewReader(r, standard, o.Charset, o.limit())
		for err == nil {
			_, err = messages.Next()
		}
		if err == io.EOF { //nolint:errorlint // a wrapped one is a failure
			return nil
		}
		return err
	}
	return Format{Name: standard, Read: read, Verify: verify}
}

type ediMessages struct {
	messages *edi.Reader
	splitter edi.Splitter
}

// Next implements [Reader].
func (e *ediMessages) Next() (Record, error) {
	m, err := e.messages.Next()
	if err != nil {
		return Record{}, err
	}
	r, envelope, segments := Record{Line: m.Segment, Raw: m.Text}, &ordered.Object{}, []any{}
	for text := range strings.SplitSeq(m.Envelope, "\n") {
		e.addValues(&r, envelope, m.Syntax, text)
	}
	for text := range strings.SplitSeq(m.Text, "\n") {
		segment := ordered.Of("tag", edi.Tag(text))
		e.addValues(&r, segment, m.Syntax, text)
		segments = append(segments, segment)
	}
	if r.Err == nil {
		r.Value = ordered.Of("type", m.Type, "envelope", envelope, "segments", segments)
	}
	return r, nil
}

func (e *ediMessages) addValues(r *Record, to *ordered.Object, syntax edi.Syntax, segment string) {
	names, values, err := e.splitter.Split(syntax, segment)
	if err != nil {
		r.Err = fmt.Errorf("%s: %w", edi.Tag(segment), err)
	}
	for i, name := range names {
		to.Set(name, values[i])
	}
}
