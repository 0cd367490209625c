package workflow

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// action is an operator's request.
type action struct {
	api.WorkflowAction
	name, account string
}

// Act applies one of the actions of package api to each run, in the name of an account. It returns an
// error only if the request is invalid.
func (m *Runner) Act(ctx context.Context, name, account string, request api.WorkflowAction) ([]api.WorkflowOutcome, error) {
	a := action{request, name, account}
	a.SignalID = cmp.Or(a.SignalID, odb.NewID())
	if err := a.validate(); err != nil {
		return nil, odb.Errorf(odb.Invalid, name+" runs", "", "%w", err)
	}
	outcomes := make([]api.WorkflowOutcome, len(a.Runs))
	var g errgroup.Group
	g.SetLimit(16) // concurrent changes share transactions
	for i, ref := range a.Runs {
		g.Go(func() error {
			outcomes[i] = m.actOn(ctx, a, ref)
			return nil
		})
	}
	return outcomes, g.Wait()
}

func (a action) validate() error {
	switch {
	case len(a.Runs) == 0 || len(a.Runs) > api.MaxWorkflowAction:
		return fmt.Errorf("a request must name 1 to %d runs", api.MaxWorkflowAction)
	case a.name == api.RunSignal:
		return checkSignal(a.signal())
	case a.name == api.RunSettle && (len(a.Result) > 0) == (a.Fail != ""):
		return errors.New("give either the result, if the step happened, or the reason to fail it, if it did not")
	case !slices.Contains([]string{api.RunRetry, api.RunSettle, api.RunCancel, api.RunResume, api.RunMigrate}, a.name):
		return errors.New("there is no such action")
	}
	return checkValue("the result", a.Result)
}

func (a action) signal() api.WorkflowEvent {
	return api.WorkflowEvent{Kind: kindSignal, Name: a.Signal, Input: a.Data, Key: a.SignalID, By: a.account}
}

func (m *Runner) actOn(ctx context.Context, a action, ref api.WorkflowRunRef) (out api.WorkflowOutcome) {
	r, err := m.updateStored(ctx, ref.Workflow, ref.ID, func(r *run) error {
		out = api.WorkflowOutcome{}
		if duplicate := a.name == api.RunSignal && r.hasSignal(a.signal()); ref.Version != 0 && ref.Version != r.Version && !duplicate {
			return errors.New("the run has changed since it was listed; look at it again")
		}
		if ref.Version == 0 && r.mayBeRepeated(a) {
			return fmt.Errorf("an operator has already decided about this run, and it has parked again; check its current step, then repeat this with the run's version (--version %d)", r.Version)
		}
		err := m.apply(ctx, r, a, &out)
		out.Changed, r.dirty = r.dirty, r.dirty && !a.DryRun
		return err
	})
	out.Workflow, out.ID = ref.Workflow, ref.ID
	if r != nil {
		out.State = string(r.savedState)
	}
	if err == nil {
		return out
	}
	out.Changed, out.Code, out.Detail = false, "conflict", err.Error()
	if _, full := errors.AsType[capacityError](err); full || errors.Is(err, errUnconfirmed) || odb.KindOf(err) == odb.Unavailable {
		out.Code = "unavailable"
	} else if odb.KindOf(err) == odb.NotFound {
		out.Code = "not_found"
	}
	return out
}

// actions returns what the run's state allows. deployed is the hash of the workflow's current version.
func (r *run) actions(deployed string) []string {
	all := []string{}
	allow := func(name string, allowed bool) {
		if allowed && !r.State.Finished() && (!r.Damaged || name == api.RunCancel) {
			all = append(all, name)
		}
	}
	paused, forward := r.State == odb.WorkflowPaused, r.Ending == ""
	allow(api.RunSignal, forward)
	allow(api.RunRetry, !paused && (r.Parked != nil || r.overdue() || len(r.retryable()) > 0))
	allow(api.RunSettle, !paused && len(r.blocked()) > 0)
	allow(api.RunCancel, forward || r.Damaged)
	allow(api.RunResume, paused || r.Confirm)
	undoBlocked := len(r.blocked()) > 0 && r.Steps[0].Kind == kindUndo
	allow(api.RunMigrate, (forward || undoBlocked) && deployed != "" && deployed != r.Hash)
	return all
}

func (m *Runner) apply(ctx context.Context, r *run, a action, out *api.WorkflowOutcome) (err error) {
	deployed := m.deployed(r.Workflow)
	switch allowed := r.actions(deployed); {
	case a.name == api.RunSignal:
		out.Detail, err = m.sendSignal(ctx, r, a)
	case a.name == api.RunMigrate && deployed == r.Hash:
		out.Detail = "the run already uses the deployed version"
	case !slices.Contains(allowed, a.name):
		state := string(r.State)
		if r.Ending != "" && !r.State.Finished() {
			state += " during its undo"
		}
		err = fmt.Errorf("%s does not apply to this run, whose state is %s; possible actions: %s", a.name, state, cmp.Or(strings.Join(allowed, ", "), "none"))
	case a.name == api.RunRetry:
		out.Step, err = r.retry(a)
	case a.name == api.RunSettle:
		if err = m.checkResult(r, a); err == nil {
			out.Step, err = r.settle(a)
		}
	case a.name == api.RunCancel:
		out.Detail = r.cancel(a)
	case a.name == api.RunResume:
		r.resume(a.account, a.Confirm)
	default:
		err = m.migrate(ctx, r, deployed, a.account)
	}
	return err
}

func (m *Runner) sendSignal(ctx context.Context, r *run, a action) (detail string, err error) {
	awaited := slices.Contains(r.awaits(), a.Signal)
	switch duplicate, err := m.addSignal(ctx, r, a.signal()); {
	case err != nil:
		return "", err
	case duplicate:
		return "the run has already received this signal", nil
	case r.events[len(r.events)-1].Kind != kindSignal:
		return "", nil
	case awaited:
		return "the wait had already timed out; the signal is stored for a later wait", nil
	}
	return "the run is not waiting for this signal; it is stored for a later wait", nil
}

func (r *run) cancel(a action) (detail string) {
	e := api.WorkflowEvent{Kind: api.RunCancel, By: a.account, Error: bounded(api.WorkflowError{Code: "workflow.canceled", Message: cmp.Or(a.Reason, "no reason was given")})}
	if r.Damaged {
		r.note(e)
		r.State, r.Ending, r.Error, r.Parked = odb.WorkflowCancelled, odb.WorkflowCancelled, e.Error, nil
		return "nothing was undone, because the history is damaged"
	}
	if r.State == odb.WorkflowPaused { // it may have been undone since the backup
		r.resume(a.account, true)
	}
	if r.end(odb.WorkflowCancelled, e); r.Confirm {
		return "only the steps in the restored history are undone, each after your confirmation; undo any later ones manually"
	}
	if len(r.with(stepUnknown)) > 0 {
		return "the undo continues when the unknown outcome is settled"
	}
	return ""
}

// resume continues a paused run, or changes whether its next steps need a confirmation.
func (r *run) resume(account string, confirm bool) {
	r.note(api.WorkflowEvent{Kind: api.RunResume, By: account})
	r.Confirm = confirm
	if r.State != odb.WorkflowPaused {
		return
	}
	r.State = odb.WorkflowRunning
	r.interrupt(r.with(stepRunning), "and had no outcome in the restored state")
	r.requireConfirmation()
	if confirm && r.Timer != "" && len(r.awaits()) > 0 { // the restore may have removed a timely signal
		r.arm(r.Wait.Delay)
	} else {
		r.rearm()
	}
}
