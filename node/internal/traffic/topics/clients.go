package topics

import (
	"context"
	"maps"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

const (
	kindClient = "pubsub"
	// pullDedupWindow is the deduplication window of a topic that has only pull subscriptions.
	pullDedupWindow = 24 * time.Hour
)

// Client is a pubsub definition: the permissions and pull subscriptions of one API client. It is immutable.
type Client struct {
	odb.Named[*odb.PubSubSpec]
	publish, denyPublish, subscribe patterns
	channels                        channelAccess
	queues                          map[string]*pullQueue // by lowercase topic
}

// MayPublish reports whether a pattern allows publishing to topic, and whether an exception denies it.
func (c *Client) MayPublish(topic string) (allowed, denied bool) {
	return c.publish.match(topic), c.denyPublish.match(topic)
}

// MaySubscribe reports whether the client may subscribe itself to topic.
func (c *Client) MaySubscribe(topic string) bool { return c.subscribe.match(topic) }

// Pulls reports whether the client has an active subscription to topic or, if topic is empty, to any topic.
func (c *Client) Pulls(topic string) bool {
	return c.queues[strings.ToLower(topic)] != nil || topic == "" && len(c.queues) > 0
}

// queueID returns the queue of a subscription. It survives renaming the client.
func (c *Client) queueID(topic string) string {
	created, _ := odb.IDTime(c.ID)
	return odb.DerivedID(created, c.ID+"/"+strings.ToLower(topic), 0)
}

func newClient(d odb.Named[*odb.PubSubSpec]) *Client {
	c := &Client{
		Named: d, queues: map[string]*pullQueue{}, channels: newChannelAccess(d.S.Publish, d.S.DenyPublish),
		publish: compilePatterns(d.S.Publish), denyPublish: compilePatterns(d.S.DenyPublish), subscribe: compilePatterns(d.S.Subscribe),
	}
	permitted := slices.DeleteFunc(slices.Clone(d.S.Subscribed), func(topic string) bool { return !c.MaySubscribe(topic) })
	for _, topic := range slices.Concat(d.S.Topics, permitted) {
		topic = strings.ToLower(topic)
		c.queues[topic] = &pullQueue{id: c.queueID(topic), topic: topic, client: c}
	}
	return c
}

// pullQueue stores the messages of one topic for one client.
type pullQueue struct {
	id, topic string
	client    *Client
}

// describe adds the subscription's settings to the state of its queue. It is listed as pubsub/CLIENT/TOPIC,
// which no channel can be named.
func (q *pullQueue) describe(s topicapi.Subscription) topicapi.Subscription {
	s.Channel, s.Topic, s.State = q.client.Key()+"/"+q.topic, q.topic, topicapi.SubscriptionActive
	s.MaxMessages, s.MaxBytes = int64(q.client.S.MaxMessages), int64(q.client.S.MaxBytes)
	if !q.client.S.Enabled {
		s.State = topicapi.SubscriptionDisabled
	}
	return s
}

func (q *pullQueue) problems(s topicapi.Subscription) []odb.Problem {
	if !nearlyFull(s) {
		return nil
	}
	return []odb.Problem{{Kind: kindClient, Name: q.client.Name, Reason: "the backlog of the topic " + q.topic +
		" is at least 80% full, and publishers are rejected at the limit; check that the client pulls its messages, or raise max_messages and max_bytes"}}
}

// clientTable indexes the clients of one configuration snapshot. It is immutable.
type clientTable struct {
	byName       map[string]*Client
	byCredential map[string]*Client // enabled clients only
	credentials  []string           // the keys of byCredential
	queues       map[string]*pullQueue
	topics       map[string][]odb.QueueLimit // by lowercase topic
}

// newClientTable reuses the compiled patterns of the clients that are unchanged since previous.
func newClientTable(snap *odb.Snapshot, previous clientTable) clientTable {
	t := clientTable{byName: map[string]*Client{}, byCredential: map[string]*Client{}, queues: map[string]*pullQueue{}, topics: map[string][]odb.QueueLimit{}}
	for _, d := range odb.Each[*odb.PubSubSpec](snap) {
		c := previous.byName[d.Name]
		if c == nil || c.ID != d.ID || c.Version != d.Version || !reflect.DeepEqual(c.S, d.S) {
			c = newClient(d)
		}
		t.byName[d.Name] = c
		if d.S.Enabled && d.S.Security != "" {
			t.byCredential[d.S.Security] = c
		}
		for topic, q := range c.queues {
			t.queues[q.id] = q
			t.topics[topic] = append(t.topics[topic], odb.QueueLimit{Queue: q.id, MaxMessages: int64(d.S.MaxMessages), MaxBytes: int64(d.S.MaxBytes)})
		}
	}
	t.credentials = slices.Sorted(maps.Keys(t.byCredential))
	return t
}

// Sync waits until the node has applied the latest configuration, so that subscriptions and permissions
// that changed on another node are in effect. The error is a [*service.Error].
func (m *Manager) Sync(ctx context.Context) error {
	if err := m.awaitLatestConfig(ctx); err != nil {
		return retryLaterError("the configuration cannot be read", err)
	}
	return nil
}

// Identify passes the credentials of the enabled clients to authenticate, and returns the client of
// the credential that it selects.
func (m *Manager) Identify(authenticate func(credentials []string) (string, error)) (*Client, error) {
	t := m.routes.Load().clients
	credential, err := authenticate(t.credentials)
	return t.byCredential[credential], err
}

// Client returns the named client, or nil.
func (m *Manager) Client(name string) *Client { return m.routes.Load().clients.byName[name] }

// PushTarget returns the topic.push_to and zato settings of the named channel.
func (m *Manager) PushTarget(channel string) (connection string, zato map[string]string) {
	if snap := m.routes.Load().snap; snap != nil {
		if spec, ok := odb.Find[*odb.ChannelSpec](snap, "channel", channel); ok {
			return spec.Topic.PushTo, spec.Zato
		}
	}
	return "", nil
}

// retryLaterError omits the cause from the text, because it can contain host names.
func retryLaterError(what string, cause error) *service.Error {
	e := service.Errorf(http.StatusServiceUnavailable, CodeUnavailable, "%s because the ODB is unavailable, overloaded or not writable; try again later", what)
	e.Cause = cause
	return e
}

// patterns is a compiled list of topic patterns.
type patterns []*regexp.Regexp

// withinSegment is the translation of *.
const withinSegment = `[^./]*`

// wildcards translates a quoted pattern. ** next to a dot also matches no segment at all.
var wildcards = strings.NewReplacer(`\.\*\*`, `(\..*)?`, `\*\*\.`, `(.*\.)?`, `\*\*`, `.*`, `\*`, withinSegment)

func compilePatterns(list []string) (all patterns) {
	for _, pattern := range list {
		// Only invalid UTF-8 fails to compile, and such a pattern matches nothing.
		if re, err := regexp.Compile("^" + wildcards.Replace(regexp.QuoteMeta(strings.ToLower(pattern))) + "$"); err == nil {
			all = append(all, re)
		}
	}
	return all
}

func (p patterns) match(topic string) bool {
	topic = strings.ToLower(topic)
	return slices.ContainsFunc(p, func(re *regexp.Regexp) bool { return re.MatchString(topic) })
}

// Matches reports whether one of the patterns of a pubsub definition matches topic.
func Matches(list []string, topic string) bool { return compilePatterns(list).match(topic) }
