package topics

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

const internalPrefix = "internal/"

// IsInternal reports whether a queue of the ODB belongs to an [Internal] queue.
func IsInternal(queue string) bool { return strings.HasPrefix(queue, internalPrefix) }

// Internal is a partitioned queue for a component of the node. It has no limits and is hidden from users.
type Internal struct {
	m      *Manager
	id     string
	queues []string // in the ODB, one per partition

	// Results of the last poll, guarded by m.mu.
	used     bool
	messages int64
}

// Internal registers an internal queue. Call it once per name, before [Manager.Run]. The number of
// partitions is part of the stored format, and must never change.
func (m *Manager) Internal(name string, partitions int) *Internal {
	q := &Internal{m: m, id: internalPrefix + name}
	for i := range partitions {
		q.queues = append(q.queues, q.id+"/"+strconv.Itoa(i))
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.internal = append(m.internal, q)
	return q
}

// Publication returns a message for the partition of key, which must be short. The caller passes it to
// [Internal.Publish], or stores it and then calls [Internal.Stored].
func (q *Internal) Publication(key string, body []byte, delay time.Duration) odb.Publication {
	h := &header{ID: odb.NewID(), Key: key, Type: "application/json", Published: q.m.cfg.Now().UTC().Truncate(time.Millisecond)}
	stored, _ := encode(h, body) // fails only above maxHeader
	return odb.Publication{Topic: q.id, Queues: []odb.QueueLimit{{Queue: q.queues[partitionOfKey(key, len(q.queues))]}}, Delay: max(delay, 0), Body: stored}
}

// Stored notifies the consumers on all nodes of publications that the caller has committed.
func (q *Internal) Stored(p []odb.Publication) { q.m.wakeConsumers(p) }

// Publish stores p in a shared transaction, and returns once it is durable.
func (q *Internal) Publish(ctx context.Context, p odb.Publication) error {
	_, err := q.m.writer.writeOne(ctx, p, false)
	return err
}

// Receive opens a source for this node's share of the partitions, after the previous one has closed. Next does
// not wait for earlier deliveries with the same key. A partition moves to another node only when all its
// deliveries are settled, so revoked ones that have not started must be returned promptly.
func (q *Internal) Receive(ctx context.Context) (connector.Source, error) {
	s := q.m.open(ctx, odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{ID: q.id, Name: q.id}, S: &odb.ChannelSpec{}}, q.queues)
	if _, used := q.Backlog(); used {
		signal(q.m.repoll)
	}
	return s, nil
}

// Backlog returns the number of deliverable messages as of the last poll, and whether the queue ever had a message.
func (q *Internal) Backlog() (messages int64, used bool) {
	q.m.mu.Lock()
	defer q.m.mu.Unlock()
	return q.messages, q.used
}

// recordInternal stores the result of a poll for the internal queues, and adds them to states. It reports whether
// any of them needs regular polls.
func (m *Manager) recordInternal(list []odb.QueueState, err error, states map[string]odb.QueueState) (active bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, q := range m.internal {
		if err != nil {
			return true // it may have messages
		}
		q.messages = 0
		for _, s := range list {
			if slices.Contains(q.queues, s.Queue) {
				states[s.Queue], q.used = s, true
				q.messages += s.Messages
			}
		}
		active = active || q.used
	}
	return active
}

// isFirstUse reports whether queue belongs to an internal queue that is not polled regularly yet.
func (m *Manager) isFirstUse(queue string) bool {
	if !IsInternal(queue) {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.internal, func(q *Internal) bool { return !q.used && slices.Contains(q.queues, queue) })
}
