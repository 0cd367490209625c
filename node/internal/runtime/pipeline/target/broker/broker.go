// Package broker is the target that publishes to a topic of the node, or to an AMQP, Kafka or MQTT broker.
package broker

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Options are the settings of a publish target.
type Options struct {
	Broker     string `json:"broker"` // topic, amqp, kafka or mqtt
	Connection string `json:"connection,omitzero"`
	// Exchange replaces that of an AMQP connection. An empty one is the broker's default exchange.
	Exchange *string `json:"exchange,omitzero"`
}

const (
	maxRoutingKey = 255
	maxKafkaTopic = 249
	lineBreaks    = "\n\r\u2028\u2029"
)

var invalidTopic = reject.Reason{Code: "topic_invalid", Text: "{value} is not a valid name for this broker"}

// New returns a writer that publishes each result, {topic, key, json}. Except in MQTT, the idempotency key identifies the
// message.
func New(options Options) pipeline.Writer {
	var connection any
	if options.Connection != "" {
		connection = options.Connection
	}
	start := func(run *pipeline.Run) (pipeline.Send, error) {
		return func(result any, key, _ string) (any, error) {
			_, err := run.Do(options.operation(value.AsObject(result), key))
			return nil, run.Rejecting(err, pipeline.Unsendable)
		}, nil
	}
	return pipeline.Writer{
		Request: &pipeline.RequestWriter{Start: start},
		Check:   options.check,
		Intent:  &pipeline.Intent{Kind: "publish", Settings: value.Of("broker", options.Broker, "connection", connection, "exchange", options.exchange())},
	}
}

func (o *Options) exchange() any {
	if o.Exchange == nil {
		return nil
	}
	return *o.Exchange
}

func (o *Options) check(_ *pipeline.Run, result any) error {
	if !o.isTopic(value.String(value.Get(result, "topic"))) {
		return invalidTopic.New("value", reject.Values(value.AsObject(result), "topic"))
	}
	return pipeline.CheckNoBlob(value.Get(result, "json"))
}

func (o *Options) isTopic(name string) bool {
	switch o.Broker {
	case "topic":
		return strings.Trim(name, lineBreaks) != ""
	case "kafka": // an empty one selects that of the connection
		return len(name) <= maxKafkaTopic && !strings.ContainsFunc(name, func(r rune) bool { return !isKafkaCharacter(r) })
	case "mqtt":
		return name != "" && !strings.ContainsFunc(name, func(r rune) bool { return r == '+' || r == '#' || unicode.IsControl(r) })
	}
	return value.Length(name) <= maxRoutingKey && !strings.ContainsAny(name, lineBreaks)
}

func isKafkaCharacter(r rune) bool {
	return r < utf8.RuneSelf && (unicode.IsLetter(r) || unicode.IsDigit(r)) || r == '_' || r == '.' || r == '-'
}

// operation returns the operation that publishes a result.
func (o *Options) operation(result *value.Object, id string) (op string, args *value.Object) {
	topic, body := result.Get("topic"), result.Get("json")
	var key any
	if given := value.Or(result.Get("key"), ""); given != "" {
		key = value.String(given)
	}
	switch o.Broker {
	case "topic":
		return "topic.publish", value.Of("id", id, "key", key, "topic", topic, "body", value.Or(body, value.Null))
	case "kafka":
		headers := value.Of("idempotency-key", id)
		return "kafka.publish", value.Of("topic", topic, "json", body, "headers", headers, "key", key, "connection", o.Connection)
	case "mqtt":
		return "mqtt.publish", value.Of("topic", topic, "json", body, "connection", o.Connection)
	}
	return "amqp.publish", value.Of("json", body, "id", id, "mandatory", true, "exchange", o.exchange(), "routing_key", topic, "connection", o.Connection)
}
