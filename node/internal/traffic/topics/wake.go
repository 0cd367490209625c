package topics

import (
	"sync"
	"time"

	"signalbox.internal/odb"
)

// pollHint is sent instead of a queue's name to make the other nodes poll immediately.
const pollHint = "/poll"

// wakeConsumers wakes the consumers of a committed batch.
func (m *Manager) wakeConsumers(batch []odb.Publication) {
	queues := map[string]bool{}
	for _, p := range batch {
		dueSoon := m.isDueSoon(p.Delay)
		if dueSoon {
			signal(m.repoll)
		}
		for _, q := range p.Queues {
			if p.Delay <= 0 {
				queues[q.Queue] = true
			}
			if dueSoon && m.isPartitioned(q.Queue) || m.isFirstUse(q.Queue) {
				queues[pollHint] = true
			}
		}
	}
	m.wakeQueues(queues)
}

// isDueSoon reports whether a delayed message becomes due before the next regular poll.
func (m *Manager) isDueSoon(delay time.Duration) bool { return delay > 0 && delay < m.cfg.Poll }

// isPartitioned reports whether a queue's messages are assigned to specific nodes.
func (m *Manager) isPartitioned(queue string) bool {
	return IsInternal(queue) || m.leaseCount(queue) > 1
}

// leaseCount returns the number of partitions that share a queue.
func (m *Manager) leaseCount(queue string) int {
	if c, ok := m.routes.Load().channels[queue]; ok {
		return partitionCount(c.S)
	}
	return 1
}

// wakeQueues wakes the nodes that hold the leases of queues. If a lease is free or its holder is not known, it
// wakes all nodes.
func (m *Manager) wakeQueues(queues map[string]bool) {
	pulled := m.routes.Load().clients.queues
	peers := sync.OnceValue(m.runningPeers)
	for queue := range queues {
		if pulled[queue] != nil {
			continue
		}
		consumed := m.consumedPartitions(queue)
		for _, p := range consumed {
			p.wake(hintedLeaseDelay)
		}
		remaining := m.leaseCount(queue) - len(consumed)
		if remaining <= 0 {
			continue
		}
		nodes, held := m.holders.among(peers(), queue)
		if held < remaining {
			m.wake(queue)
			nodes = peers()
		}
		m.hints.send(queue, nodes)
	}
}

// recordHolder handles a node's response to a hint. If the node no longer holds a lease, the hint may have
// reached no consumer, and is sent again.
func (m *Manager) recordHolder(nodeID string, queues []string, held heldPartitions) {
	again := map[string]bool{}
	for _, queue := range queues {
		if previous := m.holders.swap(queue, nodeID, held[queue]); held[queue] < previous {
			again[queue] = true
		}
	}
	m.wakeQueues(again)
}

// wake notifies all partitions of a queue on this node that it has new messages. Those without a lease
// start to compete for it.
func (m *Manager) wake(queue string) {
	if queue == pollHint || m.isFirstUse(queue) {
		signal(m.repoll)
	}
	for _, p := range m.partitionsOf(queue) {
		p.mayBeFree.Store(true)
		p.wake(hintedLeaseDelay)
	}
}

// consumedPartitions returns the partitions of a queue whose new messages this node will deliver.
func (m *Manager) consumedPartitions(queue string) (consumed []*partition) {
	for _, p := range m.partitionsOf(queue) {
		if t := p.term.Load(); t != nil && t.revoked.Err() == nil {
			consumed = append(consumed, p)
		}
	}
	return consumed
}
