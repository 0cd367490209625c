// Package workflowadmin handles the admin operations for workflows and their runs.
package workflowadmin

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/workflowapi"
)

// Runner reads and changes the runs of workflows. Its results are not redacted.
type Runner interface {
	Workflows(ctx context.Context) ([]workflowapi.Workflow, error)
	List(ctx context.Context, q workflowapi.ListWorkflowRunsInput) (api.List[workflowapi.WorkflowRun], error)
	Show(ctx context.Context, workflow, id string, p content.Permission) (workflowapi.WorkflowRunDetail, error)
	Act(ctx context.Context, action, account string, in workflowapi.WorkflowAction) ([]workflowapi.WorkflowOutcome, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Env    *endpoint.Env
	Runner Runner
	// RedactRun applies the message log's rules to a run.
	RedactRun func(run *workflowapi.WorkflowRunDetail, p content.Permission)
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(workflowapi.ListWorkflows, h.listWorkflows),
		endpoint.Handle(workflowapi.ListWorkflowRuns, h.listWorkflowRuns),
		endpoint.Handle(workflowapi.ShowWorkflowRun, h.showWorkflowRun),
		h.actionRoute(workflowapi.SignalWorkflowRuns, workflowapi.RunSignal),
		h.actionRoute(workflowapi.RetryWorkflowRuns, workflowapi.RunRetry),
		h.actionRoute(workflowapi.SettleWorkflowRuns, workflowapi.RunSettle),
		h.actionRoute(workflowapi.CancelWorkflowRuns, workflowapi.RunCancel),
		h.actionRoute(workflowapi.ResumeWorkflowRuns, workflowapi.RunResume),
		h.actionRoute(workflowapi.MigrateWorkflowRuns, workflowapi.RunMigrate),
		h.actionRoute(workflowapi.RerunWorkflowRuns, workflowapi.Rerun),
		h.actionRoute(workflowapi.CloseWorkflowRuns, workflowapi.Close),
		h.actionRoute(workflowapi.ExtendWorkflowRuns, workflowapi.Extend),
	}
}
