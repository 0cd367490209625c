package admin

import (
	"cmp"
	"net/http"
	"slices"
	"sync"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	ledger "signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/odb"
)

func (a *API) actOnRuns(action string) handler {
	return func(c *endpoint.Call) (any, error) {
		in, err := decode[api.WorkflowAction](c)
		if err != nil {
			return nil, err
		}
		out, err := a.changeRuns(c, action, in)
		return api.List[api.WorkflowOutcome]{Items: out}, err
	}
}

// changeRuns applies an action in the name of the caller's account.
func (a *API) changeRuns(c *endpoint.Call, action string, in api.WorkflowAction) ([]api.WorkflowOutcome, error) {
	if a.cfg.Workflows == nil {
		return nil, errNoWorkflows()
	}
	var names []string
	for _, r := range in.Runs {
		names = append(names, a.runName(r.Workflow, r.ID))
	}
	c.About("workflow", names...)
	if messagelog.HasPlaceholder(in.Result) || messagelog.HasPlaceholder(in.Data) {
		return nil, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "the value contains the placeholder of a redacted string or a secret; enter the real value")
	}
	out, err := a.cfg.Workflows.Act(c.Context(), action, c.Caller.Account, in)
	for i := range out {
		out[i].Detail = a.env.Mask(out[i].Detail)
	}
	if !in.DryRun {
		a.auditRuns(c, action, in, out)
	}
	return out, err
}

// auditRuns writes one entry for each run that has or may have changed; the last is the call's own.
// Data, results and reasons are content, and are omitted.
func (a *API) auditRuns(c *endpoint.Call, action string, in api.WorkflowAction, all []api.WorkflowOutcome) {
	what := map[string]string{
		api.RunSignal: "signal sent", api.RunRetry: "run retried", api.RunSettle: "recorded that the step happened",
		api.RunCancel: "run canceled", api.RunResume: "run resumed", api.RunMigrate: "run migrated",
	}[action]
	if action == api.RunSettle && in.Fail != "" {
		what = "recorded that the step did not happen"
	}
	c.Notes.Detail = "no run changed"
	changed := slices.DeleteFunc(slices.Clone(all), func(o api.WorkflowOutcome) bool { return !o.Changed && o.Code != api.CodeUnavailable })
	var writes sync.WaitGroup // concurrent entries share a transaction
	for i, o := range changed {
		c.About("workflow", a.runName(o.Workflow, o.ID))
		c.Audit(what, "signal", a.env.Mask(in.Signal), "step", a.env.Mask(o.Step), "state", o.State, "unconfirmed", o.Code)
		if i < len(changed)-1 {
			entry := a.entry(c, http.StatusOK, nil)
			writes.Go(func() { a.cfg.Audit.Write(entry) })
		}
	}
	writes.Wait()
}

// decideStep settles or retries a step from the list of unknown outcomes.
func (a *API) decideStep(c *endpoint.Call, action string, in api.OnceDecision) (any, error) {
	c.About("once", a.env.Mask(in.Key))
	request, err := ledger.StepAction(c.Context(), redactedRuns{a}, action, in)
	if err != nil {
		return nil, err
	}
	out, err := a.changeRuns(c, action, request)
	if err != nil {
		return nil, err
	}
	if o := out[0]; !o.Changed {
		kinds := map[string]odb.ErrorKind{api.CodeNotFound: odb.NotFound, api.CodeInvalid: odb.Invalid, api.CodeUnavailable: odb.Unavailable}
		return nil, odb.Errorf(cmp.Or(kinds[o.Code], odb.Conflict), "decide", in.Key, "%s", o.Detail)
	}
	return api.OnceDecided{Key: in.Key, Resent: []api.Resent{}, Warning: out[0].Detail}, nil
}
