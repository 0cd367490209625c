// Package statusadmin handles the admin operations for the status of a cluster, its metrics and its events.
package statusadmin

import (
	"context"
	"net/http"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/pauseapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb/message"
)

// Cluster reports the state of the cluster and its nodes.
type Cluster interface {
	// Ready reports whether this node is serving.
	Ready() bool
	Status(ctx context.Context) statusapi.Status
	NodesWithDetails(ctx context.Context, p content.Permission) []nodeapi.Node
	// Problems returns the definitions that are not active, for every node that responds.
	Problems(ctx context.Context) []statusapi.NodeProblem
}

// Handlers has what the operations need.
type Handlers struct {
	ClusterID string
	Cluster   Cluster
	Events    *events.Feed
	Metrics   http.Handler // writes the Prometheus text format

	// Stats returns the live metrics of this node, or of all nodes.
	Stats func(ctx context.Context, all bool) statusapi.Stats
	// Connections returns the health of the outgoing connections on this node, or on all nodes.
	Connections func(ctx context.Context, all bool) []connectionapi.Connection
	// Health returns the state and the most severe findings. It blocks for a few seconds at most.
	Health func(ctx context.Context) healthapi.ClusterHealth
	// Pause returns nil unless the cluster is paused.
	Pause func() *pauseapi.ClusterPause

	// JobWarnings and IntegrationWarnings add to the warnings of the status.
	JobWarnings         func(ctx context.Context) message.List
	IntegrationWarnings func(ctx context.Context) message.List
}

// Routes returns the operations with their handlers. Package admin serves the OpenAPI document.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(statusapi.GetHealth, h.health),
		endpoint.Handle(statusapi.GetStatus, h.Status),
		endpoint.Handle(statusapi.ListNodes, h.nodes),
		endpoint.Handle(statusapi.GetStats, h.stats),
		endpoint.Handle(statusapi.ListConnections, h.connections),
		endpoint.Handle(statusapi.ListProblems, h.Problems),
		endpoint.Handle(statusapi.GetEvents, h.events),
		endpoint.Handle(statusapi.Metrics, h.metrics),
	}
}
