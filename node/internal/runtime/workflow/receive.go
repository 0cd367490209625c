package workflow

import (
	"context"
	"fmt"
	"slices"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// receipt is the result of a signal.
type receipt struct {
	Duplicate bool `json:"duplicate"`
	Consumed  bool `json:"consumed"` // by a wait; for a duplicate, that refers to the original
}

// invalidSignalError rejects a signal that its workflow does not declare, or whose data is invalid.
type invalidSignalError struct{ error }

// receive adds a signal from a service or an operator to a run. version is the run's version that the sender has
// seen, or 0.
func (m *Runner) receive(ctx context.Context, r *run, e workflowapi.WorkflowEvent, version int64) (receipt, error) {
	if err := r.checkSender(e); err != nil {
		return receipt{}, err
	}
	if r.Early {
		if err := m.makeRoomForEarly(r, e); err != nil {
			return receipt{}, err
		}
	}
	if !r.hasSignal(e) && r.acceptsSignals() {
		if version != 0 && version != r.Version {
			return receipt{}, conflictError("the run has changed since its version was read; look at it again")
		}
		declared, err := m.signalsOf(ctx, r)
		if err != nil {
			return receipt{}, err
		}
		if e, err = r.screen(e, declared, version != 0); err != nil {
			return receipt{}, err
		}
	}
	duplicate, err := m.addSignal(ctx, r, e)
	return receipt{Duplicate: duplicate, Consumed: err == nil && r.consumed(e)}, err
}

// screen rejects a new signal that is invalid or responds too late, and otherwise completes its data.
func (r *run) screen(e workflowapi.WorkflowEvent, declared *service.Signals, current bool) (_ workflowapi.WorkflowEvent, err error) {
	if e.Input, err = declared.Check(e.Name, e.Input); err != nil {
		return e, invalidSignalError{err}
	}
	return e, r.checkResponse(e.Name, current)
}

// signalsOf returns the signals that the run's version declares, or nil.
func (m *Runner) signalsOf(ctx context.Context, r *run) (*service.Signals, error) {
	if r.Early || r.Hash == m.deployed(r.Workflow) {
		return m.cfg.Services.Signals(r.Workflow), nil
	}
	registry, err := m.code.get(ctx, r.Hash)
	switch {
	case err == nil:
		return registry.Signals(r.Workflow), nil
	case odb.KindOf(err) == odb.Unavailable:
		return nil, fmt.Errorf("load the version of run %s: %w", r.ID, err)
	}
	return m.cfg.Services.Signals(r.Workflow), nil // the run can continue only after a migration
}

// consumed reports whether a stored signal has ended a wait.
func (r *run) consumed(signal workflowapi.WorkflowEvent) bool {
	return slices.Contains(r.OldSignals, digest(signal.Name, signal.Key)) || slices.ContainsFunc(r.events, func(e *event) bool {
		return e.Kind == kindWait && e.Signal == signal.Name && r.events[e.Ref].Key == signal.Key
	})
}
