package admin_test

import (
	"slices"

	"signalbox.internal/node/admin"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/telemetry/events"
)

// newAPI composes the admin API as a node does.
func newAPI(cfg admin.Config, b *box) (*admin.API, error) {
	cfg.Env = endpoint.NewEnv(endpoint.EnvConfig{Node: cfg.Node, Store: cfg.Store, Running: cfg.Snapshot, Masker: cfg.Masker, Log: cfg.Log, Now: cfg.Now})
	if cfg.Events == nil {
		cfg.Events = events.New(cfg.Now)
	}
	cfg.Access = newAccess(cfg, b)
	cfg.Changes = changeWriter(cfg)
	cfg.Routes = slices.Concat(cfg.Routes, changesRoutes(cfg), accessRoutes(cfg, b), clusterRoutes(cfg), workRoutes(cfg))
	return admin.New(cfg)
}
