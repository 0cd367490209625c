package odb

import (
	"strconv"
	"strings"

	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	amqpQueueArgument = message.Template{Code: "amqp_queue_argument", Text: "is not allowed; set amqp.queue_type instead"}
	amqpQueueReserved = message.Template{Code: "amqp_queue_reserved", Text: "cannot be declared, because the broker reserves names that start with amq."}
)

// AMQPSource holds the settings of a channel with the transport amqp.
type AMQPSource struct {
	Queue       string `json:"queue" title:"Queue" help:"Name of the queue to consume." required:"true" example:"orders" class:"portable"`
	Prefetch    int    `json:"prefetch" title:"Prefetch" help:"How many unacknowledged messages the broker sends to one node. 0 means the same as max_in_flight. A higher value increases throughput and memory use." min:"0" max:"10000" advanced:"true" class:"portable"`
	OrderBy     string `json:"order_by" title:"Order by" help:"Which messages a node processes one at a time, in order: those with the same routing key, or those with the same value of a header." enum:"none,routing_key,header" default:"none" advanced:"true" class:"portable"`
	OrderHeader string `json:"order_header" title:"Ordering header" help:"Name of the header that holds the ordering key." when:"order_by=header" required:"true" example:"customer" advanced:"true" class:"portable"`
	Reply       bool   `json:"reply" title:"Reply" help:"If a message has the reply_to property, send the service's response or error to that queue." default:"true" advanced:"true" class:"portable"`

	DeliveryLimit int `json:"delivery_limit" title:"Delivery limit" help:"The delivery limit of the quorum queue, above which the broker drops a message. Messages become dead letters shortly before it. 0 means the limit that the channel declared, or else the broker's default; -1 means that the queue has none." min:"-1" max:"1000000000" advanced:"true" class:"portable"`

	Declare      bool              `json:"declare" title:"Declare the queue" help:"Create the queue as a durable queue if it does not exist." class:"portable"`
	QueueType    string            `json:"queue_type" title:"Queue type" help:"Type of the declared queue. Quorum queues are replicated and count deliveries. Set stream for an existing stream too: one node then consumes it and stores its offset." enum:"classic,quorum,stream" default:"classic" advanced:"true" class:"portable"`
	StartOffset  int64             `json:"start_offset" title:"Start offset" help:"Where the channel starts in the stream until it has stored an offset. 0 is the oldest message." when:"queue_type=stream" min:"0" max:"9007199254740991" advanced:"true" class:"site"`
	Arguments    map[string]string `json:"arguments" title:"Queue arguments" help:"Arguments of the declared queue, such as x-max-length. Integers, true and false are sent with their type." advanced:"true" class:"portable"`
	Exchange     string            `json:"exchange" title:"Exchange" help:"Bind the queue to this exchange." advanced:"true" class:"portable"`
	ExchangeType string            `json:"exchange_type" title:"Exchange type" help:"existing: the exchange must exist; any other value creates a durable exchange of that type if it does not." enum:"existing,direct,topic,fanout" default:"existing" advanced:"true" class:"portable"`
	RoutingKeys  []string          `json:"routing_keys" title:"Binding keys" help:"Routing keys or patterns that bind the queue to the exchange. If empty, the queue's name is used. Removing a key here does not remove its binding." example:"orders.#" advanced:"true" class:"portable"`
}

func (s *ChannelSpec) validateAMQP(f *Faults) {
	a := &s.AMQP
	checkAMQPName(f, "/amqp/queue", a.Queue)
	checkAMQPName(f, "/amqp/exchange", a.Exchange)
	for i, key := range a.RoutingKeys {
		checkAMQPName(f, "/amqp/routing_keys/"+strconv.Itoa(i), key)
	}
	for _, name := range sortedKeys(a.Arguments) {
		checkAMQPName(f, "/amqp/arguments/"+escapePointer(name), name)
		if name == "x-queue-type" {
			f.Report("/amqp/arguments/"+name, amqpQueueArgument.New())
		}
	}
	if a.Prefetch != 0 && a.Prefetch < s.MaxInFlight {
		f.Report("/amqp/prefetch", prefetchTooSmall.New("min", strconv.Itoa(s.MaxInFlight)))
	}
	if a.Declare && strings.HasPrefix(a.Queue, "amq.") {
		f.Report("/amqp/queue", amqpQueueReserved.New())
	}
	requires := func(field string, set bool, other string, present bool) {
		if set && !present {
			f.Report("/amqp/"+field, invalid.Requires.New("other", "amqp."+other))
		}
	}
	requires("queue_type", a.QueueType == "quorum", "declare", a.Declare)
	requires("arguments", len(a.Arguments) > 0, "declare", a.Declare)
	requires("routing_keys", len(a.RoutingKeys) > 0, "exchange", a.Exchange != "")
	requires("exchange_type", a.ExchangeType != "existing" && a.ExchangeType != "", "exchange", a.Exchange != "")
}
