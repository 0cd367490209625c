package payload

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/service"
)

// readHL7 prefers the character set in MSH-18 to that of the media type.
func readHL7(r *Rules, body []byte, m Media) (any, error) {
	decode, decodePart := hl7.Decode, hl7.Part.Decode
	if r.records.ExactHL7 && r.framed {
		decode = hl7.DecodeFrame
	} else if r.records.ExactHL7 {
		decode, decodePart = hl7.DecodeExact, hl7.Part.DecodeExact
	}
	message, err := decode(body, m.label())
	if r.framed {
		return message, err
	}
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
		return decodePart(only)
	case failure != nil:
		return nil, failure
	case bytes.HasPrefix(body, []byte{0x0b}):
		return nil, errors.New("the body has several MLLP frames; use a file channel with file.batch")
	}
	return message, err
}

// OmitsLayout reports whether an input type would drop or reject the layout of some HL7 messages.
func OmitsLayout(schema json.RawMessage) bool {
	for _, properties := range gjson.GetManyBytes(schema, "properties", "items.properties") {
		if properties.Get("segments").Exists() && !properties.Get("layout").Exists() {
			return true
		}
	}
	return false
}

// LayoutRemedy explains what to do about an input type for which [OmitsLayout] is true.
const LayoutRemedy = "hl7_exact requires an optional string layout in the service's input type; add it, or unset hl7_exact"

// checkLayoutDeclared returns a server error, so that the sender repeats its valid message.
func (r *Rules) checkLayoutDeclared(schema json.RawMessage) error {
	if r.records.ExactHL7 && OmitsLayout(schema) {
		return service.Errorf(http.StatusInternalServerError, "layout_undeclared", LayoutRemedy)
	}
	return nil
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
