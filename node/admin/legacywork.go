package admin

import (
	"context"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
	"signalbox.internal/odb"
)

func (a *API) legacyWork() []route {
	return slices.Concat[[]route](
		[]route{
			{method: http.MethodPost, path: "/definitions/{kind}/{name}/ping", effect: mutating, readOnlyAt: "/definitions/outgoing/{name}/ping", role: odb.Operator, id: "ping", summary: "Ping the remote system of an outgoing connection.", answer: api.Ping{}, handle: a.ping},
		},
		a.connectionTestRoutes(),
		a.keyValueRoutes(),
		a.dictionaryRoutes(),
		[]route{a.trialRoute()},
		a.mapperRoutes(),
		a.onceRoutes(),
		a.workflowRoutes(),
	)
}

func (a *API) jobs() *jobadmin.Handlers {
	return &jobadmin.Handlers{Env: a.env, Scheduler: a.cfg.Scheduler, Away: a.cfg.Away}
}

func (a *API) jobWarnings(ctx context.Context) []string { return a.jobs().Warnings(ctx) }

// resendTime is how long a request may take that sends messages again.
const resendTime = 2 * time.Minute

func (a *API) integrationWarnings(ctx context.Context) []string {
	return a.integrations.Warnings(ctx, a.cfg.Snapshot(), a.cfg.Deployer)
}
