package topics

import (
	"context"
	"time"

	"signalbox.internal/odb"
)

const (
	// minPollInterval is the shortest time between two polls of the queues.
	minPollInterval = 20 * time.Millisecond
	// orphanPollInterval is the poll interval while no channel has a queue. A poll can then find only orphaned
	// backlogs, which no channel consumes any longer.
	orphanPollInterval = time.Minute

	// rateWindow is the period over which a queue's message rates are computed.
	rateWindow = time.Minute
	// rateSampleInterval is how often a queue's counters are sampled to compute its message rates.
	rateSampleInterval = 5 * time.Second
)

// queueStats holds the last polled state of a queue, and recent samples for computing its rates.
type queueStats struct {
	state      odb.QueueState
	samples    []sample // within rateWindow, oldest first
	contention contention
}

// sample holds how many messages had been added to and removed from a queue at one time.
type sample struct {
	at             time.Time
	added, removed int64
}

func sampleOf(s odb.QueueState, at time.Time) sample {
	return sample{at, s.Published, s.Published - s.Messages - s.Delayed}
}

func (q *queueStats) add(s odb.QueueState, now time.Time) {
	if s.Published < q.state.Published { // the ODB was restored
		q.samples = nil
	}
	q.state = s
	if n := len(q.samples); n == 0 || now.Sub(q.samples[n-1].at) >= rateSampleInterval {
		q.samples = append(q.samples, sampleOf(s, now))
	}
	for now.Sub(q.samples[0].at) > rateWindow {
		q.samples = q.samples[1:]
	}
}

// rates returns how many messages per second were stored and removed between the oldest sample and the state
// s.
func (q *queueStats) rates(s odb.QueueState, now time.Time) (in, out float64) {
	first, last := q.samples[0], sampleOf(s, now)
	seconds := max(now.Sub(first.at).Seconds(), 1)
	return float64(max(last.added-first.added, 0)) / seconds, float64(max(last.removed-first.removed, 0)) / seconds
}

// poll reads the states of all queues, passes each state to the queue's source, and returns the delay until
// the next poll.
func (m *Manager) poll(ctx context.Context) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, min(odbTimeout, m.cfg.OutageGrace))
	defer cancel()
	m.holders.prune()
	started, routes, next := time.Now(), m.routes.Load(), m.cfg.Poll
	list, err := m.cfg.Store.QueueStates(ctx)
	states := m.recordPoll(list, err, routes, started)
	internalActive := m.recordInternal(list, err, states)
	if err == nil {
		defer m.recheckSpace(ctx)
		for _, s := range m.currentSources() {
			for _, p := range s.partitions {
				state := states[p.queue]
				if p.observe(state, started); state.Delayed > 0 && state.NextDue > 0 {
					next = min(next, max(state.NextDue, minPollInterval))
				}
			}
		}
	}
	if routes.queueCount == 0 && !internalActive {
		return orphanPollInterval
	}
	return next
}

// recordPoll stores the result of a poll. A subscription that never had a message gets an empty state.
func (m *Manager) recordPoll(list []odb.QueueState, err error, routes *routingTable, started time.Time) map[string]odb.QueueState {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pollOutage.record(err, started); err != nil {
		return nil
	}
	states := routes.statesOf(list)
	for queue := range m.queues {
		if _, ok := states[queue]; !ok {
			delete(m.queues, queue)
		}
	}
	now := time.Now()
	for queue, s := range states {
		if m.queues[queue] == nil {
			m.queues[queue] = &queueStats{}
		}
		m.queues[queue].add(s, now)
		m.queues[queue].contention.observe(s.Published, now, m.cfg.Poll/2)
	}
	return states
}

// statesOf indexes list by queue. It adds an empty state for each subscription that list lacks, and omits
// internal queues and empty queues without a subscription.
func (r *routingTable) statesOf(list []odb.QueueState) map[string]odb.QueueState {
	states := make(map[string]odb.QueueState, r.queueCount)
	for id, c := range r.channels {
		if c.S.Queued() {
			states[id] = odb.QueueState{Queue: id}
		}
	}
	for id := range r.clients.queues {
		states[id] = odb.QueueState{Queue: id}
	}
	for _, s := range list {
		if _, subscribed := states[s.Queue]; subscribed || s.Messages+s.Delayed > 0 && !IsInternal(s.Queue) {
			states[s.Queue] = s
		}
	}
	return states
}
