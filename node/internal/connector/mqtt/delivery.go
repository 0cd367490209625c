package mqtt

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
)

// The largest oversized payloads that a dead letter retains. Above maxSmall it needs QoS 1, because
// one payload could otherwise displace a whole buffer of QoS 0 messages.
const (
	maxSmall  = 4 << 20
	maxStored = 64 << 20
)

// Estimates of the memory that a queued message and each of its headers need besides their text.
const (
	entryOverhead  = 512
	headerOverhead = 48
)

func (m *message) headerSize() int {
	size := len(m.topic) + len(m.contentType) + len(m.responseTopic) + len(m.correlation)
	for name, value := range m.headers {
		size += len(name) + len(value) + headerOverhead
	}
	return size
}

func (s *source) entryOf(m *message) *entry {
	e := &entry{message: m, size: len(m.payload), arrived: time.Now()}
	if size, skipped := s.wire.skipped(m.payload); skipped {
		e.size = size
	}
	e.large = e.size > max(int(s.channel.S.MaxBody), maxSmall)
	if e.size > s.wire.limit || e.large && m.qos == 0 {
		m.payload = nil
	}
	e.cost = int64(cap(m.payload) + m.headerSize() + entryOverhead)
	return e
}

func (e *entry) content() *readings.Message {
	return &readings.Message{Topic: e.topic, Payload: e.payload, Size: e.size, ContentType: e.contentType, Redelivered: e.duplicate, Meta: e.meta()}
}

func (s *source) delivery(e *entry) *connector.Delivery {
	d := e.content().Delivery(s.channel.S)
	// MQTT has no message ID. Packet IDs are reused and equal payloads are common, so an ID
	// derived from them could name two messages.
	d.ID, d.Time = strings.ToLower(rand.Text()), e.arrived
	d.Settle = func(ctx context.Context, v connector.Verdict, _ []byte) error { return s.settle(ctx, e, v) }
	if e.qos > 0 {
		d.Revoked = s.wire.alive.Done()
	}
	return d
}

// meta returns ctx.message.mqtt.
func (m *message) meta() map[string]any {
	meta := map[string]any{"topic": m.topic, "qos": int(m.qos), "retained": m.retain, "duplicate": m.duplicate, "headers": m.headers}
	if m.headers == nil {
		meta["headers"] = map[string]string{}
	}
	for name, value := range map[string]string{
		"content_type": m.contentType, "response_topic": m.responseTopic, "correlation_data": base64.StdEncoding.EncodeToString(m.correlation),
	} {
		if value != "" {
			meta[name] = value
		}
	}
	return meta
}
