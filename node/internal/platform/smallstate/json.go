package smallstate

import (
	"bytes"
	"encoding/json"
	"errors"
)

// decodeError wraps the error of a stored value that is not the expected JSON.
type decodeError struct{ error }

func (e decodeError) Unwrap() error { return e.error }

// IsDamaged reports whether err means that a record was read, but cannot be decoded.
func IsDamaged(err error) bool { return errors.As(err, new(decodeError)) }

// decode leaves value unchanged if data is empty, as it is for a record that was never written.
func decode(data []byte, value any) error {
	if len(data) == 0 {
		return nil
	}
	if err := json.Unmarshal(data, value); err != nil {
		return decodeError{err}
	}
	return nil
}

func encode(value any, escapeHTML bool) ([]byte, error) {
	var data bytes.Buffer
	encoder := json.NewEncoder(&data)
	encoder.SetEscapeHTML(escapeHTML)
	err := encoder.Encode(value)
	return bytes.TrimSpace(data.Bytes()), err
}
