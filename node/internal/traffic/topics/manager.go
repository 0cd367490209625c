package topics

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// Store is the part of the ODB that holds the queued messages.
type Store interface {
	odb.Queues
	odb.QueueMover
	odb.DiskGuard
	// CountDeadLetters returns the number of dead letters by channel ID.
	CountDeadLetters(ctx context.Context) (map[string]int64, error)
}

// Configuration reports the latest revision of the cluster's stored configuration.
type Configuration interface {
	Revision(ctx context.Context) (int64, error)
}

// Config configures a [Manager]. Node, Store and Leases are required.
type Config struct {
	Node   string // name of this node
	Store  Store
	Leases odb.Leases
	Peers  *peer.Nodes // nil if there are no other nodes
	// IDExpiries returns when the ODB forgets the ID of each publication, in microseconds, or 0 for an ID that
	// it does not have. Without it, this node forwards no publications.
	IDExpiries func(ctx context.Context, publications []odb.Publication) ([]int64, error)
	// Upgrading reports whether a member cannot store [DeliveryKey.Digest]; nil means that all can.
	Upgrading func() bool
	// Now is the cluster's clock, for times that are stored or reported; nil means time.Now.
	Now func() time.Time

	// Configuration supplies the latest revision, and Await blocks until the manager has applied it.
	// The manager uses them to catch up before it moves a backlog or rejects a message because its
	// topic has no subscription. Set both or neither.
	Configuration Configuration
	Await         func(ctx context.Context, revision int64) error

	// Commit stores the definitions that change when a client subscribes or a service publishes to another
	// service. Announce reports the new revision to all nodes and waits for this one, and Audit records it.
	// Only those operations require them.
	Commit   func(ctx context.Context, set odb.ChangeSet) (odb.Revision, error)
	Announce func(ctx context.Context, revision int64) error
	Audit    func(odb.AuditEntry)

	Poll        time.Duration // interval at which all queues' states are read; 0 means 1s
	Idle        time.Duration // after which a consumer without work releases its lease; 0 means 5s
	LeaseTTL    time.Duration // 0 means 8s
	ForwardWait time.Duration // for another node to store a forwarded batch; 0 means 2s
	OutageGrace time.Duration // how long the ODB may fail before that is reported; 0 means 15s
	Log         *slog.Logger  // nil means slog.Default()
}

// odbTimeout limits each call to the ODB.
const odbTimeout = 10 * time.Second

// Manager publishes and delivers the messages of one node. It is safe for concurrent use.
type Manager struct {
	cfg        Config
	log        *slog.Logger
	routes     atomic.Pointer[routingTable]
	writer     *writer // of this node's publishers
	forwarder  *forwarder
	hints      *wakeNotifier
	holders    *holderCache
	metrics    *metrics
	repoll     chan struct{}
	pulling    chan struct{} // one element per pull that holds messages in memory
	leasesHeld atomic.Int64  // number of leases
	lowDisk    atomic.Pointer[diskShortage]

	mu         sync.Mutex
	sources    map[string]*source // by ID of the channel or internal queue; the latest, which may be closing
	queues     map[string]*queueStats
	internal   []*Internal
	pollOutage outage // of the poll
}

// routingTable indexes the channels and topics of one configuration snapshot. It is immutable.
type routingTable struct {
	channels   map[string]odb.Named[*odb.ChannelSpec] // all of them, by ID
	topics     map[string]*publishTarget
	queueCount int // number of channels and pull subscriptions that have a queue
	snap       *odb.Snapshot
	folded     map[string]*publishTarget // the channels of topics, by lowercase name
	clients    clientTable
}

// publishTarget lists the subscription queues that receive a copy of each message published to a topic.
type publishTarget struct {
	name        string // scope of deduplication
	queues      []odb.QueueLimit
	dedupWindow time.Duration
	pullOnly    bool // no queue belongs to a channel
}

// add adds the queue of a subscribing channel, and returns t.
func (t *publishTarget) add(c odb.Named[*odb.ChannelSpec]) *publishTarget {
	t.queues = append(t.queues, odb.QueueLimit{Queue: c.ID, MaxMessages: int64(c.S.Topic.MaxMessages), MaxBytes: int64(c.S.Topic.MaxBytes)})
	t.dedupWindow = max(t.dedupWindow, c.S.Topic.Deduplicate.Std())
	return t
}

// New returns a manager without subscriptions.
func New(cfg Config) *Manager {
	cfg.Poll, cfg.Idle = cmp.Or(cfg.Poll, time.Second), cmp.Or(cfg.Idle, 5*time.Second)
	cfg.LeaseTTL, cfg.OutageGrace = cmp.Or(cfg.LeaseTTL, 8*time.Second), cmp.Or(cfg.OutageGrace, 15*time.Second)
	cfg.ForwardWait = cmp.Or(cfg.ForwardWait, 2*time.Second)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	m := &Manager{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "topics"), repoll: make(chan struct{}, 1),
		holders: &holderCache{ttl: cfg.Idle, entries: map[holderKey]holding{}}, metrics: newMetrics(),
		sources: map[string]*source{}, queues: map[string]*queueStats{}, pulling: make(chan struct{}, maxConcurrentPulls),
	}
	m.hints = &wakeNotifier{peers: cfg.Peers, onResponse: m.recordHolder, pending: map[string]map[string]bool{}}
	m.forwarder = newForwarder(m)
	m.writer = newWriter(m.forwarder.route, localBatchWait)
	m.routes.Store(&routingTable{})
	return m
}

// Apply activates the subscriptions of snap. Disabled channels also keep their queue and receive
// messages in it.
func (m *Manager) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	next := &routingTable{channels: map[string]odb.Named[*odb.ChannelSpec]{}, topics: map[string]*publishTarget{}, folded: map[string]*publishTarget{}, snap: snap}
	next.clients = newClientTable(snap, m.routes.Load().clients)
	next.queueCount = len(next.clients.queues)
	for _, c := range odb.Each[*odb.ChannelSpec](snap) {
		next.channels[c.ID] = c
		if c.S.Queued() {
			next.queueCount++
		}
		name := c.S.Topic.Name
		if c.S.Transport == odb.TransportTopic {
			next.topics[name] = cmp.Or(next.topics[name], &publishTarget{name: name}).add(c)
			lower := strings.ToLower(name)
			next.folded[lower] = cmp.Or(next.folded[lower], &publishTarget{name: lower}).add(c)
		}
	}
	if previous := m.routes.Swap(next); previous.queueCount+next.queueCount > 0 {
		signal(m.repoll)
	}
	return nil
}

// Run polls the queues until ctx ends. Publishing works without it.
func (m *Manager) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		timer := time.NewTimer(m.poll(ctx))
		select {
		case <-ctx.Done():
		case <-timer.C:
		case <-m.repoll:
			backoff.Sleep(ctx, minPollInterval)
		}
		timer.Stop()
	}
	return nil
}

// Close waits for pending writes, stops all sources, and waits for them and for the last wake-up hints.
func (m *Manager) Close() error {
	m.writer.close()
	m.forwarder.shared.close()
	for _, s := range m.currentSources() {
		s.stop()
		<-s.done
	}
	m.hints.close()
	return nil
}

func (m *Manager) currentSources() map[string]*source {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.sources)
}

// partitionsOf returns the partitions that read a queue on this node.
func (m *Manager) partitionsOf(queue string) []*partition {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s := m.sources[queue]; s != nil {
		return s.partitions
	}
	for _, q := range m.internal {
		if s, i := m.sources[q.id], slices.Index(q.queues, queue); s != nil && i >= 0 {
			return s.partitions[i : i+1]
		}
	}
	return nil
}

// outage tracks a series of consecutive failures of one ODB operation.
type outage struct {
	err   error
	since time.Time
}

// record records the result of an attempt that started at the given time.
func (o *outage) record(err error, started time.Time) {
	if o.err == nil {
		o.since = started
	}
	o.err = err
}

// errAfter returns the latest error if the operation has been failing for at least d, and nil otherwise.
func (o *outage) errAfter(d time.Duration) error {
	if o.err == nil || time.Since(o.since) < d {
		return nil
	}
	return o.err
}

// signal sends on c without blocking. With capacity 1, repeated signals are coalesced.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
