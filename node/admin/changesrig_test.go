package admin_test

import (
	"signalbox.internal/node/admin"
	"signalbox.internal/node/internal/endpoint"
)

func changesRoutes(cfg admin.Config) []endpoint.Route {
	return nil
}
