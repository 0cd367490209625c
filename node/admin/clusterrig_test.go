package admin_test

import (
	"signalbox.internal/node/admin"
	"signalbox.internal/node/internal/endpoint"
)

func clusterRoutes(cfg admin.Config) []endpoint.Route {
	return nil
}
