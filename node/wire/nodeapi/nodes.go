package nodeapi

import (
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/timeseriesapi"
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
	Node        Node                       `json:"node"`
	Error       string                     `json:"error,omitempty" jsonschema:"why the node's status is unavailable; if set, the lists are empty"`
	Connections []connectionapi.Connection `json:"connections" jsonschema:"health of outgoing connections as seen by this node"`
	Services    []timeseriesapi.Figures    `json:"services"`
	Channels    []timeseriesapi.Figures    `json:"channels"`
	Problems    []odb.Problem              `json:"problems" jsonschema:"definitions that the node could not activate, and why"`
	MemoryBytes int64                      `json:"memory_bytes" jsonschema:"memory that the Go runtime has obtained from the system"`
	Goroutines  int                        `json:"goroutines"`
	GoVersion   string                     `json:"go_version"`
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

// Node is one box.
type Node struct {
	Name     string    `json:"name"`
	ID       string    `json:"id"`
	State    string    `json:"state" jsonschema:"up, down or unknown"`
	Since    time.Time `json:"since"`
	Rotation string    `json:"rotation" jsonschema:"online, draining or maintenance"`
	Weight   int       `json:"weight" jsonschema:"relative share of the cluster's requests, 0 to 1000; default 100"`
	InFlight int64     `json:"in_flight"`
	Roles    []string  `json:"roles"`
	Leader   bool      `json:"leader"`
	Term     int64     `json:"term"`
	Revision int64     `json:"revision"`
	Ready    bool      `json:"ready"`
	Version  string    `json:"version"`
	Traffic  string    `json:"traffic"`
	Control  string    `json:"control"`
	PID      int       `json:"pid"`
	Gossip   string    `json:"gossip"`
	Joined   time.Time `json:"joined"`
	Heard    time.Time `json:"heard" jsonschema:"when the node was last seen; year 1 if not since the responding node started"`
	SeenBy   []string  `json:"seen_by" jsonschema:"names of the other nodes that can see this node"`
	Why      string    `json:"why,omitempty" jsonschema:"why the node is not up or not ready"`
	Problems int       `json:"problems" jsonschema:"number of definitions that the node could not activate"`
	Local    bool      `json:"local" jsonschema:"this is the responding node"`
	Started  time.Time `json:"started" jsonschema:"process start time; year 1 if the node is not responding"`
	// CertificateEnds is of the certificate that it shows; it renews it before.
	CertificateEnds *time.Time `json:"certificate_ends,omitempty" jsonschema:"expiry of the node's certificate; absent if the node is not responding"`
	// Supervised says whether it may be told to restart.
	Supervised bool `json:"supervised" jsonschema:"a supervisor restarts the node when it exits for a restart"`
	// ProxyProtocol is the node's setting of that name.
	ProxyProtocol string `json:"proxy_protocol,omitempty" jsonschema:"peers that must use the PROXY protocol on the traffic port; absent if there are none or the node is not responding"`
	// Floating is told by the node itself: it has the address when that names it.
	Floating *Floating `json:"floating,omitempty" jsonschema:"this node's view of the floating address; absent if none is configured or the node is not responding"`

	Joining   bool           `json:"joining,omitempty" jsonschema:"the node has joined the cluster but has never started; its state is unknown"`
	Drained   bool           `json:"drained,omitempty" jsonschema:"the rotation is draining and the node has reported that no work is running"`
	Resources *NodeResources `json:"resources,omitempty" jsonschema:"absent if the node is not responding"`

	Work *base.RunningWork `json:"work,omitempty" jsonschema:"running work of every kind; absent if the node is not responding"`
}

// NodeResources is the current resource usage of a node's process.
type NodeResources struct {
	CPUPercent        float64 `json:"cpu_percent" jsonschema:"recent CPU usage of the process; 100 means all available cores"`
	CPUs              int     `json:"cpus" jsonschema:"number of cores available to the process"`
	MemoryBytes       int64   `json:"memory_bytes" jsonschema:"memory used by the process"`
	MemoryLimitBytes  int64   `json:"memory_limit_bytes,omitempty" jsonschema:"memory of the host or container; absent if unknown"`
	DiskUsedBytes     int64   `json:"disk_used_bytes,omitempty" jsonschema:"used space on the file system of the data directory"`
	DiskTotalBytes    int64   `json:"disk_total_bytes,omitempty" jsonschema:"used and available space on that file system; absent if unknown"`
	RequestsPerSecond float64 `json:"requests_per_second" jsonschema:"channel traffic on this node in the last minute"`
}

// Floating is the floating address, which one node of the cluster has at a time, as the node
// knows it that tells.
type Floating struct {
	Address string `json:"address" jsonschema:"without the prefix length"`
	Node    string `json:"node" jsonschema:"name of the node that holds the address; empty if none"`
	Why     string `json:"why,omitempty" jsonschema:"why the reporting node cannot take over the address, and how to fix it; empty if it can"`
}
