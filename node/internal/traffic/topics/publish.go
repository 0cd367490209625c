package topics

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

const (
	opPublish = "topic.publish"
	maxDelay  = 366 * 24 * time.Hour
	// asyncChannelTopicPrefix prefixes the internal topic of an asynchronous HTTP channel. Users' topic names cannot contain a slash.
	asyncChannelTopicPrefix = "channel/"
)

// Effects declares what the operations on topics do.
var Effects = effect.Declarations{
	"topic.publish": effect.Writes,
}

// Operations returns the host operation that services invoke as ctx.publish.
func (m *Manager) Operations() map[string]service.Operation {
	return map[string]service.Operation{opPublish: m.opPublish}
}

// opPublish implements the topic.publish host operation.
func (m *Manager) opPublish(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
	var in struct {
		Topic string          `json:"topic"`
		Body  json.RawMessage `json:"body"`
		ID    string          `json:"id"`
		Key   string          `json:"key"`
		Delay string          `json:"delay"`
		Zato  *Properties     `json:"zato"` // set by the Zato shim
		Keys  []trace.Key     `json:"keys"` // set by the queue of an integration's target: those of the message's record
	}
	if err := service.DecodeArgs(opPublish, args, &in); err != nil {
		return nil, err
	}
	span := c.BeginOperation(in.Topic[:min(len(in.Topic), 4*odb.MaxName)], opPublish)
	origin := traceOriginOf(c, span) //nolint:contextcheck // Lead only writes headers
	origin.Keys = withRecordKeys(inheritedKeys(c.Keys(), in.Body), in.Keys, c.Mask)
	if in.Zato != nil {
		in.Zato.Publisher, in.Zato.External = c.Service, false
	}
	out, err := m.publish(ctx, in.Topic, topicapi.Publish{Body: in.Body, ID: in.ID, Key: in.Key, Delay: in.Delay}, origin, in.Zato)
	c.Exchange.End(span, service.AsError(err).Fault())
	c.NoteUse(service.UseTopic, odb.CleanName(in.Topic), err)
	return out, err
}

// traceOriginOf returns the correlation ID, trace headers and sampling decision to store with a message that the call c publishes.
func traceOriginOf(c *service.Call, span int) connector.Origin {
	o := connector.Origin{CID: c.CID, Trace: http.Header{}, Sampling: c.Exchange.Sampling(), Agent: c.Agent()}
	c.Exchange.Lead(span, o.Trace)
	return o
}

// Publish stores a message for every subscription of a topic, and returns once it is durable.
// The error is a [*service.Error].
func (m *Manager) Publish(ctx context.Context, cid, topic string, request topicapi.Publish) (topicapi.Published, error) {
	return m.publish(ctx, topic, request, connector.Origin{CID: cid, External: true}, nil)
}

func (m *Manager) publish(ctx context.Context, topic string, request topicapi.Publish, origin connector.Origin, zato *Properties) (topicapi.Published, error) {
	topic = odb.CleanName(topic)
	delay, err := validatePublish(topic, request)
	if err != nil {
		return topicapi.Published{}, m.metrics.countRejected(err)
	}
	var to *publishTarget
	if zato != nil {
		to, err = m.resolveZato(ctx, topic, zato)
	} else {
		to, err = m.resolve(ctx, topic, topic, false)
	}
	if err != nil {
		return topicapi.Published{}, m.metrics.countRejected(err)
	}
	if len(request.Body) == 0 {
		request.Body = json.RawMessage("null")
	}
	out, err := m.store(ctx, to, &header{ID: request.ID, Topic: topic, Key: request.Key, Origin: origin, Zato: zato}, request.Body, delay)
	return out, m.metrics.countRejected(err)
}

// validatePublish validates a publication and returns its delay.
func validatePublish(topic string, request topicapi.Publish) (time.Duration, error) {
	if len(topic) > 4*odb.MaxName {
		return 0, invalidPublishError("the topic's name has more than %d characters", odb.MaxName)
	}
	if err := odb.CheckName(topic); err != nil {
		return 0, invalidPublishError("invalid topic: %v", err)
	}
	if len(request.ID) > odb.MaxMessageID || len(request.Key) > odb.MaxMessageID {
		return 0, invalidPublishError("id and key can have at most %d bytes each", odb.MaxMessageID)
	}
	if !utf8.ValidString(request.ID) || strings.ContainsFunc(request.ID, unicode.IsControl) {
		return 0, invalidPublishError("the id %q contains a control character or is not UTF-8", request.ID)
	}
	if request.Delay == "" {
		return 0, nil
	}
	delay, err := odb.ParseDuration(request.Delay)
	if err != nil || delay < 0 || delay.Std() > maxDelay {
		return 0, invalidPublishError("delay must be a duration from 0s to 366d, such as 10m, got %.40q", request.Delay)
	}
	return delay.Std(), nil
}

// resolve returns the queues that subscribe to a topic. If it finds none, it waits for the latest
// configuration and looks again, because the first subscription may just have been created. The
// arguments are those of [routingTable.target].
func (m *Manager) resolve(ctx context.Context, topic, pulled string, anyCase bool) (*publishTarget, error) {
	if to := m.routes.Load().target(topic, pulled, anyCase); to != nil {
		return to, nil
	}
	if err := m.awaitLatestConfig(ctx); err != nil {
		return nil, unavailableError(err)
	}
	if to := m.routes.Load().target(topic, pulled, anyCase); to != nil {
		return to, nil
	}
	return nil, notStoredError(http.StatusServiceUnavailable, CodeNoSubscription,
		"the message was not stored because the topic %s has no subscription; check the name, or create a channel with transport=topic and topic.name=%s", topic, topic)
}

// target returns the queues of the channels that subscribe to topic and of the clients that pull the topic
// named pulled, or nil if there are none. With anyCase, it ignores the case of topic if no channel matches exactly.
func (r *routingTable) target(topic, pulled string, anyCase bool) *publishTarget {
	channels, pulls := r.topics[topic], r.clients.topics[strings.ToLower(pulled)]
	if channels == nil && anyCase {
		channels = r.folded[strings.ToLower(topic)]
	}
	if len(pulls) == 0 {
		return channels
	}
	channels = cmp.Or(channels, &publishTarget{name: topic, dedupWindow: pullDedupWindow, pullOnly: true})
	return &publishTarget{name: channels.name, queues: slices.Concat(channels.queues, pulls), dedupWindow: channels.dedupWindow, pullOnly: channels.pullOnly}
}

// awaitLatestConfig returns once the manager has applied the latest stored configuration.
func (m *Manager) awaitLatestConfig(ctx context.Context) error {
	if m.cfg.Configuration == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, odbTimeout)
	defer cancel()
	revision, err := m.cfg.Configuration.Revision(ctx)
	if err != nil {
		return err
	}
	return m.cfg.Await(ctx, revision)
}

// DeferDelivery queues the request of an asynchronous HTTP channel for later processing, and returns its message
// ID. It ignores a call whose key the channel has accepted, or fails with [CodeKeyReused] if the digests differ.
func (m *Manager) DeferDelivery(ctx context.Context, channel odb.Named[*odb.ChannelSpec], c *service.Call, key DeliveryKey) (topicapi.Published, error) {
	span := c.Exchange.BeginOperation(trace.Root, channel.Name, opPublish)
	h := &header{Origin: traceOriginOf(c, span)} //nolint:contextcheck // Lead only writes headers
	h.ID, h.HTTP, h.User = key.ID, c.HTTP, c.User
	if m.cfg.Upgrading == nil || !m.cfg.Upgrading() {
		h.digest = key.Digest
	}
	target := (&publishTarget{name: asyncChannelTopicPrefix + channel.ID}).add(channel)
	target.dedupWindow = key.Window
	out, err := m.store(ctx, target, h, c.Input, 0)
	c.Exchange.End(span, service.AsError(err).Fault())
	return out, m.metrics.countRejected(err)
}

// HasDelivery reports whether [Manager.DeferDelivery] would ignore id. It stores nothing.
func (m *Manager) HasDelivery(ctx context.Context, channelID, id string) (bool, error) {
	queues, err := m.cfg.Store.QueueStates(ctx)
	if err != nil || !slices.ContainsFunc(queues, func(q odb.QueueState) bool { return q.Queue == channelID }) {
		return false, err
	}
	// The ODB cannot look up an ID, but it reports a duplicate before it rejects a message that does not fit.
	outcome, err := m.writer.writeOne(ctx, odb.Publication{
		Topic: asyncChannelTopicPrefix + channelID, ID: id, Remember: time.Second,
		Queues: []odb.QueueLimit{{Queue: channelID, MaxBytes: 1}}, Body: []byte("probe"),
	}, false)
	return outcome.Duplicate, err
}

// Enqueue stores a message that the listener of an asynchronous channel has received, and returns
// once it is durable. The error is a [*service.Error].
func (m *Manager) Enqueue(ctx context.Context, channel odb.Named[*odb.ChannelSpec], d *connector.Delivery) error {
	h := &header{Type: d.Type, Meta: d.Meta}
	if d.Repeatable {
		h.ID = d.ID
	}
	_, err := m.store(ctx, (&publishTarget{name: asyncChannelTopicPrefix + channel.ID}).add(channel), h, d.Body, 0)
	return m.metrics.countRejected(err)
}

// store writes a message to the target's queues, and returns once it is durable. If h has no ID, store
// generates one and does not deduplicate the message.
func (m *Manager) store(ctx context.Context, target *publishTarget, h *header, body []byte, delay time.Duration) (topicapi.Published, error) {
	if len(body) > odb.MaxTopicMessage {
		return topicapi.Published{}, tooLargeError("the message", len(body), odb.MaxTopicMessage)
	}
	p := odb.Publication{Topic: target.name, Queues: target.queues, Delay: delay}
	if h.ID != "" {
		p.ID, p.Remember, p.Digest = h.ID, target.dedupWindow, h.digest
	} else {
		h.ID = odb.NewID()
	}
	h.Published = m.cfg.Now().UTC().Truncate(time.Millisecond)
	var err error
	if p.Body, err = encode(h, body); err != nil {
		return topicapi.Published{}, service.AsError(err)
	}
	outcome, err := m.writer.writeOne(ctx, p, m.forwarder.accepts(ctx, p, target.dedupWindow))
	if err != nil {
		m.recordDiskShortage(service.AsError(err).Cause, len(p.Body)*len(p.Queues))
		return topicapi.Published{}, err
	}
	if outcome.Conflict {
		return topicapi.Published{}, notStoredError(http.StatusUnprocessableEntity, CodeKeyReused, "the request was not stored because its Idempotency-Key was accepted with other content")
	}
	if q := m.routes.Load().clients.queues[outcome.Full]; q != nil {
		return topicapi.Published{}, notStoredError(http.StatusServiceUnavailable, CodeFull,
			"the message was not stored because the backlog of the pub/sub client %s is full; try again later, or raise its max_messages and max_bytes", q.client.Name)
	}
	if outcome.Full != "" {
		return topicapi.Published{}, notStoredError(http.StatusServiceUnavailable, CodeFull,
			"the message was not stored because the backlog of the channel %s is full; try again later, or raise its topic.max_messages and topic.max_bytes",
			cmp.Or(m.routes.Load().channels[outcome.Full].Name, outcome.Full))
	}
	m.metrics.countAccepted(h.Topic, outcome.Duplicate)
	return topicapi.Published{ID: h.ID, Duplicate: outcome.Duplicate}, nil
}
