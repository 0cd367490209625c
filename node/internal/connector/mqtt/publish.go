package mqtt

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const publishOp = "mqtt.publish"

// maxPayload leaves room for the header in the largest packet that MQTT can carry.
const maxPayload = 1<<28 - 1 - headerRoom

type publishArgs struct {
	connector.On
	Topic           string            `json:"topic" required:"true" help:"Topic name, without wildcards."`
	JSON            json.RawMessage   `json:"json" help:"Payload, sent as JSON. Set at most one of json, text and base64; without any, the payload is empty."`
	Text            *string           `json:"text" help:"Payload, sent as UTF-8."`
	Base64          *string           `json:"base64" help:"Binary payload."`
	QoS             *int              `json:"qos" help:"0, 1 (default) or 2. With 0, the broker confirms nothing."`
	Retain          bool              `json:"retain" help:"The broker stores the message for later subscribers. An empty payload deletes the stored one."`
	Headers         map[string]string `json:"headers" help:"User properties. Requires MQTT 5."`
	ContentType     string            `json:"content_type" help:"Media type; application/json by default for json. Requires MQTT 5."`
	ResponseTopic   string            `json:"response_topic" help:"Topic on which the receiver should reply. Requires MQTT 5."`
	CorrelationData []byte            `json:"correlation_data" help:"Base64 data that a reply repeats. Requires MQTT 5."`
	ExpiresMS       int64             `json:"expires_ms" help:"The broker discards the message after this time, rounded up to seconds. Requires MQTT 5."`

	message message
}

// published is empty, because MQTT assigns no message ID.
type published struct{}

// Read implements [connector.Reader].
func (a *publishArgs) Read(operation string) error {
	qos := *cmp.Or(a.QoS, new(1))
	a.message = message{
		topic: a.Topic, qos: byte(qos & 3), retain: a.Retain, headers: a.Headers, contentType: a.ContentType,
		responseTopic: a.ResponseTopic, correlation: a.CorrelationData, expiry: time.Duration(a.ExpiresMS) * time.Millisecond,
	}
	var err error
	switch {
	case !validTopic(a.Topic):
		err = fmt.Errorf("topic is %.100q; expected a name without +, # or control characters", a.Topic)
	case qos < 0 || qos > 2:
		err = fmt.Errorf("qos is %d; expected 0, 1 or 2", qos)
	default:
		err = cmp.Or(a.checkProperties(), a.readPayload())
	}
	if err != nil {
		return connector.WrongArgs(operation, a.Connection, err)
	}
	return nil
}

func validTopic(topic string) bool {
	return topic != "" && odb.ValidMQTTString(topic) && !strings.ContainsAny(topic, "+#")
}

func (a *publishArgs) checkProperties() error {
	for name, value := range a.Headers {
		if !odb.ValidMQTTString(name) || !odb.ValidMQTTString(value) {
			return fmt.Errorf("the header %.100q has a control character or more than 65,535 bytes", name)
		}
	}
	switch {
	case !odb.ValidMQTTString(a.ContentType):
		return errors.New("content_type is not a media type")
	case a.ResponseTopic != "" && !validTopic(a.ResponseTopic):
		return fmt.Errorf("response_topic is %.100q; expected a name without +, # or control characters", a.ResponseTopic)
	case len(a.CorrelationData) > math.MaxUint16:
		return errors.New("correlation_data has more than 65,535 bytes")
	case a.ExpiresMS < 0 || a.ExpiresMS/1000 >= math.MaxUint32:
		return fmt.Errorf("expires_ms is %d; expected a positive number of milliseconds, less than 136 years", a.ExpiresMS)
	case a.message.headerSize() > headerRoom/2:
		return fmt.Errorf("the topic and properties have more than %d bytes", headerRoom/2)
	}
	return nil
}

func (a *publishArgs) readPayload() (err error) {
	m, given := &a.message, 0
	if len(a.JSON) > 0 {
		given, m.payload, m.contentType = given+1, a.JSON, cmp.Or(a.ContentType, "application/json")
	}
	if a.Text != nil {
		given, m.payload = given+1, []byte(*a.Text)
	}
	if a.Base64 != nil {
		given++
		if m.payload, err = base64.StdEncoding.DecodeString(*a.Base64); err != nil {
			return errors.New("base64 is not valid base64")
		}
	}
	switch {
	case given > 1:
		return errors.New("only one of json, text and base64 can be set")
	case service.HasBlob(a.JSON):
		return errors.New("json contains a blob, whose bytes would not be sent; pass them as base64")
	case len(m.payload) > maxPayload:
		return errors.New("the payload exceeds MQTT's limit of 255 MiB")
	}
	return nil
}

func (a *publishArgs) needsVersion5() bool {
	return len(a.Headers) > 0 || a.ContentType != "" || a.ResponseTopic != "" || len(a.CorrelationData) > 0 || a.ExpiresMS > 0
}

func publish(caller context.Context, l *link, c *service.Call, a *publishArgs) (published, error) {
	name := l.host.Name()
	if l.spec.MQTT.Version != 5 && a.needsVersion5() {
		return published{}, connector.WrongArgs(publishOp, name,
			errors.New("headers, content_type, response_topic, correlation_data and expires_ms require MQTT 5, but the connection uses 3.1.1"))
	}
	limit := l.spec.Timeout.Std()
	ctx, cancel := context.WithTimeout(caller, limit)
	defer cancel()
	s, err := l.publishing(ctx)
	switch {
	case caller.Err() != nil:
		return published{}, connector.Stopped(caller, name)
	case err != nil:
		return published{}, connector.Unavailable(name, false, err)
	}
	c.NoteEffect()
	// A caller that leaves must not close the connection that others share.
	result := make(chan error, 1)
	l.calls.Go(func() { result <- s.confirmed(context.WithoutCancel(caller), limit, &a.message) })
	select {
	case err = <-result:
	case <-caller.Done():
		return published{}, connector.Stopped(caller, name)
	}
	if refused, ok := errors.AsType[*rejection](err); ok {
		seen := connector.Rejected(name, fmt.Errorf("the broker rejects the message for %.100q: %w", a.Topic, err))
		seen.Err.Details = map[string]any{"connection": name, "sent": !refused.unsent}
		return published{}, seen
	}
	if err != nil {
		return published{}, connector.Unavailable(name, true, fmt.Errorf("the message for %.100q was not confirmed: %w", a.Topic, err))
	}
	return published{}, nil
}

// confirmed publishes a message, and fails the connection unless the broker responds in time.
func (s *session) confirmed(ctx context.Context, limit time.Duration, m *message) error {
	ctx, timeout := progress.Start(ctx, limit, context.DeadlineExceeded)
	defer timeout.Stop()
	timeout.Observe(progress.NewProbe(s.wire.Conn, 0))
	defer context.AfterFunc(ctx, func() { s.wire.fail(errSilent) })()
	defer s.awaitTurn(m)()
	err := s.publish(ctx, m)
	if _, refused := errors.AsType[*rejection](err); refused || err == nil {
		return err
	}
	if ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded) {
		err = errSilent
	}
	s.wire.fail(err)
	return s.wire.err()
}

// Describe implements [connector.Described].
func (a *publishArgs) Describe(connector.Link) string { return a.Topic }
