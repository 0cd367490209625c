package admin

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) nodeRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	one := "/nodes/{name}"
	return []route{
		{method: get, path: "/topology", role: odb.Viewer, id: "topology", summary: "Get the cluster topology: nodes, link round-trip time, packet loss and clock skew, reachability, and whether the cluster is partitioned.", answer: api.Topology{}, handle: a.topology},
		{method: get, path: one, role: odb.Viewer, id: "getNode", summary: "Get a node's self-reported state, connections, live metrics and the definitions it could not activate.", answer: api.NodeDetail{}, handle: a.getNode},
		{method: http.MethodPut, path: one + "/rotation", effect: destructive, role: odb.Operator, id: "setRotation", summary: "Bring a node online, drain it or put it into maintenance. Returns the node; in_flight counts its remaining requests.", body: api.SetRotation{}, answer: api.Node{}, handle: a.setRotation},
		{method: http.MethodPut, path: one + "/weight", effect: mutating, role: odb.Operator, id: "setWeight", summary: "Set a node's relative share of the cluster's requests. Returns the node.", body: api.SetWeight{}, answer: api.Node{}, handle: a.setWeight},
		{method: http.MethodDelete, path: one, role: odb.Admin, id: "removeNode", summary: "Permanently evict a node. The other nodes stop communicating with it.", handle: a.removeNode},
		{method: post, path: one + "/restart", effect: destructive, role: odb.Operator, id: "restartNode", summary: "Shut down a node gracefully so that its supervisor restarts it. Returns the node's previous state; its started field changes once the new process is running.", answer: api.Node{}, handle: a.restartNode},
		{method: get, path: "/gossip-keys", role: odb.Viewer, id: "listGossipKeys", summary: "List the IDs of each node's gossip encryption keys, the active key first.", answer: api.List[api.KeyedNode]{}, handle: a.listGossipKeys},
		{method: post, path: "/gossip-keys/rotate", effect: destructive, role: odb.Admin, id: "rotateGossipKeys", summary: "Rotate the gossip encryption key: install a new key on all nodes, switch to it and remove the old one, confirming each step before the next.", timeout: 2 * time.Minute, answer: api.KeyRotation{}, handle: a.rotateGossipKeys},
	}
}

func (a *API) topology(c *endpoint.Call) (any, error) {
	return a.cfg.Cluster.Topology(c.Context()), nil
}

func (a *API) getNode(c *endpoint.Call) (any, error) {
	return orError(a.cfg.Cluster.Node(c.Context(), c.Param("name")))
}

func (a *API) setRotation(c *endpoint.Call) (any, error) {
	in, err := decode[api.SetRotation](c)
	if err != nil {
		return nil, err
	}
	var faults odb.Faults
	if !in.Rotation.Valid() {
		faults.Add("/rotation", "invalid rotation %.40q; expected online, draining or maintenance", in.Rotation)
	}
	if err := faults.Err("set rotation", c.Param("name")); err != nil {
		return nil, err
	}
	n, err := a.cfg.Cluster.Rotate(c.Context(), c.Param("name"), in.Rotation)
	if err != nil {
		return nil, err
	}
	c.About("node", n.Name)
	c.Audit("rotation set", "rotation", string(in.Rotation))
	return n, nil
}

func (a *API) setWeight(c *endpoint.Call) (any, error) {
	in, err := decode[api.SetWeight](c)
	if err != nil {
		return nil, err
	}
	var faults odb.Faults
	if in.Weight == nil {
		faults.Add("/weight", "is required and must be 0 to %d; the default weight is %d", odb.MaxWeight, odb.UsualWeight)
	}
	if err := faults.Err("set weight", c.Param("name")); err != nil {
		return nil, err
	}
	n, err := a.cfg.Cluster.Weigh(c.Context(), c.Param("name"), *in.Weight)
	if err != nil {
		return nil, err
	}
	c.About("node", n.Name)
	c.Audit("weight set", "weight", *in.Weight)
	return n, nil
}

func (a *API) removeNode(c *endpoint.Call) (any, error) {
	lost := a.recordBuffers(c.Context(), c.Param("name"))
	if err := a.cfg.Cluster.Remove(c.Context(), c.Param("name")); err != nil {
		return nil, err
	}
	c.About("node", c.Param("name"))
	c.Audit("node removed", lost...)
	return nil, nil
}

func (a *API) restartNode(c *endpoint.Call) (any, error) {
	n, err := a.cfg.Cluster.Restart(c.Context(), c.Param("name"))
	if err != nil {
		return nil, err
	}
	c.About("node", n.Name)
	c.Audit("node restarts")
	return n, nil
}

func (a *API) listGossipKeys(c *endpoint.Call) (any, error) {
	return api.List[api.KeyedNode]{Items: append([]api.KeyedNode{}, a.cfg.Cluster.GossipKeys(c.Context())...)}, nil
}

func (a *API) rotateGossipKeys(c *endpoint.Call) (any, error) {
	out, err := a.cfg.RotateGossipKeys(c.Context())
	if err != nil {
		return nil, err
	}
	c.Audit("gossip keys rotated", "key", out.Key, "complete", out.Complete)
	return out, nil
}
