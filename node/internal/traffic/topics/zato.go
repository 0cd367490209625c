package topics

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/safename"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

const (
	// serviceTopicPrefix starts the name of the topic and channel that deliver what is published to a service's name.
	serviceTopicPrefix = "zato.s.to."
	// PushMeta is the key in [service.Message.Meta] under which a channel passes a [Message] without its
	// body, if the channel has topic.push_to or the message has a DataClass.
	PushMeta = "zato"

	defaultPriority = 5
	maxPriority     = 9
	maxExpiration   = 100 * 366 * 24 * 3600 // seconds
)

// Properties are the attributes that Zato's API adds to a message.
type Properties struct {
	Topic       string `json:"topic"`                // Zato's name, which need not be a valid name here
	Priority    *int   `json:"priority,omitempty"`   // 0 to 9; see [Message.Rank]
	Expiration  int64  `json:"expiration,omitempty"` // seconds after which it can no longer be pulled; 0 means never
	CorrelID    string `json:"correl_id,omitempty"`
	InReplyTo   string `json:"in_reply_to,omitempty"`
	ExtClientID string `json:"ext_client_id,omitempty"`
	PubTime     string `json:"pub_time,omitempty"` // as the publisher stated it
	Publisher   string `json:"publisher,omitempty"`
	DataClass   string `json:"data_class,omitempty"` // the module and name of the published model
	External    bool   `json:"external,omitempty"`   // the publisher is an API client, not a service

	client *Client // set while an external message is published
}

// Message is a stored message as Zato's API presents it.
type Message struct {
	Properties
	ID       string          `json:"id"`
	CID      string          `json:"cid"`
	Seq      int64           `json:"seq"`
	Received time.Time       `json:"received"`
	Body     json.RawMessage `json:"-"`
}

func messageOf(h *header, seq int64, body []byte) Message {
	return Message{Properties: *cmp.Or(h.Zato, &Properties{Topic: h.Topic}), ID: h.ID, CID: h.CID, Seq: seq, Received: h.Published, Body: body}
}

// Rank returns the message's priority, or the default if it is absent or out of range. Higher ones are pulled first.
func (m Message) Rank() int {
	if m.Priority == nil || *m.Priority < 0 || *m.Priority > maxPriority {
		return defaultPriority
	}
	return *m.Priority
}

func (m Message) expired(now time.Time) bool {
	return m.Expiration > 0 && now.After(m.Received.Add(time.Duration(m.Expiration)*time.Second))
}

// IsExternal reports whether API clients can use a topic. The topics of services are internal.
func IsExternal(topic string) bool {
	name := strings.ToLower(safename.From(topic))
	return name != "" && !strings.HasPrefix(name, serviceTopicPrefix)
}

// PublishFor stores a message that the call c received from an API client. The error is a [*service.Error].
func (m *Manager) PublishFor(ctx context.Context, c *service.Call, client *Client, body json.RawMessage, p Properties) (topicapi.Published, error) {
	topic := safename.From(p.Topic)
	p.External, p.client = true, client
	span := c.BeginOperation(topic, opPublish)
	origin := traceOriginOf(c, span) //nolint:contextcheck // Lead only writes headers
	origin.Keys, origin.External = inheritedKeys(c.Keys(), body), true
	out, err := m.publish(ctx, topic, topicapi.Publish{Body: body}, origin, &p)
	c.Exchange.End(span, service.AsError(err).Fault())
	if err == nil { // clients choose the names, so only those with a subscription may appear in the flow map
		c.NoteUse(service.UseTopic, topic, nil)
	}
	return out, err
}

// resolveZato is like [Manager.resolve], but ignores case. If a service publishes to a name that has no
// subscription and belongs to a service, resolveZato creates a channel for that service.
func (m *Manager) resolveZato(ctx context.Context, topic string, p *Properties) (*publishTarget, error) {
	p.Expiration = min(p.Expiration, maxExpiration)
	if p.External {
		to, err := m.resolve(ctx, topic, p.Topic, true)
		if err == nil && !to.pullOnly && !p.client.channels.permits(p.Topic) {
			return nil, service.Errorf(http.StatusForbidden, "forbidden",
				"Permission denied: %s is delivered as the topic %s; check the client's publish and deny_publish for that name", p.Topic, topic)
		}
		return to, err
	}
	if len(m.routes.Load().clients.byName) > 0 { // a client may just have subscribed on another node
		if err := m.awaitLatestConfig(ctx); err != nil {
			return nil, unavailableError(err)
		}
	}
	to, err := m.resolve(ctx, topic, p.Topic, true)
	if err == nil || service.AsError(err).Code != CodeNoSubscription || !m.routes.Load().defines("service", p.Topic) {
		return to, err
	}
	name := safename.From(serviceTopicPrefix + p.Topic)
	if !m.routes.Load().defines("channel", name) {
		by := odb.Actor{Name: "service " + p.Publisher, Source: "pubsub"}
		err := m.commit(ctx, by, "publish to the service "+p.Topic, func(r *routingTable) (*odb.Change, error) {
			if r.defines("channel", name) {
				return nil, nil
			}
			return creation("channel", name, map[string]any{
				"transport": odb.TransportTopic, "topic": map[string]string{"name": name}, "service": p.Topic, "max_body": "4MiB",
				"description": "Created automatically for messages that are published to the service's name.",
			})
		})
		if err != nil {
			return nil, unavailableError(err)
		}
	}
	return m.resolve(ctx, name, name, false)
}

func (r *routingTable) defines(kind, name string) (ok bool) {
	if r.snap != nil {
		_, ok = r.snap.Get(kind, name)
	}
	return ok
}
