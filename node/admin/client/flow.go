package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/flowapi"
)

// Flow is an alias for [api.Flow].
type Flow = api.Flow

// FlowNode is an alias for [api.FlowNode].
type FlowNode = api.FlowNode

// FlowEdge is an alias for [api.FlowEdge].
type FlowEdge = api.FlowEdge

// FlowTraffic is an alias for [api.FlowTraffic].
type FlowTraffic = api.FlowTraffic

// Flow returns the graph of the cluster's message flows with its recent traffic.
func (c *Client) Flow(ctx context.Context) (Flow, error) {
	return Call(ctx, c, flowapi.Flow, wire.None{})
}
