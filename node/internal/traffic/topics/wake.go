package topics

import "signalbox.internal/odb"

// pollHint is sent instead of a queue's name to make the other nodes poll immediately.
const pollHint = "/poll"

// wakeConsumers wakes the consumers of a committed batch.
func (m *Manager) wakeConsumers(batch []odb.Publication) {
	queues := map[string]bool{}
	for _, p := range batch {
		dueSoon := p.Delay > 0 && p.Delay < m.cfg.Poll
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

// isPartitioned reports whether a queue's messages are assigned to specific nodes.
func (m *Manager) isPartitioned(queue string) bool {
	c, ok := m.routes.Load().channels[queue]
	return IsInternal(queue) || ok && partitionCount(c.S) > 1
}

// wakeQueues wakes the consumers of queues on all nodes. It modifies queues.
func (m *Manager) wakeQueues(queues map[string]bool) {
	pulled := m.routes.Load().clients.queues
	for queue := range queues {
		if pulled[queue] != nil || m.wake(queue) {
			delete(queues, queue)
		}
	}
	m.hints.send(queues)
}

// wake notifies this node's source that a queue has new messages, and reports whether this node currently
// consumes the whole queue.
func (m *Manager) wake(queue string) bool {
	if queue == pollHint || m.isFirstUse(queue) {
		signal(m.repoll)
	}
	partitions := m.partitionsOf(queue)
	local := len(partitions) > 0
	for _, p := range partitions {
		p.wake(hintedLeaseDelay)
		local = local && p.term.Load() != nil
	}
	return local
}
