package sdk

import "time"

// KafkaRecord is a record for an outgoing Kafka connection. It has exactly one of JSON, Text, Base64,
// Blob and Tombstone, and at most one of Key and KeyBase64.
type KafkaRecord struct {
	Topic     string `json:"topic,omitempty"` // by default, the connection's
	Key       string `json:"key,omitempty"`
	KeyBase64 []byte `json:"key_base64,omitempty"`

	JSON      any    `json:"json,omitempty"`
	Text      string `json:"text,omitempty"`
	Base64    []byte `json:"base64,omitzero"`
	Blob      *Blob  `json:"blob,omitempty"`
	Tombstone bool   `json:"tombstone,omitempty"` // deletes the key from a compacted topic

	Headers   map[string]string `json:"headers,omitempty"`
	Partition *int32            `json:"partition,omitempty"` // by default, it follows from the key
}

// KafkaPosition is where a record is stored.
type KafkaPosition struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Offset    int64  `json:"offset"`
}

// KafkaPublish publishes a record and returns when all in-sync replicas have it.
func (c *Ctx) KafkaPublish(connection string, r KafkaRecord) (at KafkaPosition, err error) {
	err = c.Host("kafka.publish", struct {
		Connection string `json:"connection"`
		KafkaRecord
	}{connection, r}, &at)
	return at, err
}

// KafkaInfo describes a record from a Kafka channel.
type KafkaInfo struct {
	KafkaPosition
	Key       string            `json:"key"`
	KeyBase64 []byte            `json:"key_base64"` // instead of Key if that is not UTF-8
	Headers   map[string]string `json:"headers"`    // a value that is not UTF-8 is base64
	Timestamp time.Time         `json:"timestamp"`
	Tombstone bool              `json:"tombstone"` // the record has no value
}

// Kafka describes the record of the call. It returns nil unless a Kafka channel made the call.
func (c *Ctx) Kafka() *KafkaInfo { return brokerInfo[KafkaInfo](c, "kafka") }
