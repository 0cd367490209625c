package sdk

import "time"

// MQTTMessage is a message to publish. At most one of JSON, Text and Base64 is its payload.
type MQTTMessage struct {
	Topic  string `json:"topic"`
	JSON   any    `json:"json,omitempty"`
	Text   string `json:"text,omitempty"`
	Base64 []byte `json:"base64,omitempty"`
	QoS    *int   `json:"qos,omitempty"` // nil means 1
	Retain bool   `json:"retain,omitempty"`

	// The following require MQTT 5.
	Headers         map[string]string `json:"headers,omitempty"` // user properties
	ContentType     string            `json:"content_type,omitempty"`
	ResponseTopic   string            `json:"response_topic,omitempty"`
	CorrelationData []byte            `json:"correlation_data,omitempty"`
	Expires         time.Duration     `json:"-"` // 0: never
}

// MQTTPublish publishes through the outgoing connection of that name. With QoS 1 or 2, it
// returns when the broker has confirmed the message.
func (c *Ctx) MQTTPublish(connection string, m MQTTMessage) error {
	return c.Host("mqtt.publish", struct {
		Connection string `json:"connection"`
		MQTTMessage
		ExpiresMS int64 `json:"expires_ms,omitempty"`
	}{connection, m, m.Expires.Milliseconds()}, nil)
}

// MQTTInfo describes a message that an MQTT channel received.
type MQTTInfo struct {
	Topic     string `json:"topic"`
	QoS       int    `json:"qos"`
	Retained  bool   `json:"retained"`  // it was published before the subscription began
	Duplicate bool   `json:"duplicate"` // the broker may have sent it before

	// The following are empty with MQTT 3.1.1.
	Headers         map[string]string `json:"headers"`
	ContentType     string            `json:"content_type"`
	ResponseTopic   string            `json:"response_topic"`
	CorrelationData []byte            `json:"correlation_data"`
}

// MQTT describes the MQTT message of the call; nil if there is none.
func (c *Ctx) MQTT() *MQTTInfo { return brokerInfo[MQTTInfo](c, "mqtt") }
