// Package workflowadmin handles the admin operations for workflows and their runs.
package workflowadmin

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/workflows"
)

// Runner reads and changes the runs of workflows. Its results are not redacted.
type Runner interface {
	Workflows(ctx context.Context) ([]api.Workflow, error)
	List(ctx context.Context, q workflows.ListWorkflowRunsInput) (api.List[api.WorkflowRun], error)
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
		endpoint.Handle(workflows.ListWorkflows, h.listWorkflows),
		endpoint.Handle(workflows.ListWorkflowRuns, h.listWorkflowRuns),
		endpoint.Handle(workflows.ShowWorkflowRun, h.showWorkflowRun),
		h.actionRoute(workflows.SignalWorkflowRuns, api.RunSignal),
		h.actionRoute(workflows.RetryWorkflowRuns, api.RunRetry),
		h.actionRoute(workflows.SettleWorkflowRuns, api.RunSettle),
		h.actionRoute(workflows.CancelWorkflowRuns, api.RunCancel),
		h.actionRoute(workflows.ResumeWorkflowRuns, api.RunResume),
		h.actionRoute(workflows.MigrateWorkflowRuns, api.RunMigrate),
		h.actionRoute(workflows.RerunWorkflowRuns, workflows.Rerun),
		h.actionRoute(workflows.CloseWorkflowRuns, workflows.Close),
		h.actionRoute(workflows.ExtendWorkflowRuns, workflows.Extend),
	}
}
