// Package flowadmin handles the admin operations for the flow map.
package flowadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/flowapi"
)

// Handlers has what the operations need.
type Handlers struct {
	// Flow returns the graph of message flows.
	Flow func(ctx context.Context) flowapi.Flow
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(flowapi.GetFlow, h.flow),
	}
}

func (h Handlers) flow(c *endpoint.Call, _ wire.None) (flowapi.Flow, error) {
	return h.Flow(c.Context()), nil
}
