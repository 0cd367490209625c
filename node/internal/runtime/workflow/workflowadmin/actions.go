package workflowadmin

import (
	"net/http"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb/message"
)

// actionRoute returns the route of an operation that applies an action to runs.
func (h Handlers) actionRoute(op wire.Op[wire.Body[workflowapi.WorkflowAction], api.List[workflowapi.WorkflowOutcome]], action string) endpoint.Route {
	return endpoint.Handle(op, func(c *endpoint.Call, in wire.Body[workflowapi.WorkflowAction]) (api.List[workflowapi.WorkflowOutcome], error) {
		out, err := h.ChangeRuns(c, action, in.Body)
		return api.List[workflowapi.WorkflowOutcome]{Items: out}, err
	})
}

// ChangeRuns applies an action in the name of the caller's account.
func (h Handlers) ChangeRuns(c *endpoint.Call, action string, in workflowapi.WorkflowAction) ([]workflowapi.WorkflowOutcome, error) {
	var names []string
	for _, r := range in.Runs {
		names = append(names, h.runName(r.Workflow, r.ID))
	}
	c.About("workflow", names...)
	if messagelog.HasPlaceholder(in.Result) || messagelog.HasPlaceholder(in.Data) {
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the value contains the placeholder of a redacted string or a secret; enter the real value")
	}
	out, err := h.Runner.Act(c.Context(), action, c.Caller.Account, in)
	for i := range out {
		out[i].Detail = h.Env.Mask(out[i].Detail)
		out[i].Warning = h.Env.Mask(out[i].Warning)
		out[i].Notices = message.List(out[i].Notices).Map(h.Env.Mask)
	}
	if !in.DryRun {
		h.auditRuns(c, action, in, out)
	}
	return out, err
}

// auditRuns writes one entry for each run that has or may have changed; the last is the call's own.
// Data, results and reasons are content, and are omitted.
func (h Handlers) auditRuns(c *endpoint.Call, action string, in workflowapi.WorkflowAction, all []workflowapi.WorkflowOutcome) {
	what := map[string]string{
		workflowapi.RunSignal: "signal sent", workflowapi.RunRetry: "run retried", workflowapi.RunSettle: "recorded that the step happened",
		workflowapi.RunCancel: "run canceled", workflowapi.RunResume: "run resumed", workflowapi.RunMigrate: "run migrated",
		workflowapi.Rerun: "run started again", workflowapi.Close: "run closed", workflowapi.Extend: "deadline extended",
	}[action]
	if action == workflowapi.RunSettle && in.Fail != "" {
		what = "recorded that the step did not happen"
	}
	until := ""
	if action == workflowapi.Extend {
		until = in.Until.UTC().Format(time.RFC3339)
	}
	c.Notes.Detail = "no run changed"
	changed := slices.DeleteFunc(slices.Clone(all), func(o workflowapi.WorkflowOutcome) bool { return !o.Changed && o.Code != api.CodeUnavailable })
	var writes sync.WaitGroup // concurrent entries share a transaction
	for i, o := range changed {
		c.About("workflow", h.runName(o.Workflow, o.ID))
		c.Audit(what, "signal", h.Env.Mask(in.Signal), "step", h.Env.Mask(o.Step), "until", until, "to", in.To, "state", o.State, "unconfirmed", o.Code)
		if i < len(changed)-1 {
			writes.Go(c.Server.AuditEntry(c))
		}
	}
	writes.Wait()
}
