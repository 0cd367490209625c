package durable

import (
	"context"
	"slices"

	"signalbox.internal/odb"
)

// rowOverhead approximates the bytes that a stored message needs in addition to its body.
const rowOverhead = 256

// CheckSpace implements [odb.DiskGuard]: it fails if storing this many bytes would use the reserved disk
// space. It returns nil if the free space is unknown.
func (s *Store) CheckSpace(ctx context.Context, bytes int64) error {
	return s.cfg.ODB.Durable("check disk space", func(d odb.Durable) error {
		if guard, ok := d.(odb.DiskGuard); ok {
			return guard.CheckSpace(ctx, bytes)
		}
		return nil
	})
}

// storedSize estimates the disk space that publications need, counting one copy per target queue.
func storedSize(publications []odb.Publication) (bytes int64) {
	for _, p := range publications {
		bytes += int64(len(p.Queues)) * int64(len(p.Body)+rowOverhead)
	}
	return bytes
}

// checkDeadLetterSpace returns an error if disk space is too low to store a dead letter. If the channel has
// messages queued in the ODB, the dead letter replaces one of them, so it may use the disk reserve. Other dead
// letters may not use the reserve, because their messages can stay in the source system.
func (s *Store) checkDeadLetterSpace(ctx context.Context, letters []odb.DeadLetter) error {
	size := 0
	for _, letter := range letters {
		size += len(letter.Summary) + len(letter.Body) + rowOverhead
	}
	low := s.CheckSpace(ctx, int64(size))
	if low == nil {
		return nil
	}
	states, err := s.QueueStates(ctx)
	if err != nil || slices.ContainsFunc(states, func(q odb.QueueState) bool { return q.Queue == letters[0].Channel && q.Messages > 0 }) {
		return err
	}
	return low
}
