package topics

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// closeWait limits how long Close waits for the remaining acknowledgements.
const closeWait = 3 * time.Second

// source is a channel's subscription, or an [Internal] queue, on this node. It delivers the messages of
// the partitions whose leases the node holds.
type source struct {
	m       *Manager
	channel odb.Named[*odb.ChannelSpec]
	log     *slog.Logger
	stop    context.CancelFunc
	stopped <-chan struct{}
	done    chan struct{} // closed when all leases have been released
	arrived chan struct{} // a term has deliveries for Next
	busy    chan struct{} // a partition has work, so the assignment is needed

	partitions []*partition
	pages      *pageCache // nil unless several partitions share a queue
	assignment atomic.Pointer[assignment]
	turn       atomic.Int64 // the partition that Next tries first
}

// Receive implements [connector.Receiver] for topic channels and asynchronous HTTP channels.
func (m *Manager) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	if err := m.pollError(); err != nil {
		return nil, err
	}
	defer signal(m.repoll)
	return m.open(ctx, channel.Named, slices.Repeat([]string{channel.ID}, partitionCount(channel.S))), nil
}

// partitionCount returns a channel's number of partitions, which is 1 if it is restricted to one node.
func partitionCount(c *odb.ChannelSpec) int {
	if c.Nodes != "" && c.Nodes != "all" {
		return 1
	}
	return max(c.Topic.Partitions, 1)
}

// open starts a source with one partition per element of queues, which are all equal or all different.
func (m *Manager) open(ctx context.Context, channel odb.Named[*odb.ChannelSpec], queues []string) *source {
	runCtx, stop := context.WithCancel(context.WithoutCancel(ctx))
	s := &source{
		m: m, channel: channel, log: m.log.With("channel", channel.Name), stop: stop, stopped: runCtx.Done(),
		done: make(chan struct{}), arrived: make(chan struct{}, 1), busy: make(chan struct{}, 1),
	}
	for i, queue := range queues {
		s.partitions = append(s.partitions, &partition{source: s, index: i, queue: queue, work: make(chan struct{}, 1), outages: map[string]*outage{}})
	}
	if s.partitioned() && queues[0] == queues[1] {
		s.pages = &pageCache{}
	}
	m.mu.Lock()
	previous := m.sources[channel.ID]
	m.sources[channel.ID] = s
	m.mu.Unlock()
	go s.run(runCtx, previous)
	return s
}

func (s *source) partitioned() bool { return len(s.partitions) > 1 }

// pollError returns an error if polling the queues has failed for at least [Config.OutageGrace].
func (m *Manager) pollError() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.pollOutage.errAfter(m.cfg.OutageGrace); err != nil {
		return &odb.Error{Op: "read topics from the ODB", Kind: odb.Unavailable, Err: err}
	}
	return nil
}

// run runs the partitions until ctx is canceled. If the channel was changed or renamed, previous
// is its old source, and run starts only after that source has finished its messages.
func (s *source) run(ctx context.Context, previous *source) {
	defer s.remove()
	if previous != nil {
		<-previous.done
	}
	var running sync.WaitGroup
	for _, p := range s.partitions {
		running.Go(func() { p.run(ctx) })
	}
	if s.partitioned() {
		s.balance(ctx)
	}
	running.Wait()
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

// Next implements [connector.Source].
func (s *source) Next(ctx context.Context) (*connector.Delivery, error) {
	for ctx.Err() == nil {
		if d := s.nextPrefetched(); d != nil {
			return d, nil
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

// nextPrefetched returns a delivery from the partitions in round-robin order, or nil if none has one.
func (s *source) nextPrefetched() *connector.Delivery {
	first := int(s.turn.Load())
	for i := range s.partitions {
		p := s.partitions[(first+i)%len(s.partitions)]
		if t := p.term.Load(); t != nil {
			if d := t.next(); d != nil {
				s.turn.Store(int64(p.index + 1))
				return d
			}
		}
	}
	return nil
}

// Close writes the remaining acknowledgements and releases the leases. If that takes longer than closeWait,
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
func (s *source) Prefetch() int { return len(s.partitions) * s.window() }

// window returns how many messages a partition reads ahead.
func (s *source) window() int { return max(readAheadMessages, 2*s.channel.S.MaxInFlight) }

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
