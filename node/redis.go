package node

import (
	"context"
	"path/filepath"

	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/kv"
)

// openRedis builds what holds the state that changes fast.
func (n *Node) openRedis(context.Context) (err error) {
	n.redis, err = kv.New(kv.Config{ //nolint:contextcheck // it ends with its Close
		Node:           n.cfg.Name,
		Cluster:        n.cfg.Cluster,
		Memory:         n.opts.Memory.State(),
		File:           filepath.Join(n.cfg.Dir, datadir.RedisLog),
		Leases:         n.store,
		Nodes:          n.peers,
		Trust:          n.trust,
		MembersKnown:   n.ready,
		Secrets:        n.sealer,
		Now:            n.clock.Now,
		ClockUnchecked: n.clock.Unchecked,
		Log:            n.log,
		RetainsTTL:     func() bool { return n.clock.Reliable() && len(n.roster.Views()) == 1 },
	})
	return err
}
