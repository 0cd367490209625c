package topics

import (
	"context"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/lease"
)

const (
	// hintedLeaseDelay staggers the nodes' requests for a free lease after a wake-up hint, which they all receive
	// at about the same time. A node waits this long multiplied by its [Manager.rank].
	hintedLeaseDelay = 25 * time.Millisecond
	// polledLeaseDelay is used instead of [hintedLeaseDelay] when a poll, not a hint, has found the messages. It
	// is longer because the nodes poll at different times.
	polledLeaseDelay = 600 * time.Millisecond
	// maxLeaseRank caps the [Manager.rank] by which a node multiplies its delay before requesting a lease.
	maxLeaseRank = 3

	// retryPause is the delay before a failed ODB operation is retried.
	retryPause = 250 * time.Millisecond
)

// maxShortLeases is the number of leases above which a node requests them with a longer TTL, because each
// renewal is an ODB write; see [Manager.useLongLeases].
const maxShortLeases = 32

// useLongLeases reports whether leases should last a minute, so that they are renewed rarely. That is the case
// if the cluster has no other node, or if this node holds so many leases that renewals would delay other ODB
// writes.
func (m *Manager) useLongLeases() bool {
	return m.leasesHeld.Load() > maxShortLeases || m.cfg.Peers != nil && len(m.cfg.Peers.Views()) == 1
}

// leaseOf returns the lease of a source's partition. That of partition 0 is also used by releases without partitions.
func leaseOf(sourceID string, index int) smallstate.Lease {
	if index == 0 {
		return smallstate.QueueLease.For(sourceID)
	}
	return smallstate.QueueLease.For(sourceID + "/" + strconv.Itoa(index))
}

// partition is the part of a source's keys that one lease covers. It competes for that lease
// while its queue has work, and delivers messages during a [leaseTerm].
type partition struct {
	*source
	index      int
	queue      string
	work       chan struct{} // the queue may have new messages
	delayedDue atomic.Bool   // delayed messages are due and can move into the queue
	backlogged atomic.Bool   // the last poll found deliverable messages in the queue
	draining   atomic.Bool   // messages left the queue between the last two polls
	mayBeFree  atomic.Bool   // a hint to all nodes has arrived, so the lease must be read
	removed    int64         // how many messages had left the queue at the last poll; only the poll uses it
	term       atomic.Pointer[leaseTerm]

	mu          sync.Mutex
	wokenAt     time.Time
	stagger     time.Duration      // wait per higher-ranked node before the lease is requested
	elector     *lease.Keeper      // nil unless it competes for or holds the lease
	stopElector context.CancelFunc // stops elector
	outages     map[string]*outage // by ODB operation; see recordResult
}

// run competes for the lease whenever the queue has messages.
func (p *partition) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-p.work:
		}
		interrupted := p.compete(ctx)
		if interrupted && p.backlogged.Load() {
			// Other nodes may be skipping reads of the lease: see holderActive.
			p.m.hints.send(p.queue, p.m.runningPeers()) //nolint:contextcheck // the hint must outlast a stopped partition
		}
		if interrupted && backoff.Sleep(ctx, retryPause) {
			p.wake(hintedLeaseDelay)
		}
	}
}

// compete tries to acquire the partition's lease, and consumes the queue while holding it. It returns
// after one lease term, or when another node has emptied the queue. interrupted is true if the term ended
// before the queue was idle.
func (p *partition) compete(ctx context.Context) (interrupted bool) {
	ctx, stopElector := context.WithCancel(ctx)
	defer stopElector()
	var rank int
	if !p.partitioned() {
		rank = min(p.m.rank(p.channel.ID), maxLeaseRank)
	}
	var started time.Time
	elector := lease.New(lease.Config{
		Store: p.m.cfg.Leases, Name: leaseOf(p.channel.ID, p.index).Name(), Holder: p.holderName(), TTL: p.m.cfg.LeaseTTL, Succeeds: true,
		Alone: p.m.useLongLeases, HolderActive: p.holderActive,
		Log: slog.New(warnOnlyHandler{p.log.Handler()}),
		Wants: func(free time.Duration) bool {
			if p.partitioned() {
				return p.assignee() == p.m.cfg.Node || free >= takeoverDelay
			}
			// The first attempt has already been staggered. Later ones take over from another node.
			return time.Since(started) < polledLeaseDelay/2 || free >= time.Duration(min(p.m.rank(p.channel.ID), maxLeaseRank))*polledLeaseDelay/2
		},
		Work: func(ctx context.Context, held *lease.Held) {
			defer stopElector()
			interrupted = !p.awaitSameCount(ctx) || !newLeaseTerm(p, held).run(ctx)
		},
	})
	p.mu.Lock()
	p.elector, p.stopElector = elector, stopElector
	pause := time.Duration(rank) * p.stagger
	p.mu.Unlock()
	if backoff.Sleep(ctx, pause) {
		started = time.Now()
		_ = elector.Run(ctx) // always nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.elector, p.stopElector = nil, nil
	clear(p.outages)
	return interrupted
}

// holderActive reports whether this node can skip a read of another node's lease: the polls show that the
// queue is being consumed, no hint suggests that the lease is free, and the partition is not assigned to this node.
func (p *partition) holderActive() bool {
	hinted := p.mayBeFree.Swap(false)
	return p.draining.Load() && !hinted && p.assignee() != p.m.cfg.Node
}

// wake signals that the queue may have new messages. stagger is how long to wait, per higher-ranked node,
// before requesting the lease.
func (p *partition) wake(stagger time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wokenAt, p.stagger = time.Now(), stagger
	signal(p.work)
	signal(p.busy)
}

// observe handles the result of a poll. It wakes the partition if messages are due, stops competing for the
// lease of an empty queue, and detects a restored ODB.
func (p *partition) observe(state odb.QueueState, pollStarted time.Time) {
	if t := p.term.Load(); t != nil {
		t.detectRestore(state, pollStarted)
	}
	p.backlogged.Store(state.Messages > 0)
	removed := sampleOf(state, pollStarted).removed
	p.draining.Store(removed > p.removed)
	p.removed = removed
	releases := p.pages == nil || p.index == 0 // one partition per queue releases its delayed messages
	due := releases && state.Delayed > 0 && state.NextDue <= 0
	if p.delayedDue.Store(due); due || state.Messages > 0 {
		p.wake(polledLeaseDelay)
	}
	p.mu.Lock()
	elector := p.elector
	if elector != nil && p.term.Load() == nil && p.wokenAt.Before(pollStarted) {
		select {
		case <-p.work:
		default:
		}
		p.stopElector()
	}
	p.mu.Unlock()
	if elector != nil {
		p.recordResult("acquire the subscription's lease", elector.Seen().Err, pollStarted)
	}
}

// currentElector returns nil unless the partition competes for its lease or holds it.
func (p *partition) currentElector() *lease.Keeper {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.elector
}

// lastWake returns when the queue last may have received messages.
func (p *partition) lastWake() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.wokenAt
}

// recordResult records the success or failure of an ODB operation, such as "read messages", for
// [Manager.Problems].
func (p *partition) recordResult(operation string, err error, started time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.outages[operation] == nil {
		p.outages[operation] = &outage{}
	}
	p.outages[operation].record(err, started)
}

// warnOnlyHandler drops log records below the warning level, because leases change hands routinely.
type warnOnlyHandler struct{ slog.Handler }

func (w warnOnlyHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn && w.Handler.Enabled(ctx, level)
}

func (w warnOnlyHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return warnOnlyHandler{w.Handler.WithAttrs(attrs)}
}
