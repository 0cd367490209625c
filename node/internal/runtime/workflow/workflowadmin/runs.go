package workflowadmin

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/workflows"
)

func (h Handlers) listWorkflows(c *endpoint.Call, _ wire.None) (api.List[api.Workflow], error) {
	items, err := h.Runner.Workflows(c.Context())
	return api.List[api.Workflow]{Items: append([]api.Workflow{}, items...)}, err
}

func (h Handlers) listWorkflowRuns(c *endpoint.Call, in workflows.ListWorkflowRunsInput) (api.List[api.WorkflowRun], error) {
	return h.List(c.Context(), in)
}

func (h Handlers) showWorkflowRun(c *endpoint.Call, in workflows.ShowWorkflowRunInput) (api.WorkflowRunDetail, error) {
	if in.Workflow == "" || in.ID == "" {
		return api.WorkflowRunDetail{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the query parameters workflow and id are required")
	}
	denied := c.MayReadContent()
	content := (in.Content == nil || *in.Content) && denied == nil
	run, err := h.readRun(c.Context(), in.Workflow, in.ID, content)
	if err != nil {
		return api.WorkflowRunDetail{}, err
	}
	if denied != nil {
		run.Withheld = c.Server.Problem(denied).Detail
	}
	c.About("workflow", h.runName(run.Workflow, run.ID))
	c.Notes.Looked = content && run.Withheld == ""
	return run, nil
}

func (h Handlers) readRun(ctx context.Context, workflow, id string, content bool) (api.WorkflowRunDetail, error) {
	run, err := h.Runner.Show(ctx, workflow, id)
	h.RedactRun(&run, content)
	return run, err
}

// runName identifies a run in the audit log.
func (h Handlers) runName(workflow, id string) string { return h.Env.Mask(workflow + "/" + id) }

// Show returns a run without its content.
func (h Handlers) Show(ctx context.Context, workflow, id string) (api.WorkflowRunDetail, error) {
	return h.readRun(ctx, workflow, id, false)
}

// List returns one page of runs without their content.
func (h Handlers) List(ctx context.Context, q workflows.ListWorkflowRunsInput) (api.List[api.WorkflowRun], error) {
	page, err := h.Runner.List(ctx, q)
	for i := range page.Items {
		run := api.WorkflowRunDetail{WorkflowRun: page.Items[i]}
		h.RedactRun(&run, false)
		page.Items[i] = run.WorkflowRun
	}
	return page, err
}
