package logstore

import (
	"encoding/base64"
	"encoding/json"
	"time"

	"signalbox.internal/odb"
)

// cursor is a position in the merged log: one sequence number per node. A node that is not in Nodes,
// because it did not respond or had not joined, is positioned by the time At.
type cursor struct {
	Back  bool              `json:"b,omitempty"` // points to older lines
	At    time.Time         `json:"t,omitzero"`
	Nodes map[string]uint64 `json:"n"` // by node ID
}

func (c cursor) encode() string {
	text, _ := json.Marshal(c) // numbers and a time cannot fail
	return base64.RawURLEncoding.EncodeToString(text)
}

// parseCursor decodes a cursor from an earlier response. The cursor must point to older lines if
// backward is true, and to newer lines otherwise.
func parseCursor(text string, backward bool) (cursor, error) {
	var c cursor
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		err = json.Unmarshal(raw, &c)
	}
	if err != nil || c.Nodes == nil || c.Back != backward {
		name, field := "after", "cursor"
		if backward {
			name, field = "before", "older"
		}
		return c, odb.Errorf(odb.Invalid, "read logs", "", "%s must be the %s value of an earlier response", name, field)
	}
	return c, nil
}
