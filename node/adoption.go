package node

import (
	"context"

	"signalbox.internal/node/internal/storage/adoption"
	"signalbox.internal/odb"
)

func (n *Node) newAdoption() *adoption.Manager {
	return &adoption.Manager{
		Node:     n.cfg.Name,
		Store:    n.store,
		Cursors:  n.durable,
		Upgraded: func(ctx context.Context) error { return n.requireUpgraded(ctx, "the migration") },
		Integrations: func(ctx context.Context, snap *odb.Snapshot, isKept func(adoption.Setting) bool) ([]adoption.Setting, error) {
			return n.integrations.Settings(ctx, snap, n.deployer, isKept)
		},
		Running: func() *odb.Snapshot { return n.rec.Snapshot() },
		Announce: func(revision int64) {
			n.roster.Hint(revision)
			n.rec.Hint()
		},
		Log: n.log.With("component", "adoption"),
	}
}
