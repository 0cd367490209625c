package topics

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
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
	// closeWait limits how long Close waits for the remaining acknowledgements.
	closeWait = 3 * time.Second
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

func leaseName(queue string) string { return "topic/" + queue }

// source is one channel's subscription on this node. It competes for the subscription's lease
// while the queue has work, and delivers messages during a [leaseTerm].
type source struct {
	m          *Manager
	channel    odb.Named[*odb.ChannelSpec]
	log        *slog.Logger
	stop       context.CancelFunc
	stopped    <-chan struct{}
	done       chan struct{} // closed when the lease has been released
	work       chan struct{} // the queue may have new messages
	arrived    chan struct{} // the term has deliveries for Next
	delayedDue atomic.Bool   // delayed messages are due and can move into the queue
	term       atomic.Pointer[leaseTerm]

	mu          sync.Mutex
	wokenAt     time.Time
	stagger     time.Duration      // wait per higher-ranked node before the lease is requested
	elector     *lease.Keeper      // nil unless it competes for or holds the lease
	stopElector context.CancelFunc // stops elector
	outages     map[string]*outage // by ODB operation; see recordResult
}

// Receive implements [connector.Receiver] for topic channels and asynchronous HTTP channels.
func (m *Manager) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	if err := m.pollError(); err != nil {
		return nil, err
	}
	runCtx, stop := context.WithCancel(context.WithoutCancel(ctx))
	s := &source{
		m: m, channel: channel.Named, log: m.log.With("channel", channel.Name), stop: stop, stopped: runCtx.Done(),
		done: make(chan struct{}), work: make(chan struct{}, 1), arrived: make(chan struct{}, 1), outages: map[string]*outage{},
	}
	m.mu.Lock()
	previous := m.sources[channel.ID]
	m.sources[channel.ID] = s
	m.mu.Unlock()
	go s.run(runCtx, previous)
	signal(m.repoll)
	return s, nil
}

// pollError returns an error if polling the queues has failed for at least [Config.OutageGrace].
func (m *Manager) pollError() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.pollOutage.errAfter(m.cfg.OutageGrace); err != nil {
		return &odb.Error{Op: "read topics from the ODB", Kind: odb.Unavailable, Err: err}
	}
	return nil
}

// run competes for the lease whenever the queue has messages. If the channel was changed or renamed, previous
// is its old source, and run starts only after that source has finished its messages.
func (s *source) run(ctx context.Context, previous *source) {
	defer s.remove()
	if previous != nil {
		<-previous.done
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.work:
		}
		if interrupted := s.compete(ctx); interrupted && backoff.Sleep(ctx, retryPause) {
			s.wake(hintedLeaseDelay)
		}
	}
}

// remove unregisters the source from the manager and marks it as done.
func (s *source) remove() {
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	if s.m.sources[s.channel.ID] == s {
		delete(s.m.sources, s.channel.ID)
	}
	close(s.done)
}

// compete tries to acquire the subscription's lease, and consumes the queue while holding it. It returns
// after one lease term, or when another node has emptied the queue. interrupted is true if the term ended
// before the queue was idle.
func (s *source) compete(ctx context.Context) (interrupted bool) {
	ctx, stopElector := context.WithCancel(ctx)
	defer stopElector()
	rank := min(s.m.rank(s.channel.ID), maxLeaseRank)
	var started time.Time
	elector := lease.New(lease.Config{
		Store: s.m.cfg.Leases, Name: leaseName(s.channel.ID), Holder: s.m.cfg.Node, TTL: s.m.cfg.LeaseTTL, Succeeds: true,
		Alone: s.m.useLongLeases,
		Log:   slog.New(warnOnlyHandler{s.log.Handler()}),
		// The first attempt has already been staggered. Later ones take over from another node.
		Wants: func(free time.Duration) bool {
			return time.Since(started) < polledLeaseDelay/2 || free >= time.Duration(min(s.m.rank(s.channel.ID), maxLeaseRank))*polledLeaseDelay/2
		},
		Work: func(ctx context.Context, held *lease.Held) {
			defer stopElector()
			interrupted = !newLeaseTerm(s, held).run(ctx)
		},
	})
	s.mu.Lock()
	s.elector, s.stopElector = elector, stopElector
	pause := time.Duration(rank) * s.stagger
	s.mu.Unlock()
	if backoff.Sleep(ctx, pause) {
		started = time.Now()
		_ = elector.Run(ctx) // always nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.elector, s.stopElector = nil, nil
	clear(s.outages)
	return interrupted
}

// wake signals that the queue may have new messages. stagger is how long to wait, per higher-ranked node,
// before requesting the lease.
func (s *source) wake(stagger time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.wokenAt, s.stagger = time.Now(), stagger
	signal(s.work)
}

// observe handles the result of a poll. It wakes the source if messages are due, stops competing for the
// lease of an empty queue, and detects a restored ODB.
func (s *source) observe(state odb.QueueState, pollStarted time.Time) {
	if t := s.term.Load(); t != nil {
		t.detectRestore(state, pollStarted)
	}
	due := state.Delayed > 0 && state.NextDue <= 0
	if s.delayedDue.Store(due); due || state.Messages > 0 {
		s.wake(polledLeaseDelay)
	}
	s.mu.Lock()
	elector := s.elector
	if elector != nil && s.term.Load() == nil && s.wokenAt.Before(pollStarted) {
		select {
		case <-s.work:
		default:
		}
		s.stopElector()
	}
	s.mu.Unlock()
	if elector != nil {
		s.recordResult("acquire the subscription's lease", elector.Seen().Err, pollStarted)
	}
}

// recordResult records the success or failure of an ODB operation, such as "read messages", for
// [Manager.Problems].
func (s *source) recordResult(operation string, err error, started time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.outages[operation] == nil {
		s.outages[operation] = &outage{}
	}
	s.outages[operation].record(err, started)
}

// Next implements [connector.Source].
func (s *source) Next(ctx context.Context) (*connector.Delivery, error) {
	for ctx.Err() == nil {
		if t := s.term.Load(); t != nil {
			if d := t.next(); d != nil {
				return d, nil
			}
		}
		select {
		case <-s.arrived:
		case <-ctx.Done():
		case <-s.stopped:
			return nil, errors.New("the subscription is closed")
		}
	}
	return nil, ctx.Err()
}

// Close writes the remaining acknowledgements and releases the lease. If that takes longer than closeWait,
// Close returns and the work continues in the background.
func (s *source) Close() error {
	s.stop()
	timer := time.NewTimer(closeWait)
	defer timer.Stop()
	select {
	case <-s.done:
	case <-timer.C:
	}
	return nil
}

// Prefetch implements [connector.Prefetcher].
func (s *source) Prefetch() int { return max(readAheadMessages, 2*s.channel.S.MaxInFlight) }

// Probe implements [connector.Prober] using the result of the manager's periodic poll.
func (s *source) Probe(context.Context) error { return s.m.pollError() }

// Backlog implements [connector.Measurer] using the result of the manager's periodic poll.
func (s *source) Backlog(context.Context) (connector.Backlog, error) {
	s.m.mu.Lock()
	defer s.m.mu.Unlock()
	var state odb.QueueState
	if o := s.m.queues[s.channel.ID]; o != nil {
		state = o.state
	}
	return connector.Backlog{Messages: state.Messages, Oldest: state.Oldest}, s.m.pollOutage.err
}

// warnOnlyHandler drops log records below the warning level, because leases change hands routinely.
type warnOnlyHandler struct{ slog.Handler }

func (w warnOnlyHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn && w.Handler.Enabled(ctx, level)
}

func (w warnOnlyHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return warnOnlyHandler{w.Handler.WithAttrs(attrs)}
}
