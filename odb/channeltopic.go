package odb

import (
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	topicBody      = message.Template{Code: "topic_body", Text: "must be auto or json, because the messages of a topic are JSON"}
	asyncBodyLimit = message.Template{Code: "async_body_limit", Text: "must be at most 4MiB with async, because each request is stored in the ODB"}
)

// TransportTopic is the transport of channels that subscribe to a durable topic.
const TransportTopic = "topic"

// MaxTopicMessage is the size limit of a message of a topic or an asynchronous channel, in
// bytes of JSON.
const MaxTopicMessage = 4 << 20

// TopicSource holds the settings of a channel whose messages are stored in the ODB: a
// subscription to a topic, or an asynchronous channel.
type TopicSource struct {
	Name        string   `json:"name" title:"Topic name" help:"The topic to subscribe to. The channel receives every message that is published after its creation, and stores them while it is disabled. Asynchronous channels have no topic name." example:"orders" class:"portable"`
	MaxMessages int      `json:"max_messages" title:"Max backlog messages" help:"How many undelivered messages are stored for the channel, delayed ones included. At the limit, publishers are rejected; nothing is dropped." default:"1000000" min:"1" max:"1000000000" advanced:"true" class:"portable"`
	MaxBytes    Size     `json:"max_bytes" title:"Max backlog size" help:"Total size of the undelivered messages, including about 300 bytes of metadata each. At the limit, publishers are rejected; nothing is dropped." default:"2GiB" advanced:"true" class:"portable"`
	Deduplicate Duration `json:"deduplicate" title:"Deduplication window" help:"A message is ignored if one with the same id or Idempotency-Key was accepted within this period. A topic uses the longest window of its subscriptions. 0s disables deduplication." default:"24h" advanced:"true" class:"portable"`
	Partitions  int      `json:"partitions" title:"Partitions" help:"How many nodes can process the backlog at the same time. Messages with the same key stay in order, also when this number changes." default:"1" min:"1" max:"32" advanced:"true" class:"portable"`
	PushTo      string   `json:"push_to" title:"Push to" help:"The HTTP connection to which the service zato.pubsub.push posts each message." ref:"outgoing" advanced:"true" types:"http" class:"portable"`
}

// Queued reports whether the channel's messages are stored in the ODB before they are processed.
func (s *ChannelSpec) Queued() bool {
	return s.Transport == TransportTopic || s.Async && (s.Transport == TransportHTTP || s.Listens())
}

func (s *ChannelSpec) validateTopic(f *Faults) {
	if s.Topic.Name == "" {
		f.Report("/topic/name", invalid.RequiredExample.New("example", "orders"))
	} else if err := CheckName(s.Topic.Name); err != nil {
		f.Report("/topic/name", message.Of(err))
	}
	if s.Body != "auto" && s.Body != "json" {
		f.Report("/body", topicBody.New())
	}
	if s.Topic.PushTo != "" && s.Service != "zato.pubsub.push" {
		f.Report("/topic/push_to", invalid.Requires.New("other", "service=zato.pubsub.push"))
	}
	s.validateBacklog(f)
}

func (s *ChannelSpec) validateAsync(f *Faults) {
	if !s.Async {
		return
	}
	conflict := func(field string, set bool, why string) {
		if set {
			f.Report(field, invalid.Combined.New("other", "async").Extended(": %s", why))
		}
	}
	conflict("/topic/name", s.Topic.Name != "", "the requests are stored for this channel only; call ctx.publish to reach a topic")
	conflict("/topic/push_to", s.Topic.PushTo != "", "only the messages of a topic can be pushed")
	conflict("/body", s.Body == "blob", "a blob exists only during its request; use binary for content of up to 3MiB")
	conflict("/body", s.Body == "soap", "a SOAP client expects the service's response")
	conflict("/multipart", s.Multipart, "uploaded files exist only during their request")
	conflict("/pass_authorization", s.PassAuth, "credentials are not stored; authenticate callers with a security definition")
	conflict("/status", s.Transport == TransportHTTP && s.Status != 200 && s.Status != 202, "the response is always 202")
	if s.MaxBody > MaxTopicMessage {
		f.Report("/max_body", asyncBodyLimit.New())
	}
	s.validateBacklog(f)
}

func (s *ChannelSpec) validateBacklog(f *Faults) {
	if s.Topic.MaxBytes == 0 {
		f.Report("/topic/max_bytes", invalid.Positive.New())
	}
}
