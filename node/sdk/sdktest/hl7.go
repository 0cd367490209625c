package sdktest

import (
	"encoding/json"

	"signalbox.internal/node/library/hl7"
)

// Parsed returns the message of the call. Its Encode method returns the bytes that a connection sends.
func (c TCPHl7Call) Parsed() (m hl7.Message, err error) {
	if text, ok := c.Message.(string); ok {
		return hl7.Parse(text)
	}
	data, err := json.Marshal(c.Message)
	if err == nil {
		err = m.UnmarshalJSON(data)
	}
	return m, err
}
