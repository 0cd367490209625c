// Package flowadmin handles the admin operations for the flow map.
package flowadmin

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/flowapi"
)

// Handlers has what the operations need.
type Handlers struct {
	// Flow returns the graph of message flows.
	Flow func(ctx context.Context) api.Flow
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(flowapi.Flow, h.flow),
	}
}

func (h Handlers) flow(c *endpoint.Call, _ wire.None) (api.Flow, error) {
	return h.Flow(c.Context()), nil
}
