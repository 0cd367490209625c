package readings

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// topicKey starts the ordering key of a record that holds a [Message]. It is stored.
const topicKey = "topic/"

// Message is what a broker has sent. Unlike a device's reading, it can have any payload.
type Message struct {
	Topic       string         `json:"-"`
	Payload     []byte         `json:"-"`    // nil if it was too large to retain
	Size        int            `json:"size"` // of the payload as published
	ContentType string         `json:"type,omitempty"`
	Redelivered bool           `json:"redelivered,omitempty"`
	Meta        map[string]any `json:"meta"` // ctx.message.mqtt
}

// Delivery returns the message as a channel's service gets it, without an ID, a time and Settle.
func (m *Message) Delivery(channel *odb.ChannelSpec) *connector.Delivery {
	d := &connector.Delivery{Key: m.Topic, Body: m.Payload, Redelivered: m.Redelivered, Meta: map[string]any{"mqtt": m.Meta}}
	// The content type is free text in MQTT, so it never overrides an explicit body setting.
	if channel.Body == "auto" && strings.Contains(m.ContentType, "/") || channel.Body == "text" {
		d.Type = m.ContentType
	}
	if int64(m.Size) > int64(channel.MaxBody) {
		d.Fault = service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge,
			"the message on %.200q has %d bytes, which exceeds the channel's max_body of %s", m.Topic, m.Size, channel.MaxBody)
	} else if m.omitted() { // max_body was raised while it waited
		d.Fault = service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge,
			"the message on %.200q has %d bytes and was not stored, because it exceeded max_body when it arrived; publish it again", m.Topic, m.Size)
	}
	if m.omitted() {
		d.Body = nil
	}
	return d
}

func (m *Message) omitted() bool { return len(m.Payload) < m.Size }

// encode returns the body of the message's record: a line of JSON, and then the payload.
func (m *Message) encode() ([]byte, error) {
	header, err := json.Marshal(m)
	return slices.Concat(header, []byte("\n"), m.Payload), err
}

func (r *record) isMessage() bool { return strings.HasPrefix(r.key, topicKey) }

func (r *record) decodeMessage() *Message {
	header, payload, _ := bytes.Cut(r.body, []byte("\n"))
	m := &Message{Topic: strings.TrimPrefix(r.key, topicKey), Payload: payload}
	_ = json.Unmarshal(header, m) // encode has written it, and the file authenticates it
	return m
}

// batchItem returns a message as an item of a batch. Its payload is in one field, as in mqtt.publish.
func (r *record) batchItem(m *Message) []byte {
	fields := map[string]any{"id": r.id, "time": r.at.UTC().Format(time.RFC3339Nano), "mqtt": m.Meta}
	switch {
	case !utf8.Valid(m.Payload):
		fields["base64"] = m.Payload
	case json.Valid(m.Payload):
		fields["json"] = json.RawMessage(m.Payload)
	default:
		fields["text"] = string(m.Payload)
	}
	var item bytes.Buffer
	encoder := json.NewEncoder(&item)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(fields) // all values are valid JSON
	return bytes.TrimSpace(item.Bytes())
}

// sizeInBatch returns at least the number of bytes that a record adds to a batch.
func (b *Buffer) sizeInBatch(r *record) int {
	if !r.isMessage() || b.spec.Readings.Batch == 0 {
		return len(r.body) + len(r.id) + len(`"id":"",,`)
	}
	m := r.decodeMessage()
	if m.omitted() {
		return int(b.spec.MaxBody) // it fails, so it must be alone
	}
	return len(r.batchItem(m)) + len(",")
}

// brokerDelivery returns records that hold messages in the form that the channel's current settings ask for.
func (b *Buffer) brokerDelivery(records []*record) *connector.Delivery {
	first := records[0].decodeMessage()
	if b.spec.Readings.Batch == 0 || first.omitted() {
		d := first.Delivery(b.spec)
		d.ID = records[0].id
		return d
	}
	d := &connector.Delivery{ID: records[0].id + "-" + strconv.Itoa(len(records)), Key: batchKey, Type: "application/json"}
	items := make([][]byte, len(records))
	for i, r := range records {
		m := r.decodeMessage()
		items[i] = r.batchItem(m)
		d.Redelivered = d.Redelivered || m.Redelivered
	}
	broker.SetBody(d, batchOf(items), int64(b.spec.MaxBody))
	return d
}
