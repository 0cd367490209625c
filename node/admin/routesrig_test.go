package admin_test

import (
	"context"
	_ "embed"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/admin"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/ops/backup/backupadmin"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/rolling/upgradeadmin"
	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
	"signalbox.internal/node/internal/telemetry/audit"
	"signalbox.internal/node/internal/telemetry/events"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// parts are what the rig composes the admin API from. A test can replace them.
type parts struct {
	Routes []endpoint.Route // in addition to the features'

	Store           odb.Store
	Credentials     odb.Cursors
	Audit           *audit.Writer
	Changed         func(ctx context.Context, revision int64) error
	Away            func() bool
	AcceptODB       func(ctx context.Context) (revision int64, lost []string, err error)
	RequireUpgraded func(ctx context.Context, usedBy string) error
	Stats           func(ctx context.Context, all bool) statusapi.Stats
	Backups         backupadmin.Backups
	BackupSchedules backupadmin.Schedules
	Scheduler       jobadmin.Scheduler
	Upgrades        upgradeadmin.Node
	ClusterUpgrades upgradeadmin.Cluster
	Origins         changeset.OriginStore
	Metrics         http.Handler
	Events          *events.Feed
	Registerer      prometheus.Registerer
	Log             *slog.Logger
	Now             func() time.Time

	// Set by newAPI.
	box    *box
	Env    *endpoint.Env
	Access *access.Manager
}

// stubbedOperations are the operations that the rig's stubs implement. Newer ones need not be added:
// their features test them, and TestEveryRouteChecksItsRole covers them on a real node. For the
// same reason, each stub embeds its interfaces, so that these can grow.
//
//go:embed testdata/stubbed-operations.txt
var stubbedOperations string

// newAPI composes the admin API as a node does.
func newAPI(cfg parts, b *box) (*admin.API, error) {
	cfg.box = b
	cfg.Env = endpoint.NewEnv(endpoint.EnvConfig{Node: "node-1", Store: cfg.Store, Running: b.running.Load, Log: cfg.Log, Now: cfg.Now})
	if cfg.Events == nil {
		cfg.Events = events.New(cfg.Now)
	}
	if cfg.Away == nil {
		cfg.Away = func() bool { return false }
	}
	cfg.Access = newAccess(cfg, b)
	stubbed := strings.Fields(stubbedOperations)
	routes := slices.Concat(changesRoutes(cfg), accessRoutes(cfg, b), clusterRoutes(cfg), workRoutes(cfg))
	routes = slices.DeleteFunc(routes, func(r endpoint.Route) bool { return !slices.Contains(stubbed, r.ID) })
	return admin.New(admin.Config{
		Env:        cfg.Env,
		Routes:     slices.Concat(routes, cfg.Routes),
		Access:     cfg.Access,
		Audit:      cfg.Audit,
		Away:       cfg.Away,
		ODBState:   func() statusapi.Part { return statusapi.Part{} },
		Registerer: cfg.Registerer,
	})
}
