package mqtt

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb"
)

// reportDrops is how long a dropped message remains a problem of the channel.
const reportDrops = 10 * time.Minute

// Why messages are dropped.
const (
	dropOverflow = "buffer_full"
	dropFilter   = "filter_removed"
	dropClosed   = "disconnected"
)

var (
	errReturned = errors.New("reconnecting, so that the broker redelivers a message that was not processed")
	errOverrun  = errors.New("reconnecting, because the broker sent more unacknowledged data than mqtt.prefetch allows; lower its limit of in-flight messages")
)

// source is the session of one channel.
type source struct {
	link       *link
	channel    connector.Subscription
	log        *slog.Logger
	wire       *wire
	session    *session
	clientID   string
	buffer     *readings.Buffer // also records the gaps of a channel without a disk buffer; can be nil
	unwatch    func()           // ends that recording
	downgrades []connector.Stuck
	changed    chan struct{} // wakes Next

	acking sync.Mutex // keeps acknowledgements in order; taken before mu

	mu       sync.Mutex
	queue    []*entry // not yet handed to the runner
	unacked  []*entry // QoS 1, in the order of arrival
	inFlight map[uint16]bool
	bytes    [2]int64 // of the QoS 0 messages in queue, and of unacked
	overrun  bool     // a QoS 1 message was left to the broker, so all later ones must be too
	returned bool
	drops    map[string]drops

	received          int // QoS 1 messages
	peak, sampledPeak int // the greatest length of unacked, now and at the last call of flow
}

// entry is a received message.
type entry struct {
	*message
	size    int // of the payload as published
	cost    int64
	arrived time.Time
	large   bool // oversized and above maxSmall
	skip    bool // is acknowledged without being delivered
	settled bool
	receipt string // with a disk buffer and QoS 1
}

type drops struct {
	count int
	last  time.Time
}

func newSource(l *link, channel connector.Subscription, w *wire) *source {
	buffer, _ := channel.Buffer.(*readings.Buffer)
	return &source{
		buffer: buffer, unwatch: func() {},
		link: l, channel: channel, wire: w, log: l.host.Log().With("channel", channel.Name),
		changed: make(chan struct{}, 1), inFlight: map[uint16]bool{}, drops: map[string]drops{},
	}
}

// receive queues a message. It never blocks, or responses to keep-alives would not be read.
func (s *source) receive(m *message) {
	e, rules := s.entryOf(m), &s.channel.S.MQTT
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.wake()
	class := min(m.qos, 1)
	if e.large && !slices.ContainsFunc(s.unacked, func(other *entry) bool { return other.large }) {
		e.cost -= int64(cap(m.payload)) // one such message does not count, so it causes no reconnect
	}
	exceeds := func(limit int64) bool { return s.bytes[class] > 0 && s.bytes[class]+e.cost > limit }
	switch {
	case m.qos == 0 && exceeds(int64(rules.Buffer)):
		s.drop(dropOverflow, 1)
		return
	case m.qos == 0:
	case s.inFlight[m.packetID]: // some brokers repeat a message that is not acknowledged quickly
		return
	case s.overrun || exceeds(int64(s.Prefetch())*(int64(s.channel.S.MaxBody)+headerRoom)+maxSmall):
		s.overrun = true
		return
	default:
		s.inFlight[m.packetID] = true
		s.unacked = append(s.unacked, e)
		s.received, s.peak = s.received+1, max(s.peak, len(s.unacked))
	}
	if e.skip = m.retain && rules.Retained == "ignore"; !e.skip && s.unwanted(m.topic) {
		e.skip = true
		s.drop(dropFilter, 1)
	}
	s.bytes[class] += e.cost
	s.queue = append(s.queue, e)
}

// unwanted reports whether a message belongs to a filter that was removed from a shared
// subscription while this node was down. Filters with $ can have a broker-specific meaning.
func (s *source) unwanted(topic string) bool {
	rules := &s.channel.S.MQTT
	return rules.SharedGroup != "" && !slices.ContainsFunc(rules.Topics, func(filter string) bool {
		return strings.HasPrefix(filter, "$") || matches(filter, topic)
	})
}

func (s *source) wake() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

// drop counts lost messages. The caller holds mu.
func (s *source) drop(why string, count int) {
	d := s.drops[why]
	if time.Since(d.last) > reportDrops {
		s.log.Warn("dropping MQTT messages", "reason", why, "count", count)
	}
	s.drops[why] = drops{d.count + count, time.Now()}
	s.link.dropped.WithLabelValues(s.channel.Name, why).Add(float64(count))
}

// Next implements [connector.Source].
func (s *source) Next(ctx context.Context) (*connector.Delivery, error) {
	for ctx.Err() == nil {
		e, err := s.take()
		switch {
		case err != nil:
			return nil, err
		case e == nil:
			select {
			case <-s.changed:
			case <-s.wire.alive.Done():
			case <-ctx.Done():
			}
		case !e.skip:
			return s.delivery(e), nil
		default:
			if err := s.settle(ctx, e, connector.Done); err != nil {
				return nil, err
			}
		}
	}
	return nil, ctx.Err()
}

// take removes the oldest message from the queue; nil if there is none.
func (s *source) take() (*entry, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.wire.err() != nil:
		return nil, s.wire.err()
	case s.returned:
		return nil, errReturned
	case s.overrun && len(s.unacked) == 0:
		return nil, errOverrun
	case len(s.queue) == 0:
		return nil, nil
	}
	e := s.queue[0]
	s.queue[0], s.queue = nil, s.queue[1:]
	if e.qos == 0 {
		s.bytes[0] -= e.cost
	}
	return e, nil
}

// settle acknowledges every finished message that no unfinished one precedes, as MQTT requires.
func (s *source) settle(ctx context.Context, e *entry, verdict connector.Verdict) error {
	defer s.wire.bind(ctx)()
	s.acking.Lock()
	defer s.acking.Unlock()
	defer s.wake()
	for _, ack := range s.finish(e, verdict) {
		if err := ack(); err != nil {
			s.wire.fail(err)
		}
	}
	if err := s.wire.err(); err != nil && e.qos > 0 && verdict != connector.Returned {
		return fmt.Errorf("acknowledge the message: %w", err)
	}
	return nil
}

// finish records a verdict and returns the acknowledgements that are now due.
func (s *source) finish(e *entry, verdict connector.Verdict) (due []func() error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case verdict != connector.Returned:
		e.settled = true
	case e.qos > 0:
		s.returned = true
	default:
		s.drop(dropClosed, 1)
	}
	for len(s.unacked) > 0 && s.unacked[0].settled {
		due = append(due, s.unacked[0].ack)
		s.bytes[1] -= s.unacked[0].cost
		delete(s.inFlight, s.unacked[0].packetID)
		s.unacked[0], s.unacked = nil, s.unacked[1:]
	}
	return due
}

// Close implements [connector.Source].
func (s *source) Close() error {
	s.unwatch()
	s.session.close(context.Background())
	s.mu.Lock()
	defer s.mu.Unlock()
	if lost := slices.DeleteFunc(s.queue, func(e *entry) bool { return e.qos > 0 || e.skip }); len(lost) > 0 {
		s.drop(dropClosed, len(lost))
	}
	s.queue = nil
	return nil
}

// Probe implements [connector.Prober].
func (s *source) Probe(ctx context.Context) error { return s.wire.ping(ctx) }

// Prefetch implements [connector.Prefetcher].
func (s *source) Prefetch() int { return max(s.channel.S.MQTT.Prefetch, s.channel.S.MaxInFlight) }

// Backlog implements [connector.Measurer]. MQTT does not reveal the length of the broker's queue,
// so it counts only what this node has received and not finished.
func (s *source) Backlog(context.Context) (b connector.Backlog, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	count := func(e *entry) { b.Messages, b.Oldest = b.Messages+1, max(b.Oldest, time.Since(e.arrived)) }
	for _, e := range s.unacked {
		if !e.settled {
			count(e)
		}
	}
	for _, e := range s.queue {
		if e.qos == 0 {
			count(e)
		}
	}
	return b, nil
}

// Inspect implements [connector.Inspector].
func (s *source) Inspect(context.Context) []connector.Stuck {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := slices.Clone(s.downgrades)
	if granted, set := s.session.sessionLimit(); set && granted < s.channel.S.MQTT.Session.Std() {
		all = append(all, connector.Stuck{Reason: fmt.Sprintf("the broker retains the session for only %s instead of %s, so a longer outage loses messages; "+
			"raise the broker's maximum session expiry, or lower mqtt.session", odb.Duration(granted), s.channel.S.MQTT.Session)})
	}
	report := func(why, format string) {
		if d := s.drops[why]; time.Since(d.last) < reportDrops {
			all = append(all, connector.Stuck{Reason: fmt.Sprintf(format, d.count)})
		}
	}
	report(dropOverflow, "%d QoS 0 messages were dropped because the service is too slow; publish with QoS 1, or raise max_in_flight or mqtt.buffer")
	report(dropFilter, "%d messages were dropped because they match no filter of the channel; this node's session has a removed filter, so delete the session at the broker")
	return all
}
