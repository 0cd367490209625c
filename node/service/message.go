package service

import (
	"encoding/json"
	"maps"
	"time"
)

// Message is the message behind a call.
type Message struct {
	ID      string         // the same at each delivery and attempt: the key by which to know a message that came before
	Source  string         // name of the channel
	Attempt int            // from 1
	Time    time.Time      // when the node took it
	Meta    map[string]any // what its protocol tells, such as the file
	Batch   *Batch         // nil unless the channel passes its file in batches
}

// Batch is the position of a call's input in a file. A batch can repeat; the message ID and
// Index identify it.
type Batch struct {
	Index    int    `json:"index"`             // from 0
	Last     bool   `json:"last"`              // no batch follows
	Entry    string `json:"entry,omitempty"`   // the file in a zip archive that the records are from
	Rejected int64  `json:"rejected"`          // records rejected up to and including this batch
	Rejects  string `json:"rejects,omitempty"` // path of the report of rejected records; only on the last batch
}

// MarshalJSON writes the message as services see it: Meta beside the rest.
func (m *Message) MarshalJSON() ([]byte, error) {
	if m == nil {
		return []byte("null"), nil
	}
	all := map[string]any{}
	maps.Copy(all, m.Meta)
	all["id"], all["source"], all["attempt"], all["time"] = m.ID, m.Source, m.Attempt, m.Time.UTC()
	if m.Batch != nil {
		all["batch"] = m.Batch
	}
	return json.Marshal(all)
}
