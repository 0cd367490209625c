package admin

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) healthRoutes() []route {
	return []route{{
		method: http.MethodGet, path: "/alert-rules", role: odb.Viewer, id: "listAlertRules", answer: api.AlertRules{}, handle: a.alertRules,
		summary: "List the effective alert rules: the built-in rules or the definitions that replace them, then the other alert definitions.",
	}}
}

func (a *API) alertRules(*endpoint.Call) (any, error) {
	if a.cfg.Health == nil {
		return api.AlertRules{Items: []api.AlertRule{}}, nil
	}
	return api.AlertRules{Items: a.cfg.Health.Rules()}, nil
}

func (a *API) clusterHealth(ctx context.Context) *api.ClusterHealth {
	if a.cfg.Health == nil {
		return nil
	}
	h := a.cfg.Health.Summary(ctx)
	return &h
}
