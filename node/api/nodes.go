package api

import (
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
