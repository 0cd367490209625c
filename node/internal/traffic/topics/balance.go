package topics

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/odb/backoff"
)

const (
	// takeoverDelay is how long a partition's lease must be free before a node other than its assignee acquires it.
	takeoverDelay = 2 * time.Second
	// minTerm is how long a holder consumes before it yields, so that messages are delivered even while the nodes
	// disagree about the assignment.
	minTerm = time.Second
	// consumerTimeout limits the wait for a node's response to whether it consumes a source.
	consumerTimeout = 2 * time.Second
	// consumerTTL is how long such a response is valid. One slow response therefore moves no partition.
	consumerTTL = 5 * time.Second
)

// assignment distributes a source's partitions round-robin over nodes. It is immutable, and only a
// preference: the leases ensure the order.
type assignment struct {
	nodes []string // sorted; includes this node
	at    time.Time
}

// assignee returns the node that should consume the partition, or "" if that is not known.
func (p *partition) assignee() string {
	a := p.assignment.Load()
	if a == nil || time.Since(a.at) > consumerTTL {
		return ""
	}
	return a.nodes[(partitionOfKey(p.channel.ID, len(a.nodes))+p.index)%len(a.nodes)]
}

// consumes reports whether this node has a source open and can read the ODB. That excludes nodes that are
// drained, paused or not selected by the channel.
func (m *Manager) consumes(sourceID string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := m.sources[sourceID]
	if s == nil || m.pollOutage.errAfter(consumerTTL) != nil {
		return false
	}
	select {
	case <-s.stopped:
		return false
	default:
		return true
	}
}

// balance updates the assignment once per poll interval while the source has work, until ctx is canceled.
func (s *source) balance(ctx context.Context) {
	var confirmed map[string]time.Time
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
			return
		case <-s.busy:
		}
		confirmed = s.findConsumers(ctx, confirmed)
		s.assignment.Store(&assignment{slices.Sorted(maps.Keys(confirmed)), time.Now()})
		for _, p := range s.partitions {
			p.followAssignment()
		}
		backoff.Sleep(ctx, min(s.m.cfg.Poll, time.Second))
	}
}

// followAssignment yields a partition that is assigned to another node, or requests one that is assigned to this node.
func (p *partition) followAssignment() {
	own := p.assignee() == p.m.cfg.Node
	if t := p.term.Load(); t != nil {
		if !own && time.Since(t.started) >= minTerm {
			t.revoke() // the lease is renewed until the deliveries are settled
		}
	} else if elector := p.currentElector(); own && elector != nil {
		elector.Hint()
	}
}

// findConsumers returns the nodes that consume the source, and when each last confirmed that.
func (s *source) findConsumers(ctx context.Context, previous map[string]time.Time) map[string]time.Time {
	confirmed := map[string]time.Time{s.m.cfg.Node: time.Now()}
	if s.m.cfg.Peers == nil {
		return confirmed
	}
	ctx, cancel := context.WithTimeout(ctx, consumerTimeout)
	defer cancel()
	var mu sync.Mutex
	var requests sync.WaitGroup
	for _, v := range s.m.cfg.Peers.Views() {
		if v.Local || v.State != cluster.Up {
			continue
		}
		requests.Go(func() {
			var consumes bool
			err := s.m.cfg.Peers.Ask(ctx, v, consumesPath, s.channel.ID, &consumes)
			mu.Lock()
			defer mu.Unlock()
			if consumes {
				confirmed[v.Name] = time.Now()
			} else if err != nil && time.Since(previous[v.Name]) < consumerTTL {
				confirmed[v.Name] = previous[v.Name]
			}
		})
	}
	requests.Wait()
	return confirmed
}
