package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

func (a *API) statusRoutes() []route {
	get := http.MethodGet
	return []route{
		{method: get, path: "/health", id: "health", summary: "Check whether this node is serving. Returns 503 if it is not. No authentication required.", answer: api.Health{}, handle: a.health},
		{method: get, path: "/openapi.json", role: odb.Viewer, id: "openapi", summary: "Get the OpenAPI document for this API.", media: "application/json", handle: a.describe},
		{method: get, path: "/status", role: odb.Viewer, id: "status", summary: "Get a summary of the cluster's status.", answer: api.Status{}, handle: a.status},
		{method: get, path: "/nodes", role: odb.Viewer, id: "listNodes", summary: "List the cluster's nodes.", answer: api.List[api.Node]{}, handle: a.nodes},
		{
			method: get, path: "/stats", role: odb.Viewer, id: "stats", answer: api.Stats{}, handle: a.stats,
			summary: "Get live service and channel metrics, since startup and for the last minute, for this node or all nodes.",
			query:   []param{{"all", "boolean", "aggregate the metrics of all nodes; nodes that do not respond within one second are listed as missing", false}},
		},
		{
			method: get, path: "/connections", role: odb.Viewer, id: "listConnections", answer: api.List[api.Connection]{}, handle: a.connections,
			summary: "Get the health of outgoing connections, for this node or all nodes.",
			query:   []param{{"all", "boolean", "combine all responding nodes; a connection is down if it is down on any of them", false}},
		},
		{method: get, path: "/problems", role: odb.Viewer, id: "listProblems", summary: "List definitions that could not be activated, with the reasons, for all responding nodes.", answer: api.List[api.NodeProblem]{}, handle: a.problems},
		{
			method: get, path: "/events", role: odb.Viewer, id: "events", answer: api.Events{}, handle: a.events,
			summary: "Long-poll for events after a cursor, waiting up to 25 s. Without a cursor, returns the current cursor immediately.",
			query:   []param{{"after", "string", "cursor from the previous response", false}},
		},
		{method: get, path: "/metrics", role: odb.Viewer, id: "metrics", summary: "Get this node's metrics in Prometheus text format.", media: "text/plain", handle: a.metrics},
	}
}
