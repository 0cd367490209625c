package sdk

import "time"

// KafkaInfo describes a record from a Kafka channel.
type KafkaInfo struct {
	KafkaPosition
	Key       string            `json:"key"`
	KeyBase64 []byte            `json:"key_base64"` // instead of Key if that is not UTF-8
	Headers   map[string]string `json:"headers"`    // a value that is not UTF-8 is base64
	Timestamp time.Time         `json:"timestamp"`
	Tombstone bool              `json:"tombstone"` // the record has no value
	SchemaID  int64             `json:"schema_id"` // from the schema registry prefix of a JSON value; 0 without one
}

// Kafka describes the record of the call. It returns nil unless a Kafka channel made the call.
func (c *Ctx) Kafka() *KafkaInfo { return brokerInfo[KafkaInfo](c, "kafka") }
