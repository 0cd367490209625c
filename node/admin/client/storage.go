package client

import (
	"context"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
)

// SetRetention says how much of the past the ODB keeps.
func (c *Client) SetRetention(ctx context.Context, r odb.Retention) error {
	change := placementapi.RetentionChange{
		HistoryDays:      r.HistoryDays,
		HistoryRevisions: r.HistoryRevisions,
		AuditDays:        r.AuditDays,
		PackageVersions:  r.PackageVersions,
		RunDays:          &r.RunDays,
	}
	return c.Do(ctx, placementapi.SetRetention, wire.WithBody(change))
}
