package rejoin

import (
	"context"
	"time"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	// mergedCursor holds the hashes of the completed steps' keys.
	mergedCursor = "rejoin/merged"
	// A batch holds the lock of the credentials, so it is short, and a pause lets other requests obtain it.
	batchTime  = time.Second
	batchPause = 50 * time.Millisecond
)

// step is an idempotent part of a merge. Its key is the same on every node.
type step struct {
	key string
	run func(context.Context, odb.Lease) error
}

// runOnce skips the steps that any node has completed. A host that returns later would otherwise restore a dead
// letter that was resent, or disable an account that was enabled again.
func (m *Manager) runOnce(ctx context.Context, steps []step) error {
	for len(steps) > 0 && backoff.Sleep(ctx, batchPause) {
		err := credential.Exclusive(ctx, m.Store, func(ctx context.Context, lease odb.Lease) error {
			for start := time.Now(); len(steps) > 0 && time.Since(start) < batchTime; steps = steps[1:] {
				if err := m.runStep(ctx, lease, steps[0]); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (m *Manager) runStep(ctx context.Context, lease odb.Lease, s step) error {
	key := security.HashToken(s.key)
	found, err := m.Durable.ReadCursor(ctx, mergedCursor, key[:len(key)-1], 1)
	if err != nil || len(found) > 0 && found[0].Key == key {
		return err
	}
	if err := s.run(ctx, lease); err != nil {
		return err
	}
	return m.Durable.WriteCursor(ctx, mergedCursor, lease, []odb.CursorEntry{{Key: key, Value: []byte{1}}})
}
