package admin

import (
	"cmp"
	"context"
	"errors"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	ledger "signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/workflow/workflowadmin"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// maxStepKey exceeds the length of any workflow step's key.
const maxStepKey = 4096

func (a *API) onceRoutes() []route {
	return []route{
		{
			method: http.MethodGet, path: "/once", role: odb.Support, id: "listOnce", answer: api.List[api.OnceRecord]{}, handle: a.listOnce,
			summary: "List the records of ctx.once by key, without their results. Paginated.",
			query: []param{
				{"lost", "boolean", "only unknown outcomes, including those of device writes and, listed last, of workflow steps", false},
				{"service", "string", "filter by service", false},
				{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
				{"after", "string", "next from the previous page", false},
			},
		},
		{
			method: http.MethodPost, path: "/once/settle", effect: mutating, role: odb.Operator, id: "settleOnce", timeout: resendTime, body: api.OnceDecision{}, answer: api.OnceDecided{},
			handle:  a.decideOnce("recorded that it happened", api.RunSettle, (*ledger.Ledger).Settle),
			summary: "Record that an operation with an unknown outcome happened, and resend its messages. Returns 409 if it was already decided.",
		},
		{
			method: http.MethodPost, path: "/once/release", effect: mutating, role: odb.Operator, id: "releaseOnce", timeout: resendTime, body: api.OnceDecision{}, answer: api.OnceDecided{},
			handle:  a.decideOnce("recorded that it did not happen", api.RunRetry, (*ledger.Ledger).Release),
			summary: "Record that an operation did not happen, and resend its messages, which run it again. Returns 409 if it was already decided.",
		},
	}
}

func (a *API) listOnce(c *endpoint.Call) (any, error) {
	lost, err := c.QueryBool("lost")
	if err != nil {
		return nil, err
	}
	limit, err := pageLimit(c)
	if err != nil || a.cfg.Outcomes == nil {
		return api.List[api.OnceRecord]{Items: []api.OnceRecord{}}, err
	}
	v := c.URL.Query()
	return a.cfg.Outcomes.ListWithSteps(c.Context(), api.OnceQuery{Lost: lost, Service: v.Get("service"), After: v.Get("after"), Limit: cmp.Or(limit, 100)}, a.workflows())
}

// decideOnce returns the handler of a decision. Its audit entry omits the result, which is message content.
func (a *API) decideOnce(what, stepAction string, decide func(*ledger.Ledger, context.Context, api.OnceDecision) (ledger.Decision, error)) handler {
	return func(c *endpoint.Call) (any, error) {
		in, err := decode[api.OnceDecision](c)
		if err != nil {
			return nil, err
		}
		if ledger.IsStep(in.Key) {
			in.Key = textlimit.Runes(in.Key, maxStepKey)
			return a.decideStep(c, stepAction, in)
		}
		in.Key = textlimit.Runes(in.Key, 2*odb.MaxOnceKey) // for errors; it is still too long to exist
		shown := a.env.Mask(in.Key)
		c.About("once", shown)
		if a.cfg.Outcomes == nil {
			return nil, odb.Errorf(odb.NotFound, "decide", shown, "there is no such key")
		}
		d, err := decide(a.cfg.Outcomes, c.Context(), in)
		if e, ok := errors.AsType[*odb.Error](err); ok && a.env.Mask(e.Key) != e.Key {
			return nil, &odb.Error{Op: e.Op, Key: shown, Kind: e.Kind, Err: e.Err}
		}
		if err != nil {
			return nil, err
		}
		out := api.OnceDecided{Key: shown, Resent: []api.Resent{}}
		if !in.NoResend {
			resent, err := d.Continue(c.Context(), a.cfg.Messages, c.Caller.Account)
			out.Resent = append(out.Resent, resent...)
			if err != nil {
				out.Warning = a.env.Mask(err.Error())
			}
		}
		c.Audit(what, "was", d.Record.State, "service", d.Record.Service, "connection", d.Record.Connection, "target", d.Record.Target, "original_cid", d.Record.CID, "resent", len(out.Resent))
		return out, nil
	}
}

// decideStep settles or retries a step from the list of unknown outcomes.
func (a *API) decideStep(c *endpoint.Call, action string, in api.OnceDecision) (any, error) {
	c.About("once", a.env.Mask(in.Key))
	request, err := ledger.StepAction(c.Context(), a.workflows(), action, in)
	if err != nil {
		return nil, err
	}
	out, err := a.workflows().ChangeRuns(c, action, request)
	if err != nil {
		return nil, err
	}
	if o := out[0]; !o.Changed {
		kinds := map[string]odb.ErrorKind{api.CodeNotFound: odb.NotFound, api.CodeInvalid: odb.Invalid, api.CodeUnavailable: odb.Unavailable}
		return nil, odb.Errorf(cmp.Or(kinds[o.Code], odb.Conflict), "decide", in.Key, "%s", o.Detail)
	}
	return api.OnceDecided{Key: in.Key, Resent: []api.Resent{}, Warning: out[0].Detail}, nil
}

func (a *API) workflows() workflowadmin.Handlers {
	runner, _ := a.cfg.Workflows.(workflowadmin.Runner)
	return workflowadmin.Handlers{Env: a.env, Runner: runner, RedactRun: a.cfg.RedactRun}
}
