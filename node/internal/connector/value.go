package connector

import (
	"bytes"
	"encoding/json"
	"errors"
)

// Value is an argument that the remote system receives as a string of bytes. In JSON, it is a
// string, a number or {"base64": "…"}. The Python SDK also accepts bytes.
type Value []byte

// UnmarshalJSON implements [json.Unmarshaler]. A number keeps its digits.
func (v *Value) UnmarshalJSON(text []byte) error {
	switch first := text[0]; {
	case first == '"':
		var s string
		err := json.Unmarshal(text, &s)
		*v = Value(s)
		return err
	case first == '-' || first >= '0' && first <= '9':
		*v = bytes.Clone(text)
		return nil
	case first == '{':
		var tagged map[string][]byte
		if json.Unmarshal(text, &tagged) == nil && len(tagged) == 1 && tagged["base64"] != nil {
			*v = tagged["base64"]
			return nil
		}
	}
	return errors.New(`a value must be a string, a number or {"base64": "…"}; convert anything else to a string, for example as JSON`)
}

// Tagged is a result in JSON whose only objects are {"base64": "…"}. The Python SDK returns
// them as bytes.
type Tagged json.RawMessage

// MarshalJSON implements [json.Marshaler].
func (t Tagged) MarshalJSON() ([]byte, error) { return json.RawMessage(t).MarshalJSON() }
