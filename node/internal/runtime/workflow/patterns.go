package workflow

import (
	"context"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// patterns is the part of a run's head that concerns waits for a person, early signals and child runs.
// A run that sets any of it has [formatPatterns].
type patterns struct {
	Questions []endedQuestion `json:"questions,omitempty"`
	// Early marks a record that only holds the signals of a run that has not started.
	Early bool `json:"early,omitempty"`

	Parent       *parentLink `json:"parent,omitempty"`
	OpenChildren int         `json:"open_children,omitempty"`
	ChildStep    string      `json:"child_step,omitempty"` // the name of the first open child
	// Sync is set while the open children must be started or stopped. Each such need has another value.
	Sync string `json:"sync,omitempty"`
	// Outcome is the final state, which the run enters once its parent knows it.
	Outcome odb.WorkflowState `json:"outcome,omitempty"`
}

// usesPatterns reports whether an earlier release could not continue a run that has made the request.
func (q request) usesPatterns() bool {
	return q.Until != nil || q.Wait != nil && q.Wait.Ask != "" || q.children() > 0
}

// admitRequest returns why the cluster cannot perform a request now, or nil. An error is temporary.
func (m *Runner) admitRequest(ctx context.Context, r *run, q request) (*parking, error) {
	if !q.usesPatterns() {
		return nil, nil
	}
	if r.Format < formatPatterns {
		if err := m.admitPatterns(ctx); odb.KindOf(err) == odb.Invalid {
			return &parking{Reason: workflowapi.ParkedStepFailed, Problem: err.Error()}, nil
		} else if err != nil {
			return nil, odb.Errorf(odb.Unavailable, "continue run", r.ID, "%w", err)
		}
	}
	return m.checkChildren(q), nil
}

// admitPatterns returns an error while a member cannot read [formatPatterns]. Success is cached.
func (m *Runner) admitPatterns(ctx context.Context) error {
	if m.cfg.AdmitPatterns == nil || m.patternsAdmitted.Load() {
		return nil
	}
	err := m.cfg.AdmitPatterns(ctx)
	if err == nil {
		m.patternsAdmitted.Store(true)
	}
	return err
}
