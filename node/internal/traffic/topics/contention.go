package topics

import (
	"time"

	"signalbox.internal/odb"
)

const (
	// contendedRate is how many messages per second other nodes must add to a queue for its lock to count as
	// contended.
	contendedRate = 50
	// contentionTTL is how long it then counts as contended, so that a short pause does not end forwarding.
	contentionTTL = 5 * time.Second
)

// The free capacity that a queue must have for forwarding. It covers what can be published between a poll and
// the repetition of a batch, which ignores the queue's limits.
const (
	forwardingHeadroomMessages = 20_000
	forwardingHeadroomBytes    = 64 << 20
)

// contention estimates from the polls whether other nodes compete for a queue's lock.
type contention struct {
	at        time.Time // of the last sample
	published int64     // the queue's counter at that time
	own       int64     // messages that this node has submitted since
	pending   int64     // messages that it submitted before, and that the counter did not include yet
	until     time.Time // when the lock stops counting as contended
}

// observe samples the queue's counter, unless the last sample is more recent than minInterval.
func (c *contention) observe(published int64, now time.Time, minInterval time.Duration) {
	elapsed := now.Sub(c.at)
	if elapsed < minInterval {
		return
	}
	foreign := published - c.published - c.own - c.pending
	if !c.at.IsZero() && float64(foreign) >= contendedRate*elapsed.Seconds() {
		c.until = now.Add(contentionTTL)
	}
	c.pending = min(max(-foreign, 0), c.own) // not accumulated, because duplicates are never counted
	c.at, c.published, c.own = now, published, 0
}

// submit counts a request as this node's, and reports whether it should be forwarded: its first queue is
// contended, and none of its queues is nearly full.
func (m *Manager) submit(r *writeRequest) (forward bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	queues := r.publications[0].Queues
	forward = r.forwardable
	for _, limit := range queues {
		stats := m.queues[limit.Queue]
		if stats != nil {
			stats.contention.own++
		}
		forward = forward && stats != nil && hasHeadroom(limit, stats.state)
	}
	return forward && time.Now().Before(m.queues[queues[0].Queue].contention.until)
}

func hasHeadroom(limit odb.QueueLimit, s odb.QueueState) bool {
	messages := limit.MaxMessages == 0 || limit.MaxMessages-s.Messages-s.Delayed >= forwardingHeadroomMessages
	bytes := limit.MaxBytes == 0 || limit.MaxBytes-s.Bytes >= forwardingHeadroomBytes
	return messages && bytes
}
