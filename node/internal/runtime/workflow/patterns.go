package workflow

import "signalbox.internal/odb"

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

// usesPatterns reports whether a run that has made the request has [formatPatterns].
func (q request) usesPatterns() bool {
	return q.Until != nil || q.Wait != nil && q.Wait.Ask != "" || q.children() > 0
}
