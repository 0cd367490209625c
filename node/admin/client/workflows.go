package client

import (
	"context"
	"net/url"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/workflowapi"
)

// Workflows lists the workflows that are deployed or have runs.
func (c *Client) Workflows(ctx context.Context) ([]api.Workflow, error) {
	return items(Call(ctx, c, workflowapi.ListWorkflows, wire.None{}))
}

// WorkflowRuns returns one page of runs, the newest first.
func (c *Client) WorkflowRuns(ctx context.Context, q api.WorkflowQuery) (List[api.WorkflowRun], error) {
	return Call(ctx, c, workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{
		Workflow: q.Workflow,
		State:    q.State,
		Step:     q.Step,
		Reason:   q.Reason,
		Q:        q.Q,
		Limit:    wire.Limit(q.Limit),
		After:    q.After,
	})
}

// WorkflowRun returns a run with its history.
func (c *Client) WorkflowRun(ctx context.Context, workflow, id string) (api.WorkflowRunDetail, error) {
	return Call(ctx, c, workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: workflow, ID: id})
}

// ActOnWorkflowRuns applies an action, such as [api.RunRetry], and returns one outcome per run.
// A failure on a single run is reported in its outcome, not as an error.
func (c *Client) ActOnWorkflowRuns(ctx context.Context, action string, in api.WorkflowAction) ([]api.WorkflowOutcome, error) {
	if action == api.RunResume && in.Confirm == nil { // a node that is not upgraded yet would repeat the steps
		in.Confirm = new(true)
	}
	op := workflowapi.RetryWorkflowRuns // all actions have the same types
	op.Path = "/workflow-runs/" + url.PathEscape(action)
	return items(Call(ctx, c, op, wire.Body[api.WorkflowAction]{Body: in}))
}
