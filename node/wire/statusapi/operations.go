// Package statusapi declares the admin operations for the status of a cluster, its metrics and its events.
package statusapi

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
)

// GetHealth is GET /health.
var GetHealth = wire.Op[wire.None, Health]{
	ID:      "health",
	Method:  http.MethodGet,
	Path:    "/health",
	Summary: "Check whether this node is serving. Returns 503 if it is not. No authentication required.",
}

// OpenAPI is GET /openapi.json.
var OpenAPI = wire.Op[wire.None, wire.Raw]{
	ID:      "openapi",
	Method:  http.MethodGet,
	Path:    "/openapi.json",
	Role:    odb.Viewer,
	Media:   "application/json",
	Summary: "Get the OpenAPI document for this API.",
}

// GetStatus is GET /status.
var GetStatus = wire.Op[wire.None, Status]{
	ID:      "status",
	Method:  http.MethodGet,
	Path:    "/status",
	Role:    odb.Viewer,
	Summary: "Get a summary of the cluster's status.",
}

// ListNodes is GET /nodes.
var ListNodes = wire.Op[wire.None, api.List[nodeapi.Node]]{
	ID:      "listNodes",
	Method:  http.MethodGet,
	Path:    "/nodes",
	Role:    odb.Viewer,
	Summary: "List the cluster's nodes.",
}

// StatsInput is the input of [GetStats].
type StatsInput struct {
	All bool `query:"all" help:"aggregate the metrics of all nodes; nodes that do not respond within one second are listed as missing"`
}

// GetStats is GET /stats.
var GetStats = wire.Op[StatsInput, Stats]{
	ID:      "stats",
	Method:  http.MethodGet,
	Path:    "/stats",
	Role:    odb.Viewer,
	Summary: "Get live service and channel metrics, since startup and for the last minute, for this node or all nodes.",
}

// ListConnectionsInput is the input of [ListConnections].
type ListConnectionsInput struct {
	All bool `query:"all" help:"combine all responding nodes; a connection is down if it is down on any of them"`
}

// ListConnections is GET /connections.
var ListConnections = wire.Op[ListConnectionsInput, api.List[connectionapi.Connection]]{
	ID:      "listConnections",
	Method:  http.MethodGet,
	Path:    "/connections",
	Role:    odb.Viewer,
	Summary: "Get the health of outgoing connections, for this node or all nodes.",
}

// ListProblems is GET /problems.
var ListProblems = wire.Op[wire.None, api.List[NodeProblem]]{
	ID:      "listProblems",
	Method:  http.MethodGet,
	Path:    "/problems",
	Role:    odb.Viewer,
	Summary: "List definitions that could not be activated, with the reasons, for all responding nodes.",
}

// EventsInput is the input of [GetEvents].
type EventsInput struct {
	After string `query:"after" help:"cursor from the previous response"`
}

// GetEvents is GET /events.
var GetEvents = wire.Op[EventsInput, Events]{
	ID:      "events",
	Method:  http.MethodGet,
	Path:    "/events",
	Role:    odb.Viewer,
	Summary: "Long-poll for events after a cursor, waiting up to 25 s. Without a cursor, returns the current cursor immediately.",
}

// Metrics is GET /metrics. It is served at the root, where Prometheus expects it, and not below /api/v1.
var Metrics = wire.Op[wire.None, wire.Raw]{
	ID:      "metrics",
	Method:  http.MethodGet,
	Path:    "/metrics",
	Role:    odb.Viewer,
	Media:   "text/plain",
	Summary: "Get this node's metrics in Prometheus text format.",
}
