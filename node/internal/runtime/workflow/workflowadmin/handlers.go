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
	Workflows(ctx context.Context) ([]api.Workflow, error)
	List(ctx context.Context, q workflowapi.ListWorkflowRunsInput) (api.List[api.WorkflowRun], error)
	Show(ctx context.Context, workflow, id string, p content.Permission) (api.WorkflowRunDetail, error)
	Act(ctx context.Context, action, account string, in api.WorkflowAction) ([]api.WorkflowOutcome, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Env    *endpoint.Env
	Runner Runner
	// RedactRun applies the message log's rules to a run.
	RedactRun func(run *api.WorkflowRunDetail, p content.Permission)
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(workflowapi.ListWorkflows, h.listWorkflows),
		endpoint.Handle(workflowapi.ListWorkflowRuns, h.listWorkflowRuns),
		endpoint.Handle(workflowapi.ShowWorkflowRun, h.showWorkflowRun),
		h.actionRoute(workflowapi.SignalWorkflowRuns, api.RunSignal),
		h.actionRoute(workflowapi.RetryWorkflowRuns, api.RunRetry),
		h.actionRoute(workflowapi.SettleWorkflowRuns, api.RunSettle),
		h.actionRoute(workflowapi.CancelWorkflowRuns, api.RunCancel),
		h.actionRoute(workflowapi.ResumeWorkflowRuns, api.RunResume),
		h.actionRoute(workflowapi.MigrateWorkflowRuns, api.RunMigrate),
		h.actionRoute(workflowapi.RerunWorkflowRuns, workflowapi.Rerun),
		h.actionRoute(workflowapi.CloseWorkflowRuns, workflowapi.Close),
		h.actionRoute(workflowapi.ExtendWorkflowRuns, workflowapi.Extend),
	}
}
