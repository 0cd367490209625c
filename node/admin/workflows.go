package admin

import (
	"cmp"
	"context"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func (a *API) workflowRoutes() []route {
	get := http.MethodGet
	action := func(name string, role odb.Role, e effect, summary string) route {
		return route{
			method: http.MethodPost, path: "/workflow-runs/" + name, effect: e, dryRun: true, role: role, id: name + "WorkflowRuns", timeout: resendTime,
			body: api.WorkflowAction{}, answer: api.List[api.WorkflowOutcome]{}, handle: a.actOnRuns(name), summary: summary + " Returns one outcome per run.",
		}
	}
	return []route{
		{
			method: get, path: "/workflows", role: odb.Viewer, id: "listWorkflows", answer: api.List[api.Workflow]{}, handle: a.listWorkflows,
			summary: "List the workflows that are deployed or have runs, with the number of runs by state and step.",
		},
		{
			method: get, path: "/workflow-runs", role: odb.Support, id: "listWorkflowRuns", answer: api.List[api.WorkflowRun]{}, handle: a.listWorkflowRuns,
			summary: "List workflow runs, newest first, without inputs and results. Paginated.",
			query: []param{
				{"workflow", "string", "filter by workflow", false},
				{"state", "string", "a state, open (not finished) or overdue", false},
				{"step", "string", "filter by current step", false},
				{"reason", "string", "only runs that are parked for this reason", false},
				{"q", "string", "case-insensitive substring of the run's ID", false},
				{"limit", "integer", "maximum number of results; default 100, at most 500", false},
				{"after", "string", "next from the previous page", false},
			},
		},
		{
			method: get, path: "/workflow-run", role: odb.Support, id: "showWorkflowRun", answer: api.WorkflowRunDetail{}, handle: a.showWorkflowRun,
			summary: "Get a workflow run with its history. Inputs and results are redacted like message content, and require the role that can read it.",
			query: []param{
				{"workflow", "string", "name of the workflow", true},
				{"id", "string", "ID of the run", true},
				{"content", "boolean", "false omits inputs and results, whose reading is audited", false},
			},
		},
		action(api.RunSignal, odb.Operator, mutating, "Send a signal to workflow runs in the name of the caller's account."),
		action(api.RunRetry, odb.Operator, mutating, "Retry the step or the function of parked workflow runs."),
		action(api.RunSettle, odb.Operator, mutating, "Record the result of a parked step, or that it failed, without running it."),
		action(api.RunCancel, odb.Operator, destructive, "Cancel workflow runs and undo their completed steps."),
		action(api.RunResume, odb.Operator, destructive, "Resume workflow runs that a restore has paused."),
		action(api.RunMigrate, odb.Developer, mutating, "Move open workflow runs to the deployed version if their history matches it."),
	}
}

func (a *API) listWorkflows(c *endpoint.Call) (any, error) {
	out := api.List[api.Workflow]{Items: []api.Workflow{}}
	if a.cfg.Workflows == nil {
		return out, nil
	}
	items, err := a.cfg.Workflows.Workflows(c.Context())
	out.Items = append(out.Items, items...)
	return out, err
}

func (a *API) listWorkflowRuns(c *endpoint.Call) (any, error) {
	limit, err := pageLimit(c)
	if err != nil {
		return nil, err
	}
	v := c.URL.Query()
	return redactedRuns{a}.List(c.Context(), api.WorkflowQuery{
		Workflow: v.Get("workflow"), State: v.Get("state"), Step: v.Get("step"), Reason: v.Get("reason"), Q: v.Get("q"), After: v.Get("after"), Limit: cmp.Or(limit, 100),
	})
}

func (a *API) showWorkflowRun(c *endpoint.Call) (any, error) {
	v := c.URL.Query()
	content, err := c.QueryBool("content")
	if err != nil {
		return nil, err
	}
	if v.Get("workflow") == "" || v.Get("id") == "" {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "the query parameters workflow and id are required")
	}
	denied := c.MayReadContent()
	content = (content || !v.Has("content")) && denied == nil
	run, err := a.readRun(c.Context(), v.Get("workflow"), v.Get("id"), content)
	if err != nil {
		return nil, err
	}
	if denied != nil {
		run.Withheld = problemOf(denied).Detail
	}
	c.About("workflow", a.runName(run.Workflow, run.ID))
	c.Notes.Looked = content && run.Withheld == ""
	return run, nil
}

func (a *API) readRun(ctx context.Context, workflow, id string, content bool) (api.WorkflowRunDetail, error) {
	if a.cfg.Workflows == nil {
		return api.WorkflowRunDetail{}, errNoWorkflows()
	}
	run, err := a.cfg.Workflows.Show(ctx, workflow, id)
	a.cfg.RedactRun(&run, content)
	return run, err
}

func errNoWorkflows() error {
	return endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "this node has no workflows")
}

// runName identifies a run in the audit log.
func (a *API) runName(workflow, id string) string { return a.env.Mask(workflow + "/" + id) }

// redactedRuns reads runs without their content.
type redactedRuns struct{ a *API }

func (r redactedRuns) Show(ctx context.Context, workflow, id string) (api.WorkflowRunDetail, error) {
	return r.a.readRun(ctx, workflow, id, false)
}

func (r redactedRuns) List(ctx context.Context, q api.WorkflowQuery) (api.List[api.WorkflowRun], error) {
	if r.a.cfg.Workflows == nil {
		return api.List[api.WorkflowRun]{Items: []api.WorkflowRun{}}, nil
	}
	page, err := r.a.cfg.Workflows.List(ctx, q)
	for i := range page.Items {
		run := api.WorkflowRunDetail{WorkflowRun: page.Items[i]}
		r.a.cfg.RedactRun(&run, false)
		page.Items[i] = run.WorkflowRun
	}
	return page, err
}
