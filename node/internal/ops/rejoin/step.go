package rejoin

import (
	"context"
	"path/filepath"
	"time"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	// A batch holds the lock of the credentials, so it is short, and a pause lets other requests obtain it.
	batchTime  = time.Second
	batchPause = 50 * time.Millisecond
)

// step is an idempotent part of a merge. Its key is the same on every node.
type step struct {
	key string
	run func(context.Context, odb.Lease) (counts, error)
}

// completion is the stored result of a step. Only the merge that ran it counts it, even after a restart.
type completion struct {
	Merge  string `json:"merge"`
	Counts counts `json:"counts"`
}

// runOnce skips the steps that any node has completed. A host that returns later would otherwise restore a dead
// letter that was resent, or disable an account that was enabled again.
func (m *merger) runOnce(ctx context.Context, steps []step) error {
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

func (m *merger) runStep(ctx context.Context, lease odb.Lease, s step) error {
	completed := smallstate.Record[completion]{Cursor: smallstate.MergedSteps, Key: security.HashToken(s.key)}
	done, err := completed.Load(ctx, m.Durable)
	if err != nil {
		return err
	}
	self := m.Node + " " + filepath.Base(m.path)
	if done.Merge == "" {
		if done.Counts, err = s.run(ctx, lease); err != nil {
			return err
		}
		done.Merge = self
		err = completed.Save(ctx, m.Durable, lease, done)
	}
	if done.Merge == self {
		for c, n := range done.Counts {
			m.total[c] += n
		}
	}
	return err
}
