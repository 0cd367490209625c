package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/hostapi"
)

// InspectHost is an alias for [api.InspectHost].
type InspectHost = api.InspectHost

// ForwardSetup is an alias for [api.ForwardSetup].
type ForwardSetup = api.ForwardSetup

// InspectHost is [Client.SetupHost] for a host that only the cluster can reach.
func (c *Client) InspectHost(ctx context.Context, in InspectHost) (SetupHost, error) {
	return Call(ctx, c, hostapi.InspectHost, wire.Body[InspectHost]{Body: in})
}

// ForwardSetup is [Client.Setup] for a host that only the cluster can reach. It also waits for the
// new node to start, and returns a warning in the result if it does not.
func (c *Client) ForwardSetup(ctx context.Context, in ForwardSetup) (SetupResult, error) {
	return Call(ctx, c, hostapi.ForwardSetup, wire.Body[ForwardSetup]{Body: in})
}
