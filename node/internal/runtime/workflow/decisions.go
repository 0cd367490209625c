package workflow

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
)

// checkUnchanged returns an error if the operator may not have seen the run's current state. version is the one
// that was listed, or 0.
func (r *run) checkUnchanged(a action, version int64) error {
	switch {
	case version == r.Version, a.name == workflowapi.RunSignal && r.hasSignal(a.signal()):
		return nil
	case version != 0:
		return errors.New("the run has changed since it was listed; look at it again")
	case r.mayBeRepeated(a):
		return fmt.Errorf("an operator has already decided about this run, and it has parked again; check its current step, then repeat this with the run's version (--version %d)", r.Version)
	}
	if e := r.rivalRepair(a); e != nil {
		return fmt.Errorf("%s has already used %s on this run; check it, then repeat this with the run's version (--version %d)", e.By, e.Kind, r.Version)
	}
	return nil
}

// rivalRepair returns the earlier repair that an action without a version would repeat or overrule, or nil.
func (r *run) rivalRepair(a action) *event {
	kinds := []string{workflowapi.Rerun, workflowapi.Close}
	if a.name == workflowapi.Extend && r.Wait != nil && !r.Wait.Due.IsZero() {
		kinds = []string{workflowapi.Extend}
	}
	if !slices.Contains(kinds, a.name) {
		return nil
	}
	for _, e := range slices.Backward(r.events) {
		if !slices.Contains(kinds, e.Kind) {
			continue
		}
		// A close that was meant for the failed run would end its rerun without an undo.
		endsRerun := a.name == workflowapi.Close && e.Kind == workflowapi.Rerun && !r.State.Finished()
		if endsRerun || e.By != a.account {
			return e
		}
		break
	}
	return nil
}

// mayBeRepeated reports whether a decision without a version could be meant for an earlier attempt or step.
func (r *run) mayBeRepeated(a action) bool {
	s, err := choose(r.blocked(), a.Step)
	if err != nil || a.name != workflowapi.RunRetry && a.name != workflowapi.RunSettle {
		return false
	}
	return r.OldDecisions && s.Status == stepUnknown || slices.ContainsFunc(r.events, func(e *event) bool {
		if a.Step != "" && e.Key != s.Key && e.Label() != a.Step {
			return false
		}
		if s.Status == stepUnknown {
			return e.settled() || e.Kind == workflowapi.RunRetry
		}
		return e.settled() && a.name == workflowapi.RunSettle
	})
}

// settled reports whether an operator supplied the outcome.
func (e *event) settled() bool { return e.By != "" && (e.Kind == kindStep || e.Kind == kindUndo) }

// choose returns the one candidate that has the given name or key, if any is given.
func choose(candidates []*step, name string) (*step, error) {
	var names []string
	for _, s := range candidates {
		names = append(names, fmt.Sprintf("%s (key %s)", s.Label(), s.Key))
	}
	candidates = slices.DeleteFunc(candidates, func(s *step) bool { return name != "" && s.Label() != name && s.Key != name })
	if len(candidates) != 1 {
		return nil, fmt.Errorf("select one step by its name or key; the action applies to: %s", cmp.Or(strings.Join(names, ", "), "none"))
	}
	return candidates[0], nil
}

// retryable omits the unknown steps of a canceled run, which would be neither repeated nor undone.
func (r *run) retryable() []*step {
	return slices.DeleteFunc(r.with(stepUnknown, stepFailed, stepRetrying), func(s *step) bool {
		return r.Ending != "" && s.Kind == kindStep && s.Status == stepUnknown
	})
}

func (r *run) retry(a action) (name string, err error) {
	steps := r.retryable()
	if a.Step != "" || len(r.with(stepUnknown)) > 0 { // each unknown outcome needs its own decision
		s, err := choose(steps, a.Step)
		if err != nil {
			return "", err
		}
		steps = []*step{s}
	}
	e := workflowapi.WorkflowEvent{Kind: workflowapi.RunRetry, By: a.account}
	for _, s := range steps {
		if s.Status == stepUnknown { // the operator states that it did not happen
			s.Doubt = false
		}
		s.Status, s.Failures, s.Outages = stepReady, 0, 0
		e.Name, e.Service, e.CID, e.Key = s.Label(), s.Service, s.CID, s.Key
		r.disarm()
	}
	r.Parked = nil
	r.rearm()
	r.note(e)
	return e.Name, nil
}

// rearm replaces the wake-up of the timer, which may be missing.
func (r *run) rearm() {
	if r.Timer != "" {
		r.arm(max(r.Due.Sub(r.now()), 0))
	}
}

// checkResult validates a supplied result, which cannot be corrected later.
func (m *Runner) checkResult(r *run, a action) error {
	s, err := choose(r.blocked(), a.Step)
	if err == nil && s.Kind == kindStep && a.Fail == "" {
		m.cfg.Services.OutputValidator(s.Service).Validate(a.Result, func(v service.Violation) {
			err = cmp.Or(err, fmt.Errorf("the result does not match the output schema of %s at /%s: %s", s.Service, strings.Join(v.Path, "/"), v.Message))
		})
	}
	return err
}

func (r *run) settle(a action) (name string, err error) {
	s, err := choose(r.blocked(), a.Step)
	switch {
	case err != nil:
		return "", err
	case a.Fail == "":
		s.Result, s.Error = a.Result, nil
	case s.Kind == kindUndo:
		return "", errors.New("an undo cannot be failed; retry it, or undo the step manually and settle it with a result")
	case s.Status == stepTooLarge:
		return "", errors.New("the step has happened; settle it with a smaller result, or cancel the run")
	default:
		s.Error = bounded(workflowapi.WorkflowError{Code: "workflow.step_failed", Message: a.Fail, Status: http.StatusUnprocessableEntity})
	}
	s.By = a.account
	r.disarm()
	r.complete(s)
	return s.Label(), nil
}
