package admin

import (
	"context"
	"encoding/json"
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
			{
				method: http.MethodPost, path: "/services/{name}/invoke", effect: mutating, role: odb.Operator, id: "invoke", limit: inputBody, timeout: 10 * time.Minute,
				body: json.RawMessage{}, media: "*/*", handle: a.invoke,
				summary: "Invoke a service with the request body as input. Returns the service's response unchanged, with X-Service-Status if the service set a status. Internal failure details are returned only to developers.",
				query:   []param{{"async", "boolean", "return 202 with the correlation ID immediately; poll GET /invocations/{id} for the result", false}},
				headers: []param{{"X-Correlation-ID", "string", "8 to 64 letters, digits and . _ -; echoed in the response", false}},
			},
			{method: http.MethodGet, path: "/invocations/{id}", role: odb.Operator, id: "showInvocation", summary: "Get the result of an asynchronous call by correlation ID. The node that ran the call retains the result for 15 minutes, for the caller and for developers.", answer: api.Invocation{}, handle: a.showInvocation},
		},
		a.integrationEditorRoutes(),
		a.inventoryRoutes(),
		a.starterRoutes(),
		a.connectionTestRoutes(),
		a.keyValueRoutes(),
		a.dictionaryRoutes(),
		[]route{a.trialRoute(), a.integrationRunsRoute(), a.rejectedRecordsRoute()},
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
