package admin

import (
	"net/http"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/health"
	"signalbox.internal/node/internal/runtime/ledger"
	"signalbox.internal/node/wire/integrations"
	"signalbox.internal/odb"
)

func (a *API) integrationRunsRoute() route {
	return route{
		method: http.MethodGet, path: "/integrations/{name}/runs", role: odb.Viewer, id: "listIntegrationRuns", answer: integrations.Activity{}, handle: a.listIntegrationRuns,
		summary: "Get the latest runs of an integration on all nodes, and its total counts.",
	}
}

func (a *API) rejectedRecordsRoute() route {
	return route{
		method: http.MethodGet, path: "/integrations/{name}/rejected", role: odb.Support, id: "listRejectedRecords", answer: integrations.RejectedRecords{}, handle: a.listRejectedRecords,
		summary: "List the rejected records of an integration, newest first. Each is an unresolved message.",
		query: []param{
			{"run", "string", "only the records of this run", false},
			{"q", "string", "a business key as VALUE or NAME=VALUE, or part of the file name or reason", false},
			{"after", "string", "next from the previous response", false},
			{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
		},
	}
}

func (a *API) listIntegrationRuns(c *endpoint.Call) (any, error) {
	if a.cfg.Ledger == nil {
		return integrations.Activity{Runs: []integrations.Run{}}, nil
	}
	all, err := a.cfg.Ledger.Activities(c.Context())
	activity := all[c.Param("name")]
	activity.Runs = append([]integrations.Run{}, activity.Runs...)
	for i, r := range activity.Runs {
		if r.Error != "" && !c.SeesServiceErrors() {
			activity.Runs[i].Error, activity.Runs[i].Invalid = health.Withheld, nil
		}
	}
	return activity, err
}

func (a *API) listRejectedRecords(c *endpoint.Call) (any, error) {
	limit, err := pageLimit(c)
	if err != nil || a.cfg.Ledger == nil {
		return integrations.RejectedRecords{Items: []integrations.RejectedRecord{}}, err
	}
	v := c.URL.Query()
	return a.cfg.Ledger.Rejected(c.Context(), ledger.RejectedQuery{Integration: c.Param("name"), Run: v.Get("run"), Search: v.Get("q"), After: v.Get("after"), Limit: limit})
}
