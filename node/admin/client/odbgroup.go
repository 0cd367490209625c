package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
)

// ODBGroup is an alias for [api.ODBGroup].
type ODBGroup = api.ODBGroup

// ODBMember is an alias for [api.ODBMember].
type ODBMember = api.ODBMember

// ODBGroup tells how the boxes are that keep the ODB. It is NotFound when the ODB is a
// file or a server.
func (c *Client) ODBGroup(ctx context.Context) (ODBGroup, error) {
	return Call(ctx, c, placementapi.ShowODBGroup, wire.None{})
}

// RescueODB is an alias for [api.RescueODB].
type RescueODB = api.RescueODB

// RescuedODB is an alias for [api.RescuedODB].
type RescuedODB = api.RescuedODB

// RescueODB has the ODB go on with what one node has, when a majority of those that keep it
// is gone for good. If in names a node, the client must reach that node.
func (c *Client) RescueODB(ctx context.Context, in RescueODB) (RescuedODB, error) {
	return Call(ctx, c, placementapi.RescueODB, wire.Body[RescueODB]{Body: in})
}

// RescueRisk is an alias for [api.RescueRisk].
type RescueRisk = api.RescueRisk

// PlanRescue reports the outcome of a rescue from the newest reachable replica, and changes nothing.
func (c *Client) PlanRescue(ctx context.Context) (RescuedODB, error) {
	return Call(ctx, c, placementapi.PlanRescue, wire.None{})
}
