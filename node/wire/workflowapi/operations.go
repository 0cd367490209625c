// Package workflowapi declares the admin operations for workflows and their runs.
package workflowapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// The actions on runs, in addition to those in package api.
const (
	Rerun  = "rerun"
	Close  = "close"
	Extend = "extend"
)

// ListWorkflows is GET /workflows.
var ListWorkflows = wire.Op[wire.None, api.List[Workflow]]{
	ID:      "listWorkflows",
	Method:  http.MethodGet,
	Path:    "/workflows",
	Role:    odb.Viewer,
	Summary: "List the workflows that are deployed or have runs, with the number of runs by state and step.",
}

// ListWorkflowRunsInput is the input of [ListWorkflowRuns].
type ListWorkflowRunsInput struct {
	Workflow string     `query:"workflow" help:"filter by workflow"`
	State    string     `query:"state" help:"a state, open (not finished) or overdue"`
	Step     string     `query:"step" help:"filter by current step"`
	Reason   string     `query:"reason" help:"only runs with this reason, such as step_failed or closed"`
	Q        string     `query:"q" help:"case-insensitive substring of the run's ID"`
	Limit    wire.Limit `query:"limit" help:"maximum number of results; default 100, at most 500"`
	After    string     `query:"after" help:"next from the previous page"`
}

// ListWorkflowRuns is GET /workflow-runs.
var ListWorkflowRuns = wire.Op[ListWorkflowRunsInput, api.List[WorkflowRun]]{
	ID:      "listWorkflowRuns",
	Method:  http.MethodGet,
	Path:    "/workflow-runs",
	Role:    odb.Support,
	Summary: "List workflow runs, newest first, without inputs and results. Paginated.",
}

// ShowWorkflowRunInput is the input of [ShowWorkflowRun].
type ShowWorkflowRunInput struct {
	Workflow string `query:"workflow" required:"handler" help:"name of the workflow"`
	ID       string `query:"id" required:"handler" help:"ID of the run"`
	Content  *bool  `query:"content" help:"false omits inputs and results, whose reading is audited"`
}

// ShowWorkflowRun is GET /workflow-run.
var ShowWorkflowRun = wire.Op[ShowWorkflowRunInput, WorkflowRunDetail]{
	ID:      "showWorkflowRun",
	Method:  http.MethodGet,
	Path:    "/workflow-run",
	Role:    odb.Support,
	Summary: "Get a workflow run with its history. Inputs and results are redacted like message content, and require the role that can read it.",
}

// SignalWorkflowRuns is POST /workflow-runs/signal.
var SignalWorkflowRuns = wire.Op[wire.Body[WorkflowAction], api.List[WorkflowOutcome]]{
	ID:      "signalWorkflowRuns",
	Method:  http.MethodPost,
	Path:    "/workflow-runs/signal",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Send a signal to workflow runs in the name of the caller's account. Returns one outcome per run.",

	TooLarge: "the request is too large; the limit for a signal's data is 256KiB",
}

// RetryWorkflowRuns is POST /workflow-runs/retry.
var RetryWorkflowRuns = wire.Op[wire.Body[WorkflowAction], api.List[WorkflowOutcome]]{
	ID:      "retryWorkflowRuns",
	Method:  http.MethodPost,
	Path:    "/workflow-runs/retry",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Retry the step or the function of parked workflow runs. Returns one outcome per run.",
}

// SettleWorkflowRuns is POST /workflow-runs/settle.
var SettleWorkflowRuns = wire.Op[wire.Body[WorkflowAction], api.List[WorkflowOutcome]]{
	ID:      "settleWorkflowRuns",
	Method:  http.MethodPost,
	Path:    "/workflow-runs/settle",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Record the result of a parked step, or that it failed, without running it. Returns one outcome per run.",

	TooLarge: "the request is too large; the limit for a step's result is 256KiB",
}

// CancelWorkflowRuns is POST /workflow-runs/cancel.
var CancelWorkflowRuns = wire.Op[wire.Body[WorkflowAction], api.List[WorkflowOutcome]]{
	ID:      "cancelWorkflowRuns",
	Method:  http.MethodPost,
	Path:    "/workflow-runs/cancel",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Cancel workflow runs and undo their completed steps. Returns one outcome per run.",
}

// ResumeWorkflowRuns is POST /workflow-runs/resume.
var ResumeWorkflowRuns = wire.Op[wire.Body[WorkflowAction], api.List[WorkflowOutcome]]{
	ID:      "resumeWorkflowRuns",
	Method:  http.MethodPost,
	Path:    "/workflow-runs/resume",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Resume workflow runs that a restore has paused. Returns one outcome per run.",
}

// MigrateWorkflowRuns is POST /workflow-runs/migrate.
var MigrateWorkflowRuns = wire.Op[wire.Body[WorkflowAction], api.List[WorkflowOutcome]]{
	ID:      "migrateWorkflowRuns",
	Method:  http.MethodPost,
	Path:    "/workflow-runs/migrate",
	Role:    odb.Developer,
	Effect:  wire.Mutating,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Move workflow runs to the deployed version, or to their workflow's new name, if their history matches it. Returns one outcome per run.",
}

// RerunWorkflowRuns is POST /workflow-runs/rerun.
var RerunWorkflowRuns = wire.Op[wire.Body[WorkflowAction], api.List[WorkflowOutcome]]{
	ID:      "rerunWorkflowRuns",
	Method:  http.MethodPost,
	Path:    "/workflow-runs/rerun",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Start failed or canceled workflow runs again, with their IDs and inputs, on the deployed version. Returns one outcome per run.",
}

// CloseWorkflowRuns is POST /workflow-runs/close.
var CloseWorkflowRuns = wire.Op[wire.Body[WorkflowAction], api.List[WorkflowOutcome]]{
	ID:      "closeWorkflowRuns",
	Method:  http.MethodPost,
	Path:    "/workflow-runs/close",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "End open workflow runs without their undo, or record that failed ones need no action. Returns one outcome per run.",
}

// ExtendWorkflowRuns is POST /workflow-runs/extend.
var ExtendWorkflowRuns = wire.Op[wire.Body[WorkflowAction], api.List[WorkflowOutcome]]{
	ID:      "extendWorkflowRuns",
	Method:  http.MethodPost,
	Path:    "/workflow-runs/extend",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	DryRun:  true,
	Timeout: 2 * time.Minute,
	Summary: "Move the end of the sleep or wait of workflow runs to a later time. Returns one outcome per run.",
}
