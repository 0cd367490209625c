package admin

import (
	"context"

	"signalbox.internal/node/api"
)

func (a *API) clusterHealth(ctx context.Context) *api.ClusterHealth {
	if a.cfg.Health == nil {
		return nil
	}
	h := a.cfg.Health.Summary(ctx)
	return &h
}
