package connector

import (
	"context"
	"encoding/json"
	"time"

	"signalbox.internal/odb"
)

// Subscription is what a [Receiver] needs to feed one channel on one node.
type Subscription struct {
	odb.Named[*odb.ChannelSpec]

	// Exclusive reports that no other node consumes the channel.
	Exclusive bool
	// Lapsed reports whether the lease behind Exclusive has expired. After a freeze, that shows before any context is
	// canceled. It can be nil.
	Lapsed func() bool
	// Ordered implements [Subscription.NeedsOrder]. It can be nil.
	Ordered func() bool
	// Upgrading reports whether a member still runs the previous release. It can be nil.
	Upgrading func() bool
	// Cursor is the channel's durable position. It is nil unless the link requires a single
	// consumer; see [Singleton].
	Cursor Cursor
	// Shared is the same cursor for sources that consume on several nodes. It can be nil.
	Shared SharedCursor
	// OnGap receives the reports of [Subscription.ReportGap]. It can be nil.
	OnGap func(reason string)
	// BeforeUpgrade returns the stored spec that the channel had when this release first ran in the cluster, or nil
	// if it is newer or unchanged. It can be nil.
	BeforeUpgrade func(ctx context.Context) (json.RawMessage, error)
	// Left reports whether a node was removed from this cluster. It can be nil.
	Left func(node string) bool
	// Now is the cluster's clock. It can be nil; see [Subscription.ClusterTime].
	Now func() time.Time
	// Dir is the channel's folder on this node, for data that must survive a restart. The source
	// creates it. It is empty if the node has no data directory.
	Dir string
	// Buffer is the channel's *readings.Buffer on this node, if it has [Descriptor.Readings].
	Buffer any
}

// ClusterTime returns the time for comparisons with other hosts' times.
func (s Subscription) ClusterTime() time.Time {
	if s.Now == nil {
		return time.Now()
	}
	return s.Now()
}

// NeedsOrder reports whether the channel's service needs all messages in order, on whichever node. It does no I/O, and
// its result changes with deployments.
func (s Subscription) NeedsOrder() bool { return s.Ordered != nil && s.Ordered() }

// ReportGap reports that the channel may have missed messages, for example because the remote system
// has forgotten its position. reason says what happened and what to try. It does not block.
func (s Subscription) ReportGap(reason string) {
	if s.OnGap != nil {
		s.OnGap(reason)
	}
}

// Singleton is a [Receiver] whose remote system cannot share some channels among consumers.
type Singleton interface {
	// SingleConsumer reports whether only one node at a time may consume the channel. It does
	// no I/O.
	SingleConsumer(channel *odb.ChannelSpec) bool
}

// Cursor is a set of values that the ODB stores for a channel; see [odb.CursorEntry] for the
// limits. Its methods are safe for concurrent use.
type Cursor interface {
	// Load returns all entries.
	Load(ctx context.Context) (map[string][]byte, error)
	// Save stores entries, all or none, and deletes those with an empty value. It fails once
	// another node has taken over the channel.
	Save(ctx context.Context, entries map[string][]byte) error
}

// SharedCursor gives every node access to single entries of a channel's [Cursor]. Its methods are
// safe for concurrent use.
type SharedCursor interface {
	// Get returns an entry, or nil if there is none.
	Get(ctx context.Context, key string) ([]byte, error)
	// Update replaces an entry with the result of change, which gets the current value. It calls
	// change again if another node may have written meanwhile. An unchanged value is not written.
	Update(ctx context.Context, key string, change func(stored []byte) ([]byte, error)) error
	// Upgraded reports whether an earlier release may have run the channel. A missing entry then
	// does not prove a first start.
	Upgraded(ctx context.Context) (bool, error)
}

// Prober is a [Source] that can verify that it still receives messages. The runner calls Probe
// periodically, concurrently with Next and Settle, and replaces the source if it fails or does
// not return in time. Every source that uses the network implements it.
type Prober interface {
	// Probe makes a round trip on the connection that the messages arrive on, or reports a
	// missed heartbeat of that connection.
	Probe(ctx context.Context) error
}

// Measurer is a [Source] that knows how many messages wait at the remote system. Backlog may
// run concurrently with the source's other methods.
type Measurer interface {
	Backlog(ctx context.Context) (Backlog, error)
}

// Backlog describes the messages that wait for a channel on all nodes.
type Backlog struct {
	Messages int64
	Oldest   time.Duration // age of the oldest; 0 if unknown
}

// Prefetcher is a [Source] that delivers ahead, so that messages with different keys can run
// in parallel while others wait for their predecessors.
type Prefetcher interface {
	// Prefetch is how many unsettled deliveries the runner may hold. Without it, or if it is
	// smaller, the limit is the channel's max_in_flight.
	Prefetch() int
}

// Elector is a [Source] that is open on every node, but elects one of them to consume.
type Elector interface {
	// Standby reports whether messages are waiting that this node may not consume, and since when.
	// holder is the node that may, or "" until one takes over. It does no I/O.
	Standby() (holder string, since time.Time, standby bool)
}
