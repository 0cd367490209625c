package admin

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// Replicas compares and repairs the replicas of a replicated ODB.
type Replicas interface {
	// CheckReplicas compares them and adds the result to report. It adds nothing for another kind of ODB.
	CheckReplicas(ctx context.Context, report *odb.CheckReport)
	// RepairReplica replaces the outvoted replica of a node or witness, by name or ID.
	RepairReplica(ctx context.Context, name string) (api.RepairedODB, error)
}

func (a *API) repairODB(c *call) (any, error) {
	const op = "repair replica"
	in, err := decode[api.RepairODB](c)
	if err != nil {
		return nil, err
	}
	if in.Node == "" {
		return nil, odb.Errorf(odb.Invalid, op, "", "node is required")
	}
	c.about("node", in.Node)
	if in.Cluster != a.cfg.ClusterName {
		return nil, odb.Errorf(odb.Invalid, op, in.Node, "confirm with the name of this cluster, %s; nothing was changed", a.cfg.ClusterName)
	}
	done, err := a.cfg.Replicas.RepairReplica(c.Context(), in.Node)
	if err != nil {
		return nil, err
	}
	a.audit(c, "ODB replica repaired", "tables", done.Tables, "saved", done.Saved)
	return done, nil
}
