package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/nodeapi"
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
	return Call(ctx, c, nodeapi.Topology, wire.None{})
}

// Node returns what a node, by name or id, tells of itself.
func (c *Client) Node(ctx context.Context, node string) (NodeDetail, error) {
	return Call(ctx, c, nodeapi.GetNode, wire.Name{Name: node})
}

// SetRotation gives a node, by name or id, something else to do.
func (c *Client) SetRotation(ctx context.Context, node string, r odb.Rotation) (Node, error) {
	return Call(ctx, c, nodeapi.SetRotation, wire.NameAndBody[SetRotation]{Name: node, Body: SetRotation{Rotation: r}})
}

// SetWeight gives a node, by name or id, another share of the cluster's requests.
func (c *Client) SetWeight(ctx context.Context, node string, weight int) (Node, error) {
	return Call(ctx, c, nodeapi.SetWeight, wire.NameAndBody[SetWeight]{Name: node, Body: SetWeight{Weight: &weight}})
}

// RemoveNode shuts a node out of the cluster.
func (c *Client) RemoveNode(ctx context.Context, node string) error {
	return noResult(Call(ctx, c, nodeapi.RemoveNode, wire.Name{Name: node}))
}

// RestartNode has a node, by name or id, end gracefully and be started again by
// what supervises it. It returns how the node was before; when Started is another,
// it is the new process.
func (c *Client) RestartNode(ctx context.Context, node string) (Node, error) {
	return Call(ctx, c, nodeapi.RestartNode, wire.Name{Name: node})
}

// GossipKeys lists the ids of the keys that each node encrypts gossip with.
func (c *Client) GossipKeys(ctx context.Context) ([]KeyedNode, error) {
	return items(Call(ctx, c, keyapi.ListGossipKeys, wire.None{}))
}

// RotateGossipKeys changes the key that encrypts gossip.
func (c *Client) RotateGossipKeys(ctx context.Context) (KeyRotation, error) {
	return Call(ctx, c, keyapi.RotateGossipKeys, wire.None{})
}
