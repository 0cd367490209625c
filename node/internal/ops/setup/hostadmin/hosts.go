// Package hostadmin handles the admin operations for setting up other hosts through a node.
package hostadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/setup/forward"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/odb"
)

// Handlers needs no part of the node.
type Handlers struct{}

// Routes returns the operations with their handlers.
func (Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(hostapi.InspectHostOp, inspect),
		endpoint.Handle(hostapi.ForwardSetupOp, forwardSetup),
	}
}

func inspect(c *endpoint.Call, in wire.Body[hostapi.InspectHost]) (hostapi.SetupHost, error) {
	c.About("host", forward.Addresses(in.Body.Link)...)
	return forward.Inspect(c.Context(), in.Body.Link)
}

func forwardSetup(c *endpoint.Call, in wire.Body[hostapi.ForwardSetup]) (hostapi.SetupResult, error) {
	addresses := forward.Addresses(in.Body.Link)
	c.About("host", addresses...)
	result, err := forward.Join(c.Context(), in.Body)
	if err != nil {
		return hostapi.SetupResult{}, err
	}
	c.About("node", odb.CleanName(result.Node))
	c.Audit("setup forwarded", "to", addresses, "replace", in.Body.Setup.Replace)
	return result, nil
}
