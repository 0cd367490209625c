package clusterview

import (
	"context"
	"errors"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

// rescueNewest rescues the ODB on the reachable node with the newest replica. A client behind a
// relay cannot choose the node that it reaches.
func (c *Cluster) rescueNewest(ctx context.Context, dryRun bool) (placementapi.RescuedODB, error) {
	result, err := c.RescueODB(ctx, c.cfg.Self.ID, dryRun)
	newer, ok := errors.AsType[*raftgroup.NewerReplicaError](err)
	if !ok {
		return result, err
	}
	v, ok := c.cfg.Nodes.View(newer.Nodes[0])
	if !ok {
		return result, err
	}
	var remote placementapi.RescuedODB
	if err := c.cfg.Nodes.Call(ctx, peer.TargetOf(v), "/rescue", placementapi.RescueODB{DryRun: dryRun}, &remote); err != nil {
		return remote, odb.Errorf(odb.Conflict, "rescue ODB", v.Name, "it has the newest replica, but the request to it failed: %w; if there is still no quorum, retry or rescue the ODB on that node", err)
	}
	if !dryRun {
		c.awaitODB(ctx)
	}
	return remote, nil
}

// serveRescue handles a rescue that another node has forwarded. It never forwards it again.
func (c *Cluster) serveRescue(ctx context.Context, in placementapi.RescueODB) (placementapi.RescuedODB, error) {
	return c.RescueODB(ctx, c.cfg.Self.ID, in.DryRun)
}
