package placementadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

func (h Handlers) showGroup(c *endpoint.Call, _ wire.None) (placementapi.ODBGroup, error) {
	g := h.Cluster.ODBGroup(c.Context())
	if g == nil {
		return placementapi.ODBGroup{}, odb.Errorf(odb.NotFound, "show ODB members", "", "this cluster's ODB is a file or a database server; run \"signalbox odb copy --to replicated\" to have the nodes host it")
	}
	return *g, nil
}

func (h Handlers) planRescue(c *endpoint.Call, _ wire.None) (placementapi.RescuedODB, error) {
	plan, err := h.Cluster.RescueODB(c.Context(), "", true)
	plan.Cluster = h.ClusterName
	return plan, err
}

func (h Handlers) rescue(c *endpoint.Call, in wire.Body[placementapi.RescueODB]) (placementapi.RescuedODB, error) {
	request := in.Body
	if (request.Node == "" || request.Cluster != "") && request.Cluster != h.ClusterName {
		return placementapi.RescuedODB{}, odb.Errorf(odb.Invalid, "rescue ODB", "", "confirm with the name of this cluster, %s; nothing was changed", h.ClusterName)
	}
	done, err := h.Cluster.RescueODB(c.Context(), request.Node, request.DryRun)
	if err != nil {
		return placementapi.RescuedODB{}, err
	}
	done.Cluster = h.ClusterName
	c.About("node", done.Node)
	if !request.DryRun {
		c.Audit("ODB rescued", "without", done.Lost, "saved", done.Saved)
	}
	return done, nil
}

func (h Handlers) repair(c *endpoint.Call, in wire.Body[placementapi.RepairODB]) (placementapi.RepairedODB, error) {
	const op = "repair replica"
	node := in.Body.Node
	if node == "" {
		return placementapi.RepairedODB{}, odb.Errorf(odb.Invalid, op, "", "node is required")
	}
	c.About("node", node)
	if in.Body.Cluster != h.ClusterName {
		return placementapi.RepairedODB{}, odb.Errorf(odb.Invalid, op, node, "confirm with the name of this cluster, %s; nothing was changed", h.ClusterName)
	}
	done, err := h.Replicas.RepairReplica(c.Context(), node)
	if err != nil {
		return placementapi.RepairedODB{}, err
	}
	c.Audit("ODB replica repaired", "tables", done.Tables, "saved", done.Saved)
	return done, nil
}
