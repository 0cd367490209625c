package client

import (
	"context"
	"net/url"

	"signalbox.internal/node/api"
)

// Workflows lists the workflows that are deployed or have runs.
func (c *Client) Workflows(ctx context.Context) ([]api.Workflow, error) {
	var out List[api.Workflow]
	err := c.get(ctx, path("workflows"), nil, &out)
	return out.Items, err
}

// WorkflowRuns returns one page of runs, the newest first.
func (c *Client) WorkflowRuns(ctx context.Context, q api.WorkflowQuery) (List[api.WorkflowRun], error) {
	v := url.Values{}
	set(v, "workflow", q.Workflow)
	set(v, "state", q.State)
	set(v, "step", q.Step)
	set(v, "reason", q.Reason)
	set(v, "q", q.Q)
	set(v, "after", q.After)
	setInt(v, "limit", q.Limit)
	var out List[api.WorkflowRun]
	err := c.get(ctx, path("workflow-runs"), v, &out)
	return out, err
}

// WorkflowRun returns a run with its history.
func (c *Client) WorkflowRun(ctx context.Context, workflow, id string) (api.WorkflowRunDetail, error) {
	var out api.WorkflowRunDetail
	err := c.get(ctx, path("workflow-run"), url.Values{"workflow": {workflow}, "id": {id}}, &out)
	return out, err
}

// ActOnWorkflowRuns applies an action, such as [api.RunRetry], and returns one outcome per run.
// A failure on a single run is reported in its outcome, not as an error.
func (c *Client) ActOnWorkflowRuns(ctx context.Context, action string, in api.WorkflowAction) ([]api.WorkflowOutcome, error) {
	var out List[api.WorkflowOutcome]
	err := c.post(ctx, path("workflow-runs", action), in, &out)
	return out.Items, err
}
