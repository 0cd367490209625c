package amqp

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/service"
)

// fingerprint identifies the parts of a message that a redelivery does not change.
type fingerprint [16]byte

func fingerprintOf(m *amqp091.Delivery) fingerprint {
	h := sha256.New()
	names := make([]byte, 0, 128)
	for _, name := range [...]string{m.MessageId, m.Exchange, m.RoutingKey, m.CorrelationId, m.Type} {
		names = append(append(names, byte(len(name))), name...)
	}
	h.Write(names)
	h.Write(m.Body)
	return fingerprint(h.Sum(names[:0]))
}

// idOf returns the ID of a message. Publishers reuse message_id, so the ID includes a fingerprint.
// Without message_id, two equal messages are indistinguishable from a redelivery, so it is random.
func idOf(m *amqp091.Delivery, f fingerprint) string {
	if m.MessageId == "" {
		return rand.Text()
	}
	if len(m.MessageId) > 64 || strings.ContainsFunc(m.MessageId, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return hex.EncodeToString(f[:])
	}
	return m.MessageId + "." + hex.EncodeToString(f[:8])
}

// held is an unsettled message.
type held struct {
	source      *source
	tag         uint64
	fingerprint fingerprint
	count       int   // earlier deliveries, as a quorum queue counts them
	offset      int64 // in a stream
	since       time.Time
	failed      atomic.Int64
	truncated   bool // its dead letter has no body
	large       bool // it occupies a slot of the frame reader

	replyTo, correlationID string
}

func (s *source) deliveryOf(m *amqp091.Delivery, f fingerprint) *connector.Delivery {
	h := &held{source: s, tag: m.DeliveryTag, fingerprint: f, count: deliveryCount(m)}
	h.offset, _ = m.Headers[offsetHeader].(int64)
	if s.spec.AMQP.Reply && m.ReplyTo != "" {
		h.replyTo, h.correlationID = m.ReplyTo, m.CorrelationId
		if h.correlationID == "" {
			h.correlationID = m.MessageId
		}
	}
	// The timestamp property is not used for max_wait: its unit and meaning vary among publishers.
	p := retryState{failed: h.count, since: time.Now()}
	if m.Redelivered || s.stream != nil { // a stream marks no redeliveries
		p = s.history.recall(h.fingerprint, p, s.spec.MaxWait.Std())
	}
	h.since = p.since
	h.failed.Store(int64(p.failed))
	headers := tableToJSON(m.Headers)
	d := &connector.Delivery{
		ID: idOf(m, h.fingerprint), Attempt: p.failed + 1, Time: p.since, Redelivered: m.Redelivered,
		Type: mediaType(m), Key: s.keyOf(m, headers), Meta: map[string]any{"amqp": s.metaOf(m, headers)},
		Revoked: s.revoked, Settle: h.settle,
		Failed: func(_ context.Context, attempts int) { h.failed.Store(int64(attempts)) },
	}
	switch {
	case s.stream != nil:
		d.ID, d.QueueEntry = fmt.Sprintf("%d.%x", h.offset, f[:8]), resumable.EntryByID
	case m.MessageId != "": // otherwise a redelivery gets another ID
		d.QueueEntry = resumable.EntryByFlag
	}
	maxBody := int64(s.spec.MaxBody)
	body, err := decodeBody(m, broker.StoreLimit(maxBody))
	broker.SetWholeBody(d, body, maxBody)
	if err != nil {
		d.Fault = service.Errorf(http.StatusBadRequest, service.CodeGzip, "%v", err)
	}
	if m.Headers[unreadableHeaders] != nil && d.Fault == nil {
		d.Fault = service.Errorf(http.StatusBadRequest, "invalid_body",
			"the message's headers cannot be read: they exceed 128KiB, %d levels of nesting or %d entries, or have an unknown type", libraryDepth, libraryElements)
	}
	fault := s.limit.hold(h.count)
	if d.Fault == nil {
		d.Fault = fault
	}
	h.large = s.socket.frames.isLarge(int64(len(m.Body)))
	h.truncated = len(d.Body) < len(body)
	return d
}

func (s *source) keyOf(m *amqp091.Delivery, headers map[string]any) string {
	switch s.spec.AMQP.OrderBy {
	case "routing_key":
		return "/" + m.RoutingKey // the empty routing key is a key too
	case "header":
		if value := headers[s.spec.AMQP.OrderHeader]; value != nil {
			return "/" + fmt.Sprint(value)
		}
	}
	return ""
}

func (s *source) metaOf(m *amqp091.Delivery, headers map[string]any) map[string]any {
	meta := map[string]any{
		"queue": s.spec.AMQP.Queue, "exchange": m.Exchange, "routing_key": m.RoutingKey, "headers": headers,
		"redelivered": m.Redelivered, "priority": int(m.Priority),
	}
	for _, property := range [...][2]string{
		{"message_id", m.MessageId},
		{"correlation_id", m.CorrelationId},
		{"reply_to", m.ReplyTo},
		{"content_type", m.ContentType},
		{"type", m.Type},
		{"app_id", m.AppId},
		{"user_id", m.UserId},
	} {
		if property[1] != "" {
			meta[property[0]] = property[1]
		}
	}
	if at := m.Timestamp; !at.IsZero() {
		if at.Year() > 9999 { // the publisher sent milliseconds
			at = time.UnixMilli(at.Unix())
		}
		if at.Year() >= 1970 && at.Year() < 9999 {
			meta["timestamp"] = at.UTC().Format(time.RFC3339)
		}
	}
	return meta
}

func (h *held) settle(ctx context.Context, v connector.Verdict, response []byte) (err error) {
	s := h.source
	if h.large {
		defer s.socket.frames.release()
	}
	defer s.limit.release(h.count)
	if v == connector.Returned {
		s.history.remember(h.fingerprint, retryState{int(h.failed.Load()), h.since})
		return h.requeue()
	}
	if s.stream != nil {
		s.stream.finish(h.offset)
	}
	s.resume.finish(h.offset)
	if h.replyTo != "" {
		h.reply(ctx, v, response)
	}
	if v == connector.Dead && h.truncated && s.stream == nil {
		err = s.ch.Reject(h.tag, false) // the queue's dead-letter exchange can preserve the body
	} else {
		err = s.ch.Ack(h.tag, false)
	}
	if err != nil {
		s.history.remember(h.fingerprint, retryState{int(h.failed.Load()), h.since})
		return fmt.Errorf("acknowledge the message: %w", s.explain(err))
	}
	return nil
}

// requeue prefers basic.nack, because RabbitMQ 4.3 counts basic.reject towards the delivery limit.
func (h *held) requeue() (err error) {
	s := h.source
	capabilities, _ := s.conn.Properties["capabilities"].(amqp091.Table)
	switch nack, _ := capabilities["basic.nack"].(bool); {
	case s.stream != nil:
		s.end(errors.New("reconnecting, so that the stream delivers an unprocessed message again"))
	case nack:
		err = s.ch.Nack(h.tag, false, true)
	default:
		err = s.ch.Reject(h.tag, true)
	}
	if errors.Is(err, amqp091.ErrClosed) { // closing has requeued it
		return nil
	}
	return s.explain(err)
}

// errorReplyType is the type property of a reply whose body is an errorReply.
const errorReplyType = "signalbox.error"

type errorReply struct {
	Error struct {
		Status  int    `json:"status"`
		Code    string `json:"code"`
		Message string `json:"message"`
		CID     string `json:"cid"`
	} `json:"error"`
}

// reply sends the outcome to the requester. A failure is only logged: the work is done, and a
// redelivery would repeat it.
func (h *held) reply(ctx context.Context, v connector.Verdict, response []byte) {
	e := &envelope{key: h.replyTo, Publishing: amqp091.Publishing{
		Body: response, ContentType: broker.TypeJSON, CorrelationId: h.correlationID,
		MessageId: rand.Text(), Timestamp: time.Now(), DeliveryMode: amqp091.Persistent,
	}}
	switch {
	case v == connector.Dead:
		e.Type, e.Body = errorReplyType, publicError(response)
	case len(response) == 0:
		e.Body = []byte("null")
	}
	if err := h.source.link.publish(ctx, e); err != nil {
		h.source.link.host.Log().Warn("cannot send the reply to a request", "queue", h.source.spec.AMQP.Queue, "reply_to", h.replyTo, "error", err)
	}
}

// publicError converts a [connector.Failure]. Only a rejection reveals its message to the requester.
func publicError(failure []byte) []byte {
	f := connector.Failure{Status: http.StatusInternalServerError, Code: service.CodeInternal}
	_ = json.Unmarshal(failure, &f) //nolint:errcheck // the defaults describe an unreadable failure
	var r errorReply
	r.Error.Status, r.Error.Code, r.Error.Message, r.Error.CID = f.Status, f.Code, f.Error, f.CID
	if f.Status >= http.StatusInternalServerError {
		r.Error.Message = "the service failed; its message log has the details under the cid"
	}
	body, _ := json.Marshal(r) //nolint:errcheck // strings and a number always encode
	return body
}
