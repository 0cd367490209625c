// Package unknownstep presents the steps of parked runs as unknown outcomes, and translates the decisions about them.
package unknownstep

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// stepPrefix starts the key of a workflow step with an unknown outcome. Its run is the only record.
const stepPrefix = outcomes.ReservedPrefix + "step/"

// IsKey reports whether a key is that of a workflow step.
func IsKey(key string) bool { return strings.HasPrefix(key, stepPrefix) }

// unknownSteps describes the steps of a parked run that may have happened. Their versions identify the
// attempt, so a signal or a decision about a parallel step does not change them.
func unknownSteps(run workflowapi.WorkflowRun) (records []outcomeapi.OnceRecord) {
	for _, p := range run.Pending {
		if p.Status != "unknown" || run.State != string(odb.WorkflowParked) {
			continue
		}
		r := outcomeapi.OnceRecord{
			Key:  stepPrefix + url.PathEscape(run.Workflow) + "/" + url.PathEscape(run.ID) + "/" + url.PathEscape(p.Key), // step names can repeat
			Kind: "step", State: "lost", Version: outcomes.Digest(p.Kind, p.Key, p.CID, strconv.Itoa(p.Attempts), strconv.FormatInt(p.Began.UnixMicro(), 10)),
			At: cmp.Or(p.Began, run.Updated), Node: p.Node, Service: p.Service, CID: p.CID, Keys: run.Keys, Workflow: run.Workflow, Run: run.ID, Step: p.Label(),
		}
		if p.Kind == "undo" {
			r.Warning, r.Cause = "this is the undo of the step", base.NewCause(base.CauseUndoStep)
		}
		records = append(records, r)
	}
	return records
}

// Records lists the stored outcomes; [*outcomes.Store] implements it.
type Records interface {
	List(ctx context.Context, q outcomeapi.ListOnceInput, p content.Permission) (api.List[outcomeapi.OnceRecord], error)
}

// List returns the stored records, followed by the workflow steps with an unknown outcome if q.Lost is set.
// It does not redact what runs returns.
func List(ctx context.Context, stored Records, q outcomeapi.ListOnceInput, runs Runs, p content.Permission) (out api.List[outcomeapi.OnceRecord], err error) {
	out.Items = []outcomeapi.OnceRecord{}
	if !IsKey(q.After) {
		out, err = stored.List(ctx, q, p)
		q.After = ""
	}
	if err != nil || out.Next != "" || !q.Lost {
		return out, err
	}
	var steps []outcomeapi.OnceRecord
	for parked := (workflowapi.ListWorkflowRunsInput{State: string(odb.WorkflowParked), Reason: workflowapi.ParkedUnknown, Limit: 1000}); ; {
		page, err := runs.List(ctx, parked)
		if err != nil {
			return out, err
		}
		for _, run := range page.Items {
			steps = append(steps, unknownSteps(run)...)
		}
		parked.After = page.Next
		if page.Next == "" {
			break
		}
	}
	steps = slices.DeleteFunc(steps, func(r outcomeapi.OnceRecord) bool {
		return r.Key <= q.After || q.Service != "" && r.Service != q.Service
	})
	slices.SortFunc(steps, func(a, b outcomeapi.OnceRecord) int { return strings.Compare(a.Key, b.Key) })
	if out.Items = append(out.Items, steps...); len(out.Items) > int(q.Limit) {
		out.Items, out.Next = out.Items[:q.Limit], out.Items[q.Limit-1].Key
	}
	return out, nil
}

// Action translates a decision about a step into the request for [workflowapi.RunSettle] or [workflowapi.RunRetry].
// The error is Conflict unless the attempt that the operator has examined still needs a decision.
func Action(ctx context.Context, runs Runs, action string, in outcomeapi.OnceDecision) (workflowapi.WorkflowAction, error) {
	fail := func(kind odb.ErrorKind, why string) (workflowapi.WorkflowAction, error) {
		return workflowapi.WorkflowAction{}, odb.Errorf(kind, "decide", in.Key, "%s", why)
	}
	parts := strings.Split(strings.TrimPrefix(in.Key, stepPrefix), "/")
	for i := range parts {
		parts[i], _ = url.PathUnescape(parts[i]) //nolint:errcheck // an invalid part becomes empty
	}
	switch {
	case len(parts) != 3 || slices.Contains(parts, ""):
		return fail(odb.NotFound, "there is no such key; see signalbox once list --lost")
	case in.NoResend:
		return fail(odb.Invalid, "a decision about a workflow step always continues its run; omit --no-resend")
	case action == workflowapi.RunSettle && len(in.Result) == 0:
		return fail(odb.Invalid, "a result is required: the JSON that the step would have returned, or null")
	case action == workflowapi.RunRetry && len(in.Result) > 0:
		return fail(odb.Invalid, "a step that did not happen has no result; settle the key to store one")
	}
	run, err := runs.Show(ctx, parts[0], parts[1], content.Permission{})
	if err != nil {
		return workflowapi.WorkflowAction{}, err
	}
	steps := unknownSteps(run.WorkflowRun)
	i := slices.IndexFunc(steps, func(r outcomeapi.OnceRecord) bool { return r.Key == in.Key })
	retried := slices.ContainsFunc(run.Events, func(e workflowapi.WorkflowEvent) bool {
		return i >= 0 && e.Kind == workflowapi.RunRetry && e.Name == steps[i].Step
	})
	switch {
	case i < 0:
		return fail(odb.Conflict, "the step does not wait for a decision; another operator may have settled or released it")
	case in.Version != steps[i].Version && (in.Version != "" || retried):
		return fail(odb.Conflict, "it has run again since it was listed or released; "+outcomes.CheckAdvice(steps[i]))
	}
	return workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{{Workflow: run.Workflow, ID: run.ID, Version: run.Version}}, Step: parts[2], Result: in.Result}, nil
}
