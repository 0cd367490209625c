package statusapi

import (
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/backupapi"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/timeseriesapi"
	"signalbox.internal/odb"
)

// Health says whether a node can serve.
type Health struct {
	Ready bool `json:"ready"`
}

// Status is the cluster at a glance.
type Status struct {
	ClusterID string `json:"cluster_id,omitempty" jsonschema:"the source ID of the projects that this cluster exports"`

	Cluster  string                 `json:"cluster"`
	Revision int64                  `json:"revision"`
	Nodes    NodeCounts             `json:"nodes"`
	Level    bool                   `json:"level" jsonschema:"all nodes that are up are at the current revision"`
	Leader   string                 `json:"leader,omitempty"`
	Term     int64                  `json:"term,omitempty"`
	LastTick time.Time              `json:"last_tick,omitzero" jsonschema:"when the leader last checked for due jobs"`
	ODB      Part                   `json:"odb"`
	ODBGroup *placementapi.ODBGroup `json:"odb_group,omitempty" jsonschema:"absent if the ODB is a file or a database server"`
	Redis    *Part                  `json:"redis,omitempty"`
	Problems int                    `json:"problems" jsonschema:"number of inactive definitions, counted per node"`
	Version  string                 `json:"version"`

	Pause *pauseapi.ClusterPause `json:"pause,omitempty" jsonschema:"absent unless the cluster is paused"`

	Health *healthapi.ClusterHealth `json:"health,omitempty" jsonschema:"everything that needs attention"`

	Requests   *Requests             `json:"requests,omitempty" jsonschema:"channel traffic on all nodes in the last minute"`
	LastChange *LastChange           `json:"last_change,omitempty" jsonschema:"absent if nothing has ever changed or the ODB is unavailable"`
	LastBackup *backupapi.LastBackup `json:"last_backup,omitempty" jsonschema:"absent if the cluster has never been backed up or the ODB is unavailable"`

	ConnectionsDown []connectionapi.Connection `json:"connections_down,omitempty" jsonschema:"outgoing connections that are down on at least one responding node"`

	ChannelsIdle []channelapi.ChannelStatus `json:"channels_idle,omitempty" jsonschema:"channels that should consume messages but are up on no responding node"`

	Floating *nodeapi.Floating `json:"floating,omitempty" jsonschema:"absent if the responding node has no floating address configured"`

	Files []channelapi.FileProgress `json:"files,omitempty" jsonschema:"files that channels are processing in batches, on all responding nodes"`

	Warnings []string `json:"warnings,omitempty" jsonschema:"conditions that need an administrator although all definitions are active, such as code missing from the ODB or accounts lost with an ODB"`

	Notices []base.Notice `json:"notices,omitempty" jsonschema:"the warnings, with their causes"`
}

// Requests is what the channels of the whole cluster did.
type Requests struct {
	Recent   timeseriesapi.Recent `json:"recent"`
	Coverage api.Coverage         `json:"coverage"`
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

// NodeProblem is a definition that one node could not put into force.
type NodeProblem struct {
	Node string `json:"node"`
	odb.Problem
}

// Stats are the live figures of one node, or of all of them together.
type Stats struct {
	Services []timeseriesapi.Figures `json:"services"`
	Channels []timeseriesapi.Figures `json:"channels"`
	Coverage api.Coverage            `json:"coverage"`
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
