package records

import (
	"fmt"
	"io"

	"signalbox.internal/node/library/hl7"
)

// ReadHL7 reads each HL7 v2 message as an [hl7.Message].
func ReadHL7(r io.Reader, o Options) (Reader, error) {
	s, err := hl7.NewSplitter(r, o.Charset, o.limit())
	if o.ExactHL7 {
		return hl7Messages{s, hl7.Part.Decode}, err
	}
	return hl7Messages{s, hl7.Part.DecodeStandard}, err
}

// VerifyHL7 checks the trailers of a batch file. A wrong count can mean that a header is missing,
// so that one message has another's segments, and it does not say which.
func VerifyHL7(r io.Reader, o Options) error {
	s, err := hl7.NewSplitter(r, o.Charset, o.limit())
	if err != nil {
		return err
	}
	return s.Verify()
}

type hl7Messages struct {
	splitter *hl7.Splitter
	decode   func(hl7.Part) (hl7.Message, error)
}

// Next implements [Reader].
func (h hl7Messages) Next() (Record, error) {
	part, err := h.splitter.Next()
	if err != nil {
		return Record{}, err
	}
	r := Record{Line: part.Line, Message: part.Number, Raw: string(part.Data), Part: &part}
	if r.Value, err = h.decode(part); err != nil {
		r.Value, r.Err = nil, fmt.Errorf("message %d: %w", part.Number, err)
	}
	return r, nil
}
