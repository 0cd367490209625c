package workflow

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb/backoff"
)

const (
	defaultAttempts = 5
	maxRetryDelay   = 5 * time.Minute
	maxOutageDelay  = time.Minute
	// maxOutages lets a step wait for about a day. An outage that affects only this step then becomes visible.
	maxOutages = 24 * 60
)

// outcomeClass says what an attempt at a step shows.
type outcomeClass int

const (
	succeeded    outcomeClass = iota
	rejected                  // a definite refusal, which the function handles
	notRun                    // this node stopped it before any effect
	outage                    // no effect, and the step is not the cause
	retryable                 // no effect
	permanent                 // no effect, and a retry would fail too
	unknown                   // it may have had an effect
	unrepeatable              // like unknown, but not even an idempotent step may be repeated
)

// outcome is the result of one attempt.
type outcome struct {
	cid        string
	class      outcomeClass
	result     json.RawMessage
	err        *workflowapi.WorkflowError
	keys       []trace.Key
	onceKeys   []string
	retryAfter time.Duration
}

// begin records the intent to attempt a step on a node.
func (r *run) begin(s *step, node string) {
	r.disarm()
	s.Status, s.CID, s.Node, s.Began = stepRunning, trace.NewCID(), node, r.now()
	s.Attempts++
}

// record applies an outcome, even if the attempt is already considered interrupted. It returns false
// if the step no longer awaits it.
func (r *run) record(o outcome) bool {
	for _, s := range r.Steps {
		if s.CID == o.cid && (o.class == succeeded || s.Status == stepRunning || s.Status == stepUnknown) {
			r.applyOutcome(s, o)
			return true
		}
	}
	return false
}

func (r *run) applyOutcome(s *step, o outcome) {
	r.disarm()
	r.addKeys(o.keys)
	r.addOnceKeys(o.onceKeys)
	s.Error = o.err
	switch {
	case o.class == succeeded:
		r.succeed(s, o.result)
	case o.class == notRun:
		s.Status = stepReady
	case o.class == unrepeatable, o.class == unknown && !s.Again:
		s.Status = stepUnknown
	case o.class == rejected && s.Kind == kindStep && !s.Doubt:
		r.complete(s)
	case o.class == outage && s.Outages < maxOutages:
		s.Status, s.RetryIn = stepRetrying, max(o.retryAfter, backoff.Policy{First: time.Second, Max: maxOutageDelay}.Delay(s.Outages))
		s.Outages++
	default:
		s.fail(o)
	}
}

// fail counts a failed attempt. A rejection says nothing about an earlier attempt, so a doubt remains.
func (s *step) fail(o outcome) {
	s.Doubt = s.Doubt || o.class == unknown
	s.RetryIn = max(o.retryAfter, backoff.Policy{First: s.Delay, Max: max(s.Delay, maxRetryDelay)}.Delay(s.Failures))
	s.Failures++
	switch {
	case s.Failures < s.MaxAttempts && o.class != rejected && o.class != permanent:
		s.Status = stepRetrying
	case s.Doubt:
		s.Status = stepUnknown
	default:
		s.Status = stepFailed
	}
}

func (r *run) succeed(s *step, result json.RawMessage) {
	err := checkValue("the result", result)
	if err == nil && s.Kind == kindStep {
		err = r.checkCapacity(0, len(result)-maxHistory) // a result beyond the limit is retained for the undo
	}
	switch {
	case err == nil:
		s.Result = result
	case s.Kind == kindStep: // nothing needs the result of an undo
		s.Status, s.Error = stepTooLarge, &workflowapi.WorkflowError{Code: workflowapi.ParkedTooLarge, Message: err.Error()}
		return
	}
	s.Error = nil
	r.complete(s)
}

// complete moves a step into the history.
func (r *run) complete(s *step) {
	r.Steps = slices.DeleteFunc(r.Steps, func(other *step) bool { return other == s })
	if s.Kind == kindUndo {
		s.Input = nil // the undone step has it
	}
	r.add(s.event)
}

// interrupt records that the outcomes of running steps will not arrive.
func (r *run) interrupt(steps []*step, why string) {
	for _, s := range steps {
		r.applyOutcome(s, outcome{class: unknown, err: &workflowapi.WorkflowError{Code: "workflow.interrupted", Message: fmt.Sprintf("it started on node %s, %s", s.Node, why)}})
	}
}

// schedule adds a pending step or undo.
func (r *run) schedule(e event) {
	e.Began, e.Status = r.now(), stepReady
	r.Steps, r.dirty = append(r.Steps, &step{event: e}), true
	r.needUndo(e.Undo)
	r.requireConfirmation()
}

const restoredAdvice = "the run was restored from an earlier state. If earlier steps have since been undone, cancel the run. " +
	"If this one was rejected or given up, settle it as failed. If it only starts or signals a run, retry it"

// requireConfirmation marks the pending steps as unknown if they may have happened since a backup.
func (r *run) requireConfirmation() {
	if !r.Confirm {
		return
	}
	for _, s := range r.with(stepReady, stepRetrying, stepFailed) {
		r.applyOutcome(s, outcome{class: unrepeatable, err: &workflowapi.WorkflowError{Code: "workflow.restored", Message: restoredAdvice}})
	}
}

// scheduleRetries arms the timer for the earliest retry or, if it has expired, makes that step ready.
func (r *run) scheduleRetries(expired bool) {
	waiting := r.with(stepRetrying)
	if len(waiting) == 0 {
		return
	}
	first := maxDuration
	for _, s := range waiting {
		first = min(first, s.RetryIn)
	}
	if expired {
		r.disarm()
		for _, s := range waiting {
			if s.RetryIn -= first; s.RetryIn <= 0 {
				s.Status = stepReady
			}
		}
	} else if r.Timer == "" && len(r.with(stepReady, stepRunning)) == 0 {
		r.arm(first)
	}
}

// reason returns why a blocked step parks its run.
func (s *step) reason() string {
	switch {
	case s.Status == stepUnknown:
		return workflowapi.ParkedUnknown
	case s.Status == stepTooLarge:
		return workflowapi.ParkedTooLarge
	case s.Kind == kindUndo:
		return workflowapi.ParkedUndoFailed
	}
	return workflowapi.ParkedStepFailed
}
