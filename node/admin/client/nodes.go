package client

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// SetRotation is an alias for [api.SetRotation].
type SetRotation = api.SetRotation

// SetWeight is an alias for [api.SetWeight].
type SetWeight = api.SetWeight

// NodeDetail is an alias for [api.NodeDetail].
type NodeDetail = api.NodeDetail

// Topology is an alias for [api.Topology].
type Topology = api.Topology

// Link is an alias for [api.Link].
type Link = api.Link

// KeyRotation is an alias for [api.KeyRotation].
type KeyRotation = api.KeyRotation

// KeyedNode is an alias for [api.KeyedNode].
type KeyedNode = api.KeyedNode

// Topology shows the cluster's nodes and the ways between them.
func (c *Client) Topology(ctx context.Context) (Topology, error) {
	var t Topology
	err := c.get(ctx, path("topology"), nil, &t)
	return t, err
}

// Node returns what a node, by name or id, tells of itself.
func (c *Client) Node(ctx context.Context, node string) (NodeDetail, error) {
	var d NodeDetail
	err := c.get(ctx, path("nodes", node), nil, &d)
	return d, err
}

// SetRotation gives a node, by name or id, something else to do.
func (c *Client) SetRotation(ctx context.Context, node string, r odb.Rotation) (Node, error) {
	raw, err := encode(SetRotation{Rotation: r})
	if err != nil {
		return Node{}, err
	}
	var n Node
	err = c.call(ctx, request{method: http.MethodPut, path: path("nodes", node, "rotation"), body: raw}, &n)
	return n, err
}

// SetWeight gives a node, by name or id, another share of the cluster's requests.
func (c *Client) SetWeight(ctx context.Context, node string, weight int) (Node, error) {
	raw, err := encode(SetWeight{Weight: &weight})
	if err != nil {
		return Node{}, err
	}
	var n Node
	err = c.call(ctx, request{method: http.MethodPut, path: path("nodes", node, "weight"), body: raw}, &n)
	return n, err
}

// RemoveNode shuts a node out of the cluster.
func (c *Client) RemoveNode(ctx context.Context, node string) error {
	return c.call(ctx, request{method: http.MethodDelete, path: path("nodes", node)}, nil)
}

// RestartNode has a node, by name or id, end gracefully and be started again by
// what supervises it. It returns how the node was before; when Started is another,
// it is the new process.
func (c *Client) RestartNode(ctx context.Context, node string) (Node, error) {
	var n Node
	err := c.post(ctx, path("nodes", node, "restart"), nil, &n)
	return n, err
}

// GossipKeys lists the ids of the keys that each node encrypts gossip with.
func (c *Client) GossipKeys(ctx context.Context) ([]KeyedNode, error) {
	var l List[KeyedNode]
	err := c.get(ctx, path("gossip-keys"), nil, &l)
	return l.Items, err
}

// RotateGossipKeys changes the key that encrypts gossip.
func (c *Client) RotateGossipKeys(ctx context.Context) (KeyRotation, error) {
	var out KeyRotation
	err := c.post(ctx, path("gossip-keys", "rotate"), nil, &out)
	return out, err
}
