package node

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/ops/recovery"
	"signalbox.internal/node/internal/storage/odbtime"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/ports"
	"signalbox.internal/odb"
)

// keepsODB reports whether the nodes keep the ODB themselves, without a database server.
func (n *Node) keepsODB() bool {
	dsn, err := odb.ParseDSN(n.store.Where())
	return err == nil && dsn.Kind == odb.Replicated
}

// openGroup builds the node's part of such an ODB, and opens it: its replica needs the
// control port and the list of nodes.
func (n *Node) openGroup(ctx context.Context) error {
	n.group = raftgroup.New(raftgroup.Config{
		ID:             n.identity.ID(),
		Dir:            n.cfg.Dir,
		Profile:        cmp.Or(n.opts.Profile, cluster.Profile(n.cfg.Network)),
		Trust:          n.trust,
		Nodes:          n.peers,
		Control:        n.reach.ControlForOthers,
		IsMember:       n.roster.Known,
		Unlisted:       n.roster.Unlisted,
		Clock:          n.clock.Now,
		ClockUnchecked: n.clock.Unchecked,
		NoMigrate:      n.keepsSchema,
		InUse:          n.keepsODB,
		Log:            n.log,
		OnOutvoted:     n.cache.AccessChanged,
		OnRescue:       n.holdReverted,
	})
	n.odbTime = &odbtime.Follower{Store: n.store, Reliable: n.clock.Reliable, Log: n.log}
	if err := n.group.RecordedRemoval(); err != nil || !n.keepsODB() {
		return err
	}
	return n.openODB(ctx)
}

// openReplica opens the node's replica of a group, which the ODB may have moved to just now.
func (n *Node) openReplica(ctx context.Context, name string) (odb.Store, error) {
	s, err := n.group.Open(ctx, name)
	if err == nil && n.meet != nil {
		n.meet()
	}
	return s, err
}

// checkNotOutvoted returns an error if this node's replica must not supply a backup.
func (n *Node) checkNotOutvoted() error { return n.group.CheckNotOutvoted() }

// meeting starts what replicas of the ODB need to reach each other, before there is a
// configuration: after a power cut all boxes start at once. It returns the workers that
// run now.
func (n *Node) meeting(ctx context.Context, g *errgroup.Group, control *http.Server) []worker {
	early := []worker{n.roster, n.group, n.certs}
	for _, w := range early {
		g.Go(func() error { return w.Run(ctx) })
	}
	g.Go(func() error { return ports.Serve(control, n.controlConns.Listen(n.control)) })
	return early
}

// letGo leaves the node's folder to another process.
func (n *Node) letGo() error {
	var err error
	if n.keepsODB() {
		err = n.store.Close()
	}
	return errors.Join(err, n.folder.Close())
}

// holdReverted is [pause.Stopped.HoldReverted] for this node.
func (n *Node) holdReverted(ctx context.Context, db pause.Database) error {
	return pause.Stopped{Dir: n.cfg.Dir, Remembering: recovery.RememberingSources}.HoldReverted(ctx, db)
}
