package client

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/odb"
)

// SetRotation is what a node is to do.
type SetRotation struct {
	Rotation odb.Rotation `json:"rotation" jsonschema:"online, draining or maintenance"`
}

// SetWeight is a node's share of the cluster's requests.
type SetWeight struct {
	Weight *int `json:"weight" jsonschema:"relative to the other nodes, 0 to 1000; default 100; with 0, the node serves only when no other node can"`
}

// NodeDetail is all that a node tells of itself.
type NodeDetail struct {
	Node        Node          `json:"node"`
	Error       string        `json:"error,omitempty" jsonschema:"why the node's status is unavailable; if set, the lists are empty"`
	Connections []Connection  `json:"connections" jsonschema:"health of outgoing connections as seen by this node"`
	Services    []Figures     `json:"services"`
	Channels    []Figures     `json:"channels"`
	Problems    []odb.Problem `json:"problems" jsonschema:"definitions that the node could not activate, and why"`
	MemoryBytes int64         `json:"memory_bytes" jsonschema:"memory that the Go runtime has obtained from the system"`
	Goroutines  int           `json:"goroutines"`
	GoVersion   string        `json:"go_version"`
}

// Topology is the picture of a cluster.
type Topology struct {
	At    time.Time  `json:"at"`
	Nodes []Node     `json:"nodes"`
	Links []Link     `json:"links"`
	Split bool       `json:"split" jsonschema:"running nodes cannot reach each other, or unresponsive nodes may be partitioned; see parts and missing"`
	Parts [][]string `json:"parts" jsonschema:"groups of responding nodes that can reach each other; more than one if the cluster is partitioned"`
	// Missing may be off or behind a cut: from here nobody can tell.
	Missing []string `json:"missing" jsonschema:"names of the nodes that are not responding and did not announce a shutdown"`
}

// Link is the way from one node to another, as the first measures it.
type Link struct {
	From    string     `json:"from" jsonschema:"source node name"`
	To      string     `json:"to" jsonschema:"destination node name"`
	RTTMS   float64    `json:"rtt_ms"`
	Loss    float64    `json:"loss" jsonschema:"fraction of probe packets lost, 0 to 1"`
	SkewMS  float64    `json:"skew_ms" jsonschema:"clock of the destination node minus that of the source node"`
	Answer  *time.Time `json:"answer,omitempty" jsonschema:"time of the last reply; absent if none yet"`
	TCPOnly bool       `json:"tcp_only" jsonschema:"UDP is blocked, so gossip uses TCP"`
	Silent  bool       `json:"silent" jsonschema:"none of the recent probes received a reply"`
}

// KeyRotation says how far a change of gossip keys came.
type KeyRotation struct {
	Key      string      `json:"key" jsonschema:"ID of the new key"`
	Complete bool        `json:"complete" jsonschema:"every node uses the new key and has removed the old ones"`
	Nodes    []KeyedNode `json:"nodes"`
}

// KeyedNode is a node in a change of gossip keys.
type KeyedNode struct {
	Name  string   `json:"name"`
	Keys  []string `json:"keys" jsonschema:"key IDs, the active key first"`
	Error string   `json:"error,omitempty"`
}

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
