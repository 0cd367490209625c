package payload

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"

	"signalbox.internal/node/library/hl7"
)

// readHL7 prefers the character set in MSH-18 to that of the media type.
func readHL7(r *Rules, body []byte, m Media) (any, error) {
	if r.framed {
		return hl7.DecodeFrame(body, m.label())
	}
	message, err := hl7.Decode(body, m.label())
	if err == nil && !bytes.HasSuffix(body, []byte{0x1a}) {
		return message, nil
	}
	// One message can have the framing and the headers of a file, too.
	s, failure := hl7.NewSplitter(bytes.NewReader(body), m.label(), 2*len(body))
	if failure != nil {
		return message, err
	}
	only, failure := s.Next()
	if errors.Is(failure, io.EOF) {
		return message, err
	} else if failure != nil {
		return nil, failure
	}
	switch _, failure = s.Next(); {
	case errors.Is(failure, io.EOF):
		return only.Decode()
	case failure != nil:
		return nil, failure
	case bytes.HasPrefix(body, []byte{0x0b}):
		return nil, errors.New("the body has several MLLP frames; use a file channel with file.batch")
	}
	return message, err
}

// hl7Input converts an HL7 message to JSON, and returns other values unchanged.
func hl7Input(value any) any {
	m, ok := value.(hl7.Message)
	if !ok {
		return value
	}
	input, _ := m.MarshalJSON() // every parsed value has a JSON form
	return json.RawMessage(input)
}

// hl7Memory counts the delimiters that the message declares after "MSH".
func (r *Rules) hl7Memory(body []byte) int64 {
	_, rest, _ := bytes.Cut(body, []byte("MSH"))
	size := linesOf(body)
	size.rows, size.fields = 3*size.rows, count(body, string(rest[:min(len(rest), len(`|^~\&`))])) // a segment has a map
	return r.tableMemory(size)
}
