package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

// Storage tells what the ODB keeps of the past and what of it can go. Role admin.
func (c *Client) Storage(ctx context.Context) (odb.Storage, error) {
	return Call(ctx, c, placementapi.ShowStorage, wire.None{})
}

// RetentionChange is an alias for [api.RetentionChange].
type RetentionChange = api.RetentionChange

// SetRetention says how much of the past the ODB keeps.
func (c *Client) SetRetention(ctx context.Context, r odb.Retention) error {
	change := RetentionChange{
		HistoryDays:      r.HistoryDays,
		HistoryRevisions: r.HistoryRevisions,
		AuditDays:        r.AuditDays,
		PackageVersions:  r.PackageVersions,
		RunDays:          &r.RunDays,
	}
	return noResult(Call(ctx, c, placementapi.SetRetention, wire.Body[RetentionChange]{Body: change}))
}

// FreeStorage removes what the retention lets go; the answer has it as spare.
func (c *Client) FreeStorage(ctx context.Context) (odb.Storage, error) {
	return Call(ctx, c, placementapi.FreeStorage, wire.None{})
}
