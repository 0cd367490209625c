package workflow

import (
	"cmp"
	"fmt"
	"slices"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

func (r *run) needUndo(service string) {
	if service != "" && !slices.Contains(r.Undos, service) {
		r.Undos = append(r.Undos, service)
	}
}

// undoInput returns the input for the undo of a completed step.
func undoInput(e *event) []byte {
	return fmt.Appendf(nil, `{"input":%s,"result":%s}`, orNull(e.Input), orNull(cmp.Or(e.end, e).Result))
}

// end starts to undo the run, which then has the given state. e records the cause.
func (r *run) end(state odb.WorkflowState, e workflowapi.WorkflowEvent) {
	r.note(e)
	r.Ending, r.Error, r.Wait, r.Parked = state, e.Error, nil, nil
	r.disarm()
	r.requireSync()
	r.unwind()
}

// unwind schedules the next undo or finishes the run, once every child and every step that may have
// happened has an outcome. It needs no replay, so it also works if the function does not.
func (r *run) unwind() {
	for _, s := range r.with(stepTooLarge) {
		r.succeed(s, nil)
	}
	if r.Closed {
		r.finishClosing()
		return
	}
	for _, s := range r.with(stepReady, stepRetrying, stepFailed) {
		if s.Kind == kindStep && !s.Doubt {
			s.Error = &workflowapi.WorkflowError{Code: "workflow.skipped", Message: "the run was canceled before the step had an effect"}
			r.complete(s)
		}
	}
	if len(r.Steps) > 0 || r.OpenChildren > 0 {
		return
	}
	r.disarm()
	if left := r.undoable(); len(left) > 0 {
		i := left[len(left)-1]
		e := r.events[i]
		r.schedule(event{Ref: i, policy: e.policy, WorkflowEvent: workflowapi.WorkflowEvent{
			Kind: kindUndo, Name: e.Name, Service: e.Undo, Input: undoInput(e), Key: e.Key + "-undo",
		}})
		return
	}
	r.State = r.Ending
}

// undoable returns the positions of the steps and children whose undo has not run, in the order of their completion.
func (r *run) undoable() (positions []int) {
	undone := r.referenced()
	for i, ended := range r.events {
		if ended.Kind == kindChildEnd {
			i = ended.Of
		} else if ended.Kind != kindStep {
			continue
		}
		if r.events[i].Undo != "" && ended.Error == nil && !undone[i] {
			positions = append(positions, i)
		}
	}
	return positions
}
