package sdk

import (
	"encoding/json"
	"time"
)

// AMQPMessage is a message for an outgoing AMQP connection. At most one of JSON, Text, Base64 and
// Blob is its body. The connection's defaults apply to fields that are not set.
type AMQPMessage struct {
	Exchange   *string `json:"exchange,omitempty"` // a pointer to "" selects the broker's default exchange
	RoutingKey string  `json:"routing_key,omitempty"`

	JSON   any    `json:"json,omitempty"`
	Text   string `json:"text,omitempty"`
	Base64 []byte `json:"base64,omitempty"`
	Blob   *Blob  `json:"blob,omitempty"`

	Headers         map[string]any `json:"headers,omitempty"`
	ID              string         `json:"id,omitempty"`             // message_id; random by default
	CorrelationID   string         `json:"correlation_id,omitempty"` // not for [Ctx.AMQPCall]
	ReplyTo         string         `json:"reply_to,omitempty"`       // not for [Ctx.AMQPCall]
	ContentType     string         `json:"content_type,omitempty"`
	ContentEncoding string         `json:"content_encoding,omitempty"`
	Type            string         `json:"type,omitempty"`
	AppID           string         `json:"app_id,omitempty"`
	UserID          string         `json:"user_id,omitempty"`
	Priority        *uint8         `json:"priority,omitempty"`
	ExpiresMS       *int64         `json:"expires_ms,omitempty"`
	Persistent      *bool          `json:"persistent,omitempty"`
	Mandatory       *bool          `json:"mandatory,omitempty"`
}

// AMQPReply is the reply to [Ctx.AMQPCall]. The body is in one of JSON, Text and Base64.
type AMQPReply struct {
	JSON        json.RawMessage `json:"json,omitempty"`
	Text        string          `json:"text,omitempty"`
	Base64      []byte          `json:"base64,omitempty"`
	ContentType string          `json:"content_type"`
	Headers     map[string]any  `json:"headers"`
}

type amqpArgs struct {
	Connection string `json:"connection"`
	AMQPMessage
	TimeoutMS int64 `json:"timeout_ms,omitempty"`
}

// AMQPPublish publishes a message and returns its ID once the broker has confirmed it.
func (c *Ctx) AMQPPublish(connection string, m AMQPMessage) (id string, err error) {
	var published struct {
		ID string `json:"id"`
	}
	err = c.Host("amqp.publish", amqpArgs{Connection: connection, AMQPMessage: m}, &published)
	return published.ID, err
}

// AMQPCall publishes a request and waits for its reply. A timeout of 0 means the connection's.
func (c *Ctx) AMQPCall(connection string, m AMQPMessage, timeout time.Duration) (reply AMQPReply, err error) {
	err = c.Host("amqp.call", amqpArgs{connection, m, timeout.Milliseconds()}, &reply)
	return reply, err
}

// AMQPInfo describes a message from an AMQP channel. Properties that it lacks are empty.
type AMQPInfo struct {
	Queue         string         `json:"queue"`
	Exchange      string         `json:"exchange"`
	RoutingKey    string         `json:"routing_key"`
	Headers       map[string]any `json:"headers"`
	Redelivered   bool           `json:"redelivered"`
	Priority      int            `json:"priority"`
	MessageID     string         `json:"message_id"`
	CorrelationID string         `json:"correlation_id"`
	ReplyTo       string         `json:"reply_to"`
	ContentType   string         `json:"content_type"`
	Type          string         `json:"type"`
	AppID         string         `json:"app_id"`
	UserID        string         `json:"user_id"`
	Timestamp     time.Time      `json:"timestamp"`
}

// AMQP describes the message of the call. It returns nil unless an AMQP channel made the call.
func (c *Ctx) AMQP() *AMQPInfo { return brokerInfo[AMQPInfo](c, "amqp") }

// brokerInfo decodes one entry of the message's metadata.
func brokerInfo[T any](c *Ctx, transport string) *T {
	m := c.Message()
	if m == nil || m.Meta[transport] == nil {
		return nil
	}
	info := new(T)
	if text, err := json.Marshal(m.Meta[transport]); err != nil || decode(text, info) != nil {
		return nil
	}
	return info
}
