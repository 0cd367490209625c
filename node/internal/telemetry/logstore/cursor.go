package logstore

import (
	"encoding/base64"
	"encoding/json"
	"time"

	"signalbox.internal/odb"
)

// cursor is a place in the log of all nodes: for each node the number of a line. At stands
// for the nodes that are not in it, because they did not answer or were not there.
type cursor struct {
	Back  bool              `json:"b,omitempty"` // it leads to older lines
	At    time.Time         `json:"t,omitzero"`
	Nodes map[string]uint64 `json:"n"` // by id
}

func (c cursor) text() string {
	text, _ := json.Marshal(c) //nolint:errchkjson // numbers and a time
	return base64.RawURLEncoding.EncodeToString(text)
}

// readCursor reads what an answer had; back says which of its two it must be.
func readCursor(text string, back bool) (cursor, error) {
	var c cursor
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		err = json.Unmarshal(raw, &c)
	}
	if err != nil || c.Nodes == nil || c.Back != back {
		name, field := "after", "cursor"
		if back {
			name, field = "before", "older"
		}
		return c, odb.Errorf(odb.Invalid, "read logs", "", "%s must be the %s value of an earlier response", name, field)
	}
	return c, nil
}
