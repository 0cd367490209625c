package payload

import (
	"bytes"
	"encoding/json"

	"signalbox.internal/node/library/hl7"
)

// readHL7 prefers the character set in MSH-18 to that of the media type.
func readHL7(_ *Rules, body []byte, m Media) (any, error) {
	message, err := hl7.Decode(body, m.label())
	if err != nil {
		return nil, err
	}
	input, err := message.MarshalJSON()
	return json.RawMessage(input), err
}

// hl7Memory counts the delimiters that the message declares after "MSH".
func (r *Rules) hl7Memory(body []byte) int64 {
	_, rest, _ := bytes.Cut(body, []byte("MSH"))
	size := linesOf(body)
	size.rows, size.fields = 3*size.rows, count(body, string(rest[:min(len(rest), len(`|^~\&`))])) // a segment has a map
	return r.tableMemory(size)
}
