package admin_test

import (
	"slices"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/ops/access/accessadmin"
	"signalbox.internal/node/internal/ops/joining/joinadmin"
)

func newAccess(cfg parts, b *box) *access.Manager {
	own := b.access
	own.Env = cfg.Env
	own.Credentials = cfg.Credentials
	own.Audit = cfg.Audit
	own.Ring = b.ring
	own.ClusterName = "test"
	own.Away = cfg.Away
	return access.New(own)
}

func accessRoutes(cfg parts, b *box) []endpoint.Route {
	return slices.Concat(
		accessadmin.Handlers{
			Access: cfg.Access,
		}.Routes(),
		joinadmin.Handlers{
			Admission: b,
			Upgrading: func() bool { return true },
			Access:    cfg.Access,
		}.Routes(),
	)
}
