package admin

import (
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) repairODB(c *endpoint.Call) (any, error) {
	const op = "repair replica"
	in, err := decode[api.RepairODB](c)
	if err != nil {
		return nil, err
	}
	if in.Node == "" {
		return nil, odb.Errorf(odb.Invalid, op, "", "node is required")
	}
	c.About("node", in.Node)
	if in.Cluster != a.cfg.ClusterName {
		return nil, odb.Errorf(odb.Invalid, op, in.Node, "confirm with the name of this cluster, %s; nothing was changed", a.cfg.ClusterName)
	}
	done, err := a.cfg.Replicas.RepairReplica(c.Context(), in.Node)
	if err != nil {
		return nil, err
	}
	c.Audit("ODB replica repaired", "tables", done.Tables, "saved", done.Saved)
	return done, nil
}
