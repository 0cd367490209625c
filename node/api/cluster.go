package api

import (
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

// Health says whether a node can serve.
type Health struct {
	Ready bool `json:"ready"`
}

// Me is who the API takes the caller for.
type Me struct {
	Account string     `json:"account"`
	Role    odb.Role   `json:"role"`
	Token   string     `json:"token,omitempty" jsonschema:"token ID, not the secret"`
	Expires *time.Time `json:"expires,omitempty" jsonschema:"when the token or session expires; absent if never"`
	Bearer  string     `json:"bearer,omitempty" jsonschema:"the bearer token, if requested at sign-in; it is not stored and cannot be shown again"`
	CSRF    string     `json:"csrf,omitempty" jsonschema:"for a cookie session, the X-CSRF-Token value to send with every write"`

	Identity          string `json:"identity,omitempty" jsonschema:"the identity provider that the user signed in with; absent for a local account"`
	Grant             string `json:"grant,omitempty" jsonschema:"for a renewable sign-in with an identity provider, an opaque secret to send with the next renewal; if a renewal returns none, send the previous one"`
	RenewAfterSeconds int    `json:"renew_after_seconds,omitempty" jsonschema:"for a renewable sign-in with an identity provider, when to renew; the token is valid for twice as long"`

	OutageNode string `json:"outage_node,omitempty" jsonschema:"set if the ODB was unavailable at sign-in: the only node that accepts the token, which lasts one hour and cannot be renewed"`
}

// Status is the cluster at a glance.
type Status struct {
	ClusterID string `json:"cluster_id,omitempty" jsonschema:"the source ID of the projects that this cluster exports"`

	Cluster  string     `json:"cluster"`
	Revision int64      `json:"revision"`
	Nodes    NodeCounts `json:"nodes"`
	Level    bool       `json:"level" jsonschema:"all nodes that are up are at the current revision"`
	Leader   string     `json:"leader,omitempty"`
	Term     int64      `json:"term,omitempty"`
	LastTick time.Time  `json:"last_tick,omitzero" jsonschema:"when the leader last checked for due jobs"`
	ODB      Part       `json:"odb"`
	ODBGroup *ODBGroup  `json:"odb_group,omitempty" jsonschema:"absent if the ODB is a file or a database server"`
	Redis    *Part      `json:"redis,omitempty"`
	Problems int        `json:"problems" jsonschema:"number of inactive definitions, counted per node"`
	Version  string     `json:"version"`

	Pause *ClusterPause `json:"pause,omitempty" jsonschema:"absent unless the cluster is paused"`

	Health *ClusterHealth `json:"health,omitempty" jsonschema:"everything that needs attention; absent in earlier releases"`

	Requests   *Requests   `json:"requests,omitempty" jsonschema:"channel traffic on all nodes in the last minute"`
	LastChange *LastChange `json:"last_change,omitempty" jsonschema:"absent if nothing has ever changed or the ODB is unavailable"`
	LastBackup *LastBackup `json:"last_backup,omitempty" jsonschema:"absent if the cluster has never been backed up or the ODB is unavailable"`

	ConnectionsDown []Connection `json:"connections_down,omitempty" jsonschema:"outgoing connections that are down on at least one responding node"`

	ChannelsIdle []ChannelStatus `json:"channels_idle,omitempty" jsonschema:"channels that should consume messages but are up on no responding node"`

	Floating *Floating `json:"floating,omitempty" jsonschema:"absent if the responding node has no floating address configured"`

	Files []FileProgress `json:"files,omitempty" jsonschema:"files that channels are processing in batches, on all responding nodes"`

	Warnings []string `json:"warnings,omitempty" jsonschema:"conditions that need an administrator although all definitions are active, such as code missing from the ODB or accounts lost with an ODB"`
}

// Requests is what the channels of the whole cluster did.
type Requests struct {
	Recent   Recent   `json:"recent"`
	Coverage Coverage `json:"coverage"`
}

// Recent is what happened in about the last minute. Of several nodes the times are
// of all their calls together.
type Recent struct {
	Seconds         float64 `json:"seconds" jsonschema:"length of the period covered"`
	Count           int64   `json:"count"`
	Errors          int64   `json:"errors" jsonschema:"for channels, responses with status 500 or higher; for services, all errors including rejected calls"`
	Refused         int64   `json:"refused" jsonschema:"client errors: status 400 to 499"`
	Failed          int64   `json:"failed" jsonschema:"errors in the cluster or a remote system: status 500 or higher"`
	PerSecond       float64 `json:"per_second"`
	ErrorsPerSecond float64 `json:"errors_per_second"`
	MeanMS          float64 `json:"mean_ms"`
	P50MS           float64 `json:"p50_ms"`
	P95MS           float64 `json:"p95_ms"`
	P99MS           float64 `json:"p99_ms"`
}

// Coverage tells whose figures were added up: what a node that did not answer did is
// not in them.
type Coverage struct {
	Nodes   int      `json:"nodes" jsonschema:"number of nodes that responded"`
	Of      int      `json:"of"`
	Missing []string `json:"missing" jsonschema:"names of the nodes that did not respond"`

	Gone []GoneLog `json:"gone,omitempty" jsonschema:"in a query of messages: logs that are within the retention period but no longer exist"`
}

// LastChange tells of the newest revision.
type LastChange struct {
	Revision int64     `json:"revision"`
	At       time.Time `json:"at"`
	By       string    `json:"by"`
	Reason   string    `json:"reason,omitempty"`
}

// NodeCounts counts nodes by state.
type NodeCounts struct {
	Up      int `json:"up"`
	Down    int `json:"down"`
	Unknown int `json:"unknown"`
}

// Part is something that the cluster depends on.
type Part struct {
	Kind  string    `json:"kind"`
	State string    `json:"state" jsonschema:"up, down or unknown; the ODB can also be behind (older than what the node has served) or read-only (rejects changes; see error)"`
	Since time.Time `json:"since"`
	Where string    `json:"where,omitempty" jsonschema:"file or host, without credentials"`
	Error string    `json:"error,omitempty"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the error, if it is of a known type"`
}

// AcceptedODB says what was given up for an ODB that was behind.
type AcceptedODB struct {
	Revision int64 `json:"revision" jsonschema:"the revision that is now active"`
	Was      int64 `json:"was" jsonschema:"the previously active revision"`

	LostAccounts []string `json:"lost_accounts,omitempty" jsonschema:"accounts that the node knew but the ODB does not contain"`
}

// NodeProblem is a definition that one node could not put into force.
type NodeProblem struct {
	Node string `json:"node"`
	odb.Problem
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
	Resources *NodeResources `json:"resources,omitempty" jsonschema:"absent if the node is not responding or runs an earlier release"`

	Work *base.RunningWork `json:"work,omitempty" jsonschema:"running work of every kind; absent if it is unknown, because the node is not responding or runs an earlier release"`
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

// Figures are live counts and times of one service or channel, since from.
type Figures struct {
	Service  string    `json:"service,omitempty"`
	Channel  string    `json:"channel,omitempty"`
	Count    int64     `json:"count"`
	Errors   int64     `json:"errors" jsonschema:"for a channel, responses with status 500 or higher; for a service, all errors including rejected calls"`
	Refused  int64     `json:"refused" jsonschema:"client errors: status 400 to 499"`
	Failed   int64     `json:"failed" jsonschema:"errors in the cluster or a remote system: status 500 or higher"`
	InFlight int64     `json:"in_flight"`
	MeanMS   float64   `json:"mean_ms"`
	P50MS    float64   `json:"p50_ms"`
	P95MS    float64   `json:"p95_ms"`
	P99MS    float64   `json:"p99_ms"`
	MaxMS    float64   `json:"max_ms"`
	From     time.Time `json:"from" jsonschema:"start of the period; the earliest if several nodes are combined"`
	To       time.Time `json:"to"`
	Recent   Recent    `json:"recent" jsonschema:"the same metrics for the last minute only"`
}

// Stats are the live figures of one node, or of all of them together.
type Stats struct {
	Services []Figures `json:"services"`
	Channels []Figures `json:"channels"`
	Coverage Coverage  `json:"coverage"`
}

// Connection is the health of an outgoing connection.
type Connection struct {
	Name    string    `json:"name"`
	Type    string    `json:"type"`
	Enabled bool      `json:"enabled"`
	State   string    `json:"state" jsonschema:"up, down or unknown"`
	Since   time.Time `json:"since"`
	Error   string    `json:"error,omitempty" jsonschema:"the last error; it remains after the connection recovers"`
	ErrorAt time.Time `json:"error_at,omitzero" jsonschema:"when the last error occurred"`
	DownOn  []string  `json:"down_on,omitempty" jsonschema:"in cluster-wide results, names of the nodes on which the connection is down"`

	ThrottledUntil time.Time `json:"throttled_until,omitzero" jsonschema:"set while requests are held after a 429 response"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the error, if it is of a known type"`
}

// Ping is the answer of the far side of a connection, or the lack of one.
type Ping struct {
	Name   string  `json:"name"`
	OK     bool    `json:"ok"`
	State  string  `json:"state" jsonschema:"up, down or unknown, after the ping"`
	TookMS float64 `json:"took_ms"`
	Error  string  `json:"error,omitempty"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"a code for the error, if it is of a known type"`
}

// Event says that something changed; look at the object itself for the truth.
type Event struct {
	At       time.Time `json:"at"`
	Type     string    `json:"type" jsonschema:"revision, deploy, promotion, problems or node"`
	Revision int64     `json:"revision,omitempty"`
	Actor    string    `json:"actor,omitempty"`
	Node     string    `json:"node,omitempty" jsonschema:"the node that the event concerns"`
	Text     string    `json:"text,omitempty"`
}

// Events is what happened after a cursor.
type Events struct {
	Events []Event `json:"events"`
	Cursor string  `json:"cursor" jsonschema:"value of ?after= for the next request"`
	Reset  bool    `json:"reset,omitempty" jsonschema:"the cursor has expired or predates a restart of the node: reload everything"`
}
