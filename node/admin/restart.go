package admin

import (
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// How long a node may take to drain, and again to come back.
const (
	usualRestartWait   = 5 * time.Minute
	longestRestartWait = 24 * time.Hour
)

func (a *API) restartRoutes() []route {
	get := http.MethodGet
	of := param{name: "node", kind: "array", help: "Node name or ID. Repeat for several nodes; defaults to all."}
	return []route{
		{method: get, path: "/restart", role: odb.Viewer, id: "getRestart", summary: "Get the per-node progress of the latest rolling restart.", answer: api.RollingRestart{}, handle: a.getRestart},
		{method: get, path: "/restart/plan", role: odb.Viewer, id: "planRestart", summary: "Preview a rolling restart: the node order and the preflight checks. Changes nothing.", query: []param{of}, answer: api.RestartPlan{}, handle: a.planRestart},
		{method: http.MethodPost, path: "/restart", effect: destructive, role: odb.Operator, id: "beginRestart", summary: "Start a rolling restart. Each node drains, restarts, catches up and returns to its rotation state before the next. The cluster coordinates the restart; poll GET /restart for progress.", status: http.StatusAccepted, body: api.BeginRestart{}, answer: api.RollingRestart{}, handle: a.beginRestart},
		{method: http.MethodPost, path: "/restart/abort", effect: mutating, role: odb.Operator, id: "abortRestart", summary: "Abort a rolling restart. The current node returns to its previous rotation state, and the remaining nodes are skipped.", answer: api.RollingRestart{}, handle: a.abortRestart},
	}
}

func (a *API) getRestart(c *endpoint.Call) (any, error) {
	return orError(a.cfg.Restarts.State(c.Context()))
}

func (a *API) planRestart(c *endpoint.Call) (any, error) {
	return orError(a.cfg.Restarts.Plan(c.Context(), c.URL.Query()["node"]))
}

func (a *API) beginRestart(c *endpoint.Call) (any, error) {
	in, err := decode[api.BeginRestart](c)
	if err != nil {
		return nil, err
	}
	wait := time.Duration(in.TimeoutSeconds) * time.Second
	if in.TimeoutSeconds == 0 {
		wait = usualRestartWait
	}
	var faults odb.Faults
	if in.TimeoutSeconds < 0 || in.TimeoutSeconds > int64(longestRestartWait/time.Second) {
		faults.Add("/timeout_seconds", "%d is out of range; use 1 to %d", in.TimeoutSeconds, int64(longestRestartWait/time.Second))
	}
	if err := faults.Err("start restart", ""); err != nil {
		return nil, err
	}
	r, err := a.cfg.Restarts.Begin(c.Context(), in.Nodes, wait, c.Caller.Account)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, n := range r.Nodes {
		names = append(names, n.Name)
	}
	c.About("node", names...)
	c.Audit("rolling restart begun", "restart", r.ID, "nodes", strings.Join(names, ", "))
	return r, nil
}

func (a *API) abortRestart(c *endpoint.Call) (any, error) {
	r, err := a.cfg.Restarts.Abort(c.Context(), c.Caller.Account)
	if err != nil {
		return nil, err
	}
	c.Audit("rolling restart aborted", "restart", r.ID)
	return r, nil
}
