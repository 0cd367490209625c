package topics

import (
	"maps"
	"sync"
	"time"

	"signalbox.internal/node/internal/peering/member"
)

// holderCache records which other nodes consume a queue, according to their responses to wake-up hints. It only
// directs further hints, so a wrong entry can delay a message but not lose it.
type holderCache struct {
	ttl time.Duration // after which an idle holder releases its lease

	mu      sync.Mutex
	entries map[holderKey]holding
}

type holderKey struct{ queue, nodeID string }

type holding struct {
	partitions int
	expires    time.Time
}

// swap records how many partitions of a queue a node holds, and returns the previous number.
func (c *holderCache) swap(queue, nodeID string, partitions int) (previous int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := holderKey{queue, nodeID}
	previous = c.entries[key].partitions
	if partitions > 0 {
		c.entries[key] = holding{partitions, time.Now().Add(c.ttl)}
	} else {
		delete(c.entries, key)
	}
	return previous
}

// among returns those nodes that hold partitions of a queue, and how many they hold in total.
func (c *holderCache) among(nodes []member.View, queue string) (holders []member.View, partitions int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	for _, v := range nodes {
		if h := c.entries[holderKey{queue, v.ID}]; now.Before(h.expires) {
			holders = append(holders, v)
			partitions += h.partitions
		}
	}
	return holders, partitions
}

// prune deletes the expired entries.
func (c *holderCache) prune() {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(c.entries, func(_ holderKey, h holding) bool { return now.After(h.expires) })
}
