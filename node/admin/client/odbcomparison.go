package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
)

// ODBComparison is an alias for [api.ODBComparison].
type ODBComparison = api.ODBComparison

// ODBDifference is an alias for [api.ODBDifference].
type ODBDifference = api.ODBDifference

// RepairODB is an alias for [api.RepairODB].
type RepairODB = api.RepairODB

// RepairedODB is an alias for [api.RepairedODB].
type RepairedODB = api.RepairedODB

// RepairODB replaces an outvoted replica with the majority's copy, and returns once a comparison has
// confirmed the result. Any node accepts the request.
func (c *Client) RepairODB(ctx context.Context, in RepairODB) (RepairedODB, error) {
	return Call(ctx, c, placementapi.RepairODB, wire.Body[RepairODB]{Body: in})
}
