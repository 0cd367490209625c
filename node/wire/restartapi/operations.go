// Package restartapi declares the admin operations for rolling restarts.
package restartapi

import (
	"net/http"

	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// GetRestart is GET /restart.
var GetRestart = wire.Op[wire.None, RollingRestart]{
	ID:      "getRestart",
	Method:  http.MethodGet,
	Path:    "/restart",
	Role:    odb.Viewer,
	Summary: "Get the per-node progress of the latest rolling restart.",
}

// PlanRestartInput is the input of [PlanRestart].
type PlanRestartInput struct {
	Nodes []string `query:"node" help:"Node name or ID. Repeat for several nodes; defaults to all."`
}

// PlanRestart is GET /restart/plan.
var PlanRestart = wire.Op[PlanRestartInput, RestartPlan]{
	ID:      "planRestart",
	Method:  http.MethodGet,
	Path:    "/restart/plan",
	Role:    odb.Viewer,
	Summary: "Preview a rolling restart: the node order and the preflight checks. Changes nothing.",
}

// BeginRestartOp is POST /restart.
var BeginRestartOp = wire.Op[wire.Body[BeginRestart], RollingRestart]{
	ID:      "beginRestart",
	Method:  http.MethodPost,
	Path:    "/restart",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	Status:  http.StatusAccepted,
	Summary: "Start a rolling restart. Each node drains, restarts, catches up and returns to its rotation state before the next. The cluster coordinates the restart; poll GET /restart for progress.",
}

// AbortRestart is POST /restart/abort. It is not a DELETE, which requires confirmation on a
// protected cluster, because nothing should delay an abort.
var AbortRestart = wire.Op[wire.None, RollingRestart]{
	ID:      "abortRestart",
	Method:  http.MethodPost,
	Path:    "/restart/abort",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Abort a rolling restart. The current node returns to its previous rotation state, and the remaining nodes are skipped.",
}
