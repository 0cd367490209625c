package admin

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// Health is the cluster's health model.
type Health interface {
	// Summary returns the state and the most severe findings. It blocks for a few seconds at most.
	Summary(ctx context.Context) api.ClusterHealth
	// Rules returns the effective alert rules.
	Rules() []api.AlertRule
}

func (a *API) healthRoutes() []route {
	return []route{{
		method: http.MethodGet, path: "/alert-rules", role: odb.Viewer, id: "listAlertRules", answer: api.AlertRules{}, handle: a.alertRules,
		summary: "List the effective alert rules: the built-in rules or the definitions that replace them, then the other alert definitions.",
	}}
}

func (a *API) alertRules(*call) (any, error) {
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
