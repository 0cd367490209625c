// Package flowapi declares the admin operations for the flow map.
package flowapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// GetFlow is GET /flow.
var GetFlow = wire.Op[wire.None, Flow]{
	ID:      "flow",
	Method:  http.MethodGet,
	Path:    "/flow",
	Role:    odb.Viewer,
	Summary: "Get the graph of channels, jobs, services, topics and connections, with the recent traffic and backlog of each edge, summed over all responding nodes.",
}
