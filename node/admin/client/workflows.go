package client

import (
	"context"
	"net/url"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/workflowapi"
)

// ActOnWorkflowRuns applies an action, such as [workflowapi.RunRetry], and returns one outcome per run.
// A failure on a single run is reported in its outcome, not as an error.
func (c *Client) ActOnWorkflowRuns(ctx context.Context, action string, in workflowapi.WorkflowAction) ([]workflowapi.WorkflowOutcome, error) {
	if action == workflowapi.RunResume && in.Confirm == nil { // a node that is not upgraded yet would repeat the steps
		in.Confirm = new(true)
	}
	op := workflowapi.RetryWorkflowRuns // all actions have the same types
	op.Path = "/workflow-runs/" + url.PathEscape(action)
	return c.List(ctx, op, wire.WithBody(in))
}
