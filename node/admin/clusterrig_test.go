package admin_test

import (
	"slices"

	"signalbox.internal/node/admin"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/telemetry/history/figuresadmin"
	"signalbox.internal/node/internal/telemetry/logstore/logadmin"
)

func clusterRoutes(cfg admin.Config) []endpoint.Route {
	return slices.Concat(
		logadmin.Handlers{Logs: cfg.Logs}.Routes(),
		figuresadmin.Handlers{Figures: cfg.Figures}.Routes(),
	)
}
