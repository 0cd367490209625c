package amqp

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/node/service"
)

// maxName is the length of an AMQP short string, in bytes.
const maxName = 255

// message holds the arguments that amqp.publish and amqp.call share.
type message struct {
	Exchange   *string `json:"exchange" help:"The exchange; by default, the connection's. An empty name routes to the queue that the routing key names."`
	RoutingKey *string `json:"routing_key" help:"The routing key; by default, the connection's."`
	broker.Body
	Headers         map[string]json.RawMessage `json:"headers" help:"Headers with any JSON values, up to 64KiB."`
	ID              string                     `json:"id" help:"The message_id property; by default, a random ID."`
	ContentType     string                     `json:"content_type" help:"The media type; by default, it follows from the body or the connection."`
	ContentEncoding string                     `json:"content_encoding" help:"The content_encoding property. It does not change the body."`
	Type            string                     `json:"type" help:"The type property, such as the name of an event."`
	AppID           string                     `json:"app_id" help:"The app_id property."`
	UserID          string                     `json:"user_id" help:"The user_id property. RabbitMQ requires it to match the connection's user."`
	Priority        *uint8                     `json:"priority" help:"The priority, from 0 to 255."`
	ExpiresMS       *int64                     `json:"expires_ms" help:"How long the message may wait in a queue, in milliseconds. 0 means no limit."`
	Persistent      *bool                      `json:"persistent" help:"Whether the broker writes the message to disk."`
	Mandatory       *bool                      `json:"mandatory" help:"Whether the call fails if no queue receives the message."`

	table amqp091.Table
}

type publishArgs struct {
	connector.On
	message
	CorrelationID string `json:"correlation_id" help:"The correlation_id property."`
	ReplyTo       string `json:"reply_to" help:"The queue that the receiver should reply to."`
}

// Read implements [connector.Reader].
func (a *publishArgs) Read(operation string) error {
	if err := errors.Join(a.read(), checkName("correlation_id", a.CorrelationID), checkName("reply_to", a.ReplyTo)); err != nil {
		return connector.WrongArgs(operation, a.Connection, err)
	}
	return nil
}

type callArgs struct {
	connector.On
	message
	TimeoutMS int64 `json:"timeout_ms" help:"How long to wait for the reply, in milliseconds; by default, the connection's timeout."`
}

// Read implements [connector.Reader].
func (a *callArgs) Read(operation string) error {
	if err := errors.Join(a.read(), checkMillis("timeout_ms", a.TimeoutMS)); err != nil {
		return connector.WrongArgs(operation, a.Connection, err)
	}
	return nil
}

func (m *message) read() (err error) {
	if _, err = m.Decode(); err != nil {
		return err
	}
	if m.table, err = tableFromJSON(m.Headers); err != nil {
		return err
	}
	return cmp.Or(
		checkName("exchange", valueOr(m.Exchange, "")), checkName("routing_key", valueOr(m.RoutingKey, "")),
		checkName("id", m.ID), checkName("content_type", cmp.Or(m.ContentType, m.Body.Type(""))),
		checkName("content_encoding", m.ContentEncoding), checkName("type", m.Type),
		checkName("app_id", m.AppID), checkName("user_id", m.UserID), checkMillis("expires_ms", valueOr(m.ExpiresMS, 0)),
	)
}

// envelope builds the message, with the connection's defaults for what the arguments omit.
func (m *message) envelope(l *link, c *service.Call) (*envelope, error) {
	defaults := &l.spec.AMQP
	body, err := m.Bytes(c, l.host.Name(), int64(defaults.MaxMessage), "amqp.max_message")
	if err != nil {
		return nil, err
	}
	e := &envelope{
		route: route{exchange: valueOr(m.Exchange, defaults.Exchange)},
		key:   valueOr(m.RoutingKey, defaults.RoutingKey), mandatory: valueOr(m.Mandatory, defaults.Mandatory),
		Publishing: amqp091.Publishing{
			Body: body, Headers: m.table, MessageId: m.ID, Timestamp: time.Now(), Type: m.Type, UserId: m.UserID,
			ContentType:     cmp.Or(m.ContentType, m.Body.Type(defaults.ContentType)),
			ContentEncoding: cmp.Or(m.ContentEncoding, defaults.ContentEncoding),
			AppId:           cmp.Or(m.AppID, defaults.AppID),
			Priority:        valueOr(m.Priority, uint8(defaults.Priority)),
			DeliveryMode:    amqp091.Transient,
		},
	}
	if e.MessageId == "" {
		e.MessageId = rand.Text()
	}
	if valueOr(m.Persistent, defaults.Persistent) {
		e.DeliveryMode = amqp091.Persistent
	}
	if ms := valueOr(m.ExpiresMS, defaults.Expiration.Std().Milliseconds()); ms > 0 {
		e.Expiration = strconv.FormatInt(ms, 10)
	}
	return e, nil
}

func checkName(field, value string) error {
	if len(value) > maxName {
		return fmt.Errorf("%s has %d bytes; AMQP allows %d", field, len(value), maxName)
	}
	return nil
}

func checkMillis(field string, ms int64) error {
	if ms < 0 || ms > math.MaxUint32 {
		return fmt.Errorf("%s is %d; expected a number of milliseconds up to 49 days", field, ms)
	}
	return nil
}

func valueOr[T any](given *T, fallback T) T {
	if given != nil {
		return *given
	}
	return fallback
}

// Describe implements [connector.Described]. It omits the connection's default exchange and routing key.
func (m *message) Describe(connector.Link) string {
	var parts []string
	for _, part := range []*string{m.Exchange, m.RoutingKey} {
		if part != nil && *part != "" {
			parts = append(parts, *part)
		}
	}
	return strings.Join(parts, " ")
}
