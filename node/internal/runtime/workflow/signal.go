package workflow

import (
	"errors"
	"slices"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// maxOldSignals is how many IDs of consumed signals survive a restart.
const maxOldSignals = 200

var errFinished = errors.New("the run has finished or is being undone")

func checkSignal(e workflowapi.WorkflowEvent) error {
	return errors.Join(checkSignalName(e.Name), checkName("the ID of a signal", e.Key), checkValue("the signal's data", e.Input))
}

func (r *run) hasSignal(e workflowapi.WorkflowEvent) bool {
	same := func(old *event) bool { return old.Kind == kindSignal && old.Name == e.Name && old.Key == e.Key }
	return slices.ContainsFunc(r.events, same) || slices.Contains(r.OldSignals, digest(e.Name, e.Key))
}

// acceptsSignals reports whether the function may still wait.
func (r *run) acceptsSignals() bool { return !r.State.Finished() && r.Ending == "" && r.Outcome == "" }

// signal stores a signal, unless one with its name and ID is known.
func (r *run) signal(e workflowapi.WorkflowEvent) (duplicate bool, err error) {
	if r.hasSignal(e) {
		return true, nil
	}
	if !r.acceptsSignals() {
		return false, errFinished
	}
	if err := r.checkCapacity(1, len(e.Input)); err != nil {
		return false, err
	}
	// A paused run does not time out, so that signals that a restore has lost can be sent again.
	r.resolveWait(r.State != odb.WorkflowPaused && r.expired(""))
	r.note(e)
	r.resolveWait(false)
	return false, nil
}

// resolveWait ends the pending sleep or wait, if a stored signal matches or its timer has expired.
func (r *run) resolveWait(expired bool) {
	if r.Wait == nil {
		return
	}
	names, consumed := r.awaits(), r.referenced()
	for i, e := range r.events {
		switch {
		case e.Kind != kindSignal || consumed[i] || !slices.Contains(names, e.Name) || !r.mayConsume(e.WorkflowEvent):
		case r.Wait.Ref == 0:
			r.Wait.Ref, r.Wait.Signal, r.Wait.By = i, e.Name, e.By
		case r.question() != "":
			r.Wait.Surplus = append(r.Wait.Surplus, i)
		}
	}
	if r.Wait.Ref > 0 || expired {
		if r.question() != "" {
			r.endQuestion()
		}
		r.add(*r.Wait)
		r.Wait = nil
		r.disarm()
	}
}

// restart replaces the history with a new input and the signals that no wait has consumed.
func (r *run) restart(input []byte) {
	old, consumed := r.events, r.referenced()
	r.events, r.Undos = nil, nil
	r.saved, r.Requests, r.Signals, r.Bytes = 0, 0, 0, 0
	r.Past = 0
	r.Restarts++
	r.note(workflowapi.WorkflowEvent{Kind: kindRestart, Input: input})
	for i, e := range old {
		r.OldDecisions = r.OldDecisions || e.settled() || e.Kind == workflowapi.RunRetry
		if e.Kind == kindSignal && consumed[i] {
			r.OldSignals = append(r.OldSignals, digest(e.Name, e.Key))
		} else if e.Kind == kindSignal {
			r.add(*e)
			r.events[len(r.events)-1].At = e.At
		}
	}
	r.OldSignals = r.OldSignals[max(len(r.OldSignals)-maxOldSignals, 0):]
}
