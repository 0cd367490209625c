package kafka

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kgo"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/platform/resumable"
)

// deliveryOf leaves Time unset: a record's timestamp is often an event time, and a channel that reads
// old records must still wait for a connection that is down.
func (s *source) deliveryOf(p *partition, r *kgo.Record) *connector.Delivery {
	// The timestamp distinguishes the records of a topic that was deleted and recreated.
	id := append(make([]byte, 0, 96), p.prefix...)
	id = strconv.AppendInt(append(strconv.AppendInt(id, r.Offset, 10), '@'), r.Timestamp.UnixMilli(), 10)
	d := &connector.Delivery{ID: string(id), QueueEntry: resumable.EntryByID, Revoked: p.revoked, Lost: p.lost}
	switch s.spec.Kafka.OrderBy {
	case "key":
		d.Key = p.prefix + string(r.Key)
	case "partition":
		d.Key = p.prefix
	}
	headers := make(map[string]any, len(r.Headers))
	for _, h := range r.Headers {
		value := textOf(h.Value)
		headers[h.Key] = value
		if strings.EqualFold(h.Key, contentTypeHeader) {
			d.Type = value
		}
	}
	meta := map[string]any{
		"topic": p.id.topic, "partition": int(r.Partition), "offset": r.Offset, "headers": headers,
		"timestamp": r.Timestamp.UTC().Format("2006-01-02T15:04:05.000Z"), "tombstone": r.Value == nil,
	}
	switch {
	case r.Key == nil:
	case utf8.Valid(r.Key):
		meta["key"] = string(r.Key)
	default:
		meta["key_base64"] = textOf(r.Key)
	}
	d.Meta = map[string]any{"kafka": meta}
	value := r.Value
	if schema, text, framed := cutSchemaPrefix(value); framed && readsJSON(d.Type, s.spec.Body) {
		meta["schema_id"], value = schema, text
	}
	broker.SetWholeBody(d, value, int64(s.spec.MaxBody))
	d.Settle = func(_ context.Context, v connector.Verdict, _ []byte) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		p.settle(r, v != connector.Returned)
		if v == connector.Returned && s.interrupt != nil {
			s.interrupt()
		}
		return nil
	}
	return d
}

// cutSchemaPrefix splits JSON in the wire format of a schema registry: a zero byte, the schema's ID
// in four bytes, and the text.
func cutSchemaPrefix(value []byte) (schema int64, text []byte, found bool) {
	const size = 5
	if len(value) <= size || value[0] != 0 || !json.Valid(value[size:]) {
		return 0, nil, false
	}
	return int64(binary.BigEndian.Uint32(value[1:])), value[size:], true
}

// readsJSON reports whether a channel with this body setting parses a record as JSON.
func readsJSON(mediaType, setting string) bool {
	kind := payload.MediaOfMessage(mediaType, setting).Kind
	return kind == payload.JSON || kind == payload.Auto
}

// textOf returns UTF-8 as it is, and other bytes as base64.
func textOf(b []byte) string {
	if utf8.Valid(b) {
		return string(b)
	}
	return base64.StdEncoding.EncodeToString(b)
}
