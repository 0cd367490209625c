package consumer

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// absentHolderGrace is how long the holder of the lease may take to name itself in a folder that it shares.
const absentHolderGrace = 15 * time.Second

// absentHolder is a holder of the channel's lease that this node's folder does not name.
type absentHolder struct {
	holder string
	since  time.Time
}

// sharesFolder is the [orderCheck] of a file channel, whose folder is shared or belongs to this node alone. The work
// folder of another member suggests that it is shared. A copy of the folder has that too, so the holder of the
// channel's lease also names its term there.
func (cr *channelRunner) sharesFolder(ctx context.Context) (shared bool, _ error) {
	err := cr.m.cfg.Connections.UseMount(cr.channel.S.Connection, func(mount connector.Mount) error {
		nodes, err := mount.Announce(ctx)
		if err != nil || !slices.ContainsFunc(nodes, cr.m.isOtherMember) {
			return err
		}
		err = cr.compareHolder(ctx, mount)
		absent := cr.absentHolder.Load()
		shared = absent == nil || time.Since(absent.since) < absentHolderGrace
		return err
	})
	return shared, err
}

// isOtherMember is true for any other name while the members are unknown.
func (m *Manager) isOtherMember(node string) bool {
	members, known := m.members()
	return node != m.cfg.Node && (!known || slices.Contains(members, node))
}

// compareHolder compares the holder of the lease with the one that the folder names, and names this node if it is the
// holder. It changes nothing while the ODB is unavailable, which the election reports.
func (cr *channelRunner) compareHolder(ctx context.Context, mount connector.Mount) error {
	reading, cancel := context.WithTimeout(ctx, cancelGrace)
	defer cancel()
	current, err := cr.channelLease().Read(reading, cr.m.cfg.Leases)
	if unavailable := err != nil && odb.KindOf(err) != odb.NotFound; unavailable {
		return nil
	}
	named, err := mount.Consumer(ctx, cr.channel.ID)
	switch absent := cr.absentHolder.Load(); {
	case err != nil:
		return err
	case current.Left == 0, named == current.Holder:
		cr.absentHolder.Store(nil)
	case holderOf(current) == cr.m.cfg.Node:
		cr.absentHolder.Store(nil)
		return mount.SetConsumer(ctx, cr.channel.ID, current.Holder)
	case absent == nil || absent.holder != current.Holder:
		cr.absentHolder.Store(&absentHolder{current.Holder, time.Now()})
	}
	return nil
}
