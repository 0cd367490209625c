package workflow

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	historyNearlyFull = message.Template{Code: "workflow_history_full", Text: "the history uses {percent}% of its limit, at which the run is parked"}
	stepLimited       = message.Template{Code: "workflow_step_limited", Text: "{step} has not started; its service uses a rate-limited or throttled connection"}
)

// warnAtUsage is the share of the history's capacity, in percent, from which a run has a warning.
const warnAtUsage = 80

// deployed returns the hash of a workflow's current version, or "".
func (m *Runner) deployed(workflow string) string {
	if info, _ := m.cfg.Services.Get(workflow); info.Workflow != nil {
		return info.Hash
	}
	return ""
}

// Show returns a run. It omits the content unless p grants it.
func (m *Runner) Show(ctx context.Context, workflow, id string, p content.Permission) (workflowapi.WorkflowRunDetail, error) {
	r, err := m.load(ctx, digest(workflow, id))
	if odb.KindOf(err) == odb.NotFound {
		err = notFound(workflow, id)
	}
	if err != nil {
		return workflowapi.WorkflowRunDetail{}, err
	}
	out := workflowapi.WorkflowRunDetail{WorkflowRun: m.describe(r), Error: r.Error, Events: []workflowapi.WorkflowEvent{}}
	out.Ask, out.Children = r.question(), r.describeChildren()
	for i, s := range r.Steps {
		out.Pending[i].Input = s.Input
	}
	for _, e := range r.events {
		switch e.Kind {
		case "": // damaged
			continue
		case kindStart, kindRestart:
			out.Input = e.Input
		case kindDone:
			out.Result = e.Result
		}
		out.Events = append(out.Events, e.WorkflowEvent)
	}
	if r.Parked != nil {
		out.Recorded, out.Requested = r.Parked.Recorded, r.Parked.Requested
	}
	if !p.Granted() {
		removeContent(&out)
	}
	return out, nil
}

// describe needs only the run's head.
func (m *Runner) describe(r *run) workflowapi.WorkflowRun {
	open := !r.State.Finished()
	out := workflowapi.WorkflowRun{
		Workflow: r.Workflow, ID: r.ID, State: string(r.State), Step: r.Step, Reason: r.Reason, Problem: r.problem(), Hash: r.Hash, Version: r.Version,
		Started: r.Started, Updated: r.Updated, Overdue: r.overdue(), Undoing: open && r.Ending != "" && !r.Closed, Awaits: r.awaits(),
		CID: r.CID, Channel: m.currentName(r.Origin), Rule: r.Rule, Keys: r.Keys, Actions: r.actions(m.deployed(r.Workflow)),
	}
	out.MovedTo = r.MovedTo
	if r.State == odb.WorkflowPaused {
		out.Cause = base.NewCause(base.CauseRestoredRun)
	}
	out.OpenChildren = r.OpenChildren
	if r.Parent != nil {
		out.Parent = &workflowapi.WorkflowRunRef{Workflow: r.Parent.Workflow, ID: r.Parent.ID}
	}
	if r.Timer != "" {
		out.Due = r.Due
	}
	warning := m.limitWarning(r)
	if open && r.Parked == nil && r.usage() >= warnAtUsage {
		warning = historyNearlyFull.New("percent", strconv.Itoa(r.usage()))
	}
	if warning != nil {
		out.Warning, out.Notices = warning.Text, message.List{*warning}
	}
	for _, s := range r.Steps {
		e := s.WorkflowEvent
		e.Input = nil
		out.Pending = append(out.Pending, e)
	}
	return out
}

// limitWarning names a step that has been ready for some time, and to which the limits of a connection apply.
func (m *Runner) limitWarning(r *run) *message.Notice {
	if m.cfg.Limits == nil || r.halted() {
		return nil
	}
	for _, s := range r.with(stepReady) {
		if r.now().Sub(s.Began) > time.Second && m.cfg.Limits.Applies(Transport+"/"+r.Workflow, s.Service) {
			return stepLimited.New("step", title(s.WorkflowEvent))
		}
	}
	return nil
}

func (r *run) overdue() bool {
	active := r.State == odb.WorkflowRunning || r.State == odb.WorkflowWaiting
	return active && !r.Due.IsZero() && r.now().Sub(r.Due) > overdueAfter
}

// problem says why the run does not advance, and what to try.
func (r *run) problem() string {
	switch steps := append(r.blocked(), r.with(stepRetrying)...); {
	case r.State.Finished():
		return ""
	case r.MovingTo != "":
		return "the move to " + r.MovingTo + " was interrupted. Retry the run to complete it"
	case r.Damaged:
		return "part of the run's stored history is unreadable. Check the remote systems, then cancel the run, which undoes nothing"
	case r.State == odb.WorkflowPaused:
		return "the run was restored, and later steps may have happened. Check the remote systems, then resume it"
	case r.Parked != nil && r.Bytes > maxHistory:
		return r.Parked.Problem + ". The run can only be canceled"
	case r.Parked != nil && r.Parked.Reason == workflowapi.ParkedStepFailed:
		return r.Parked.Problem + ". Then retry the run, or cancel it"
	case r.Parked != nil:
		return r.Parked.Problem + ". Deploy a correction and migrate the run, or cancel it"
	case r.overdue():
		return "the run should have continued. Check that a node accepts work, the workflow's concurrency, and whether its step waits for a throttled or rate-limited connection"
	case len(r.with(stepUnknown)) > 0 && r.Closed:
		return title(steps[0].WorkflowEvent) + " may have happened, and the closed run ends once that is known. Check the remote system; settle it with its result if it happened, and as failed if not"
	case len(r.with(stepUnknown)) > 0 && len(r.retryable()) == 0:
		return title(steps[0].WorkflowEvent) + " may have happened, and the undo waits for that. Check the remote system; settle it with its result if it happened, and as failed if not"
	case len(steps) > 0:
		return steps[0].problem()
	case r.Early:
		return "a signal has arrived, but the run has not started. Check the ID and the message that should start it; the signals expire at the due time"
	}
	return ""
}

func (s *step) problem() string {
	text := "%s failed: %s. Correct the cause and retry it, or settle it"
	switch s.Status {
	case stepUnknown:
		text = "%s may have happened: %s. Check the remote system; settle it if it happened, and retry it if not"
	case stepTooLarge:
		text = "%s has happened, but %s. Settle it with another result, or cancel the run"
	case stepRetrying:
		text = "%s failed and will be retried: %s"
	}
	return fmt.Sprintf(text, title(s.WorkflowEvent), cmp.Or(s.Error, &workflowapi.WorkflowError{}).Message)
}
