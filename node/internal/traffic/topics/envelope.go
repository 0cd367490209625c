package topics

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"time"

	"signalbox.internal/node/internal/connector"
)

// A stored message consists of a version byte, the header's length (four bytes, big-endian), the header as
// JSON, and the body. The version and the length form the prefix.
const (
	envelopeVersion    = 1
	envelopePrefixSize = 5
	maxHeader          = 512 << 10
)

// header is the metadata that is stored as JSON before the body of a message.
type header struct {
	ID        string      `json:"id"`
	Topic     string      `json:"topic,omitempty"` // empty for an HTTP request
	Key       string      `json:"key,omitempty"`
	Published time.Time   `json:"at"`
	Zato      *Properties `json:"zato,omitempty"` // nil unless it was published through Zato's API
	// Type and Meta are those of a message that a listener has received. Its body need not be JSON.
	Type string         `json:"type,omitempty"`
	Meta map[string]any `json:"meta,omitempty"`
	connector.Origin

	digest string // see [odb.Publication.Digest]; not part of the stored message
}

var errInvalidEnvelope = errors.New("the stored message is damaged or was written by a newer release")

// encode returns the stored form of a message; see envelopeVersion for the layout.
func encode(h *header, body []byte) ([]byte, error) {
	head, err := json.Marshal(h)
	if err != nil {
		return nil, err
	}
	if len(head) > maxHeader {
		return nil, tooLargeError("the message's headers and parameters", len(head), maxHeader)
	}
	out := append(make([]byte, 0, envelopePrefixSize+len(head)+len(body)), envelopeVersion)
	out = binary.BigEndian.AppendUint32(out, uint32(len(head))) // at most maxHeader
	return append(append(out, head...), body...), nil
}

// decode splits a stored message into its header and body. The body shares memory with stored.
func decode(stored []byte) (*header, []byte, error) {
	if len(stored) < envelopePrefixSize || stored[0] != envelopeVersion {
		return nil, nil, errInvalidEnvelope
	}
	size, rest := int64(binary.BigEndian.Uint32(stored[1:])), stored[envelopePrefixSize:]
	var h header
	if size > int64(len(rest)) || json.Unmarshal(rest[:size], &h) != nil || h.ID == "" {
		return nil, nil, errInvalidEnvelope
	}
	return &h, rest[size:], nil
}
