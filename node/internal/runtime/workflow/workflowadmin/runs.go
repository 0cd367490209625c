package workflowadmin

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/workflowapi"
)

func (h Handlers) listWorkflows(c *endpoint.Call, _ wire.None) (api.List[workflowapi.Workflow], error) {
	items, err := h.Runner.Workflows(c.Context())
	return api.List[workflowapi.Workflow]{Items: append([]workflowapi.Workflow{}, items...)}, err
}

func (h Handlers) listWorkflowRuns(c *endpoint.Call, in workflowapi.ListWorkflowRunsInput) (api.List[workflowapi.WorkflowRun], error) {
	return h.List(c.Context(), in)
}

func (h Handlers) showWorkflowRun(c *endpoint.Call, in workflowapi.ShowWorkflowRunInput) (workflowapi.WorkflowRunDetail, error) {
	if in.Workflow == "" || in.ID == "" {
		return workflowapi.WorkflowRunDetail{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the query parameters workflow and id are required")
	}
	var p content.Permission
	if in.Content == nil || *in.Content {
		p = c.Content()
	}
	run, err := h.Show(c.Context(), in.Workflow, in.ID, p)
	if err != nil {
		return workflowapi.WorkflowRunDetail{}, err
	}
	if denied := c.MayReadContent(); denied != nil {
		run.Withheld = c.Server.Problem(denied).Detail
	}
	c.About("workflow", h.runName(run.Workflow, run.ID))
	c.Notes.Looked = p.Granted() && run.Withheld == ""
	return run, nil
}

// Show returns a redacted run. It omits the content unless p grants it.
func (h Handlers) Show(ctx context.Context, workflow, id string, p content.Permission) (workflowapi.WorkflowRunDetail, error) {
	run, err := h.Runner.Show(ctx, workflow, id, p)
	h.RedactRun(&run, p)
	return run, err
}

// runName identifies a run in the audit log.
func (h Handlers) runName(workflow, id string) string { return h.Env.Mask(workflow + "/" + id) }

// List returns one page of runs without their content.
func (h Handlers) List(ctx context.Context, q workflowapi.ListWorkflowRunsInput) (api.List[workflowapi.WorkflowRun], error) {
	page, err := h.Runner.List(ctx, q)
	for i := range page.Items {
		run := workflowapi.WorkflowRunDetail{WorkflowRun: page.Items[i]}
		h.RedactRun(&run, content.Permission{})
		page.Items[i] = run.WorkflowRun
	}
	return page, err
}
