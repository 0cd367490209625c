// Package restartadmin handles the admin operations for rolling restarts.
package restartadmin

import (
	"cmp"
	"context"
	"strings"
	"time"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/odb"
)

// The default and the maximum of the time that a node has to drain, and again to return.
const (
	usualRestartWait   = 5 * time.Minute
	longestRestartWait = 24 * time.Hour
)

// Restarts restarts nodes one at a time. Any node accepts the requests.
type Restarts interface {
	// Plan previews a restart of the nodes with these names or IDs, or of all if there are none.
	Plan(ctx context.Context, names []string) (restartapi.RestartPlan, error)
	// Begin starts a restart. It returns a Conflict if a check of the plan blocks it.
	Begin(ctx context.Context, in restartapi.BeginRestart, by string) (restartapi.RollingRestart, error)
	// State returns the progress of the latest restart.
	State(ctx context.Context) (restartapi.RollingRestart, error)
	// Abort stops after the current node. It returns a Conflict if no restart is in progress.
	Abort(ctx context.Context, by string) (restartapi.RollingRestart, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Restarts Restarts
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(restartapi.GetRestart, h.state),
		endpoint.Handle(restartapi.PlanRestart, h.plan),
		endpoint.Handle(restartapi.BeginRestartOp, h.begin),
		endpoint.Handle(restartapi.AbortRestart, h.abort),
	}
}

func (h Handlers) state(c *endpoint.Call, _ wire.None) (restartapi.RollingRestart, error) {
	return h.Restarts.State(c.Context())
}

func (h Handlers) plan(c *endpoint.Call, in restartapi.PlanRestartInput) (restartapi.RestartPlan, error) {
	return h.Restarts.Plan(c.Context(), in.Nodes)
}

func (h Handlers) begin(c *endpoint.Call, in wire.Body[restartapi.BeginRestart]) (restartapi.RollingRestart, error) {
	const maxSeconds = int64(longestRestartWait / time.Second)
	seconds := in.Body.TimeoutSeconds
	var faults odb.Faults
	if seconds < 0 || seconds > maxSeconds {
		faults.Add("/timeout_seconds", "%d is out of range; use 1 to %d", seconds, maxSeconds)
	}
	if err := faults.Err("start restart", ""); err != nil {
		return restartapi.RollingRestart{}, err
	}
	in.Body.TimeoutSeconds = cmp.Or(seconds, int64(usualRestartWait/time.Second))
	r, err := h.Restarts.Begin(c.Context(), in.Body, c.Caller.Account)
	if err != nil {
		return restartapi.RollingRestart{}, err
	}
	var names []string
	for _, n := range r.Nodes {
		names = append(names, n.Name)
	}
	c.About("node", names...)
	c.Audit("rolling restart begun", "restart", r.ID, "nodes", strings.Join(names, ", "), "interrupt", r.Interrupt)
	return r, nil
}

func (h Handlers) abort(c *endpoint.Call, _ wire.None) (restartapi.RollingRestart, error) {
	r, err := h.Restarts.Abort(c.Context(), c.Caller.Account)
	if err != nil {
		return restartapi.RollingRestart{}, err
	}
	c.Audit("rolling restart aborted", "restart", r.ID)
	return r, nil
}
