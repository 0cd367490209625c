// Package workflowsim simulates one run of a workflow in virtual time, for the test kits of all
// languages. It follows the runner's rules, but runs no code and stores nothing: it returns a
// [Task], and the kit reports the outcome.
package workflowsim

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

const (
	never      = time.Duration(math.MaxInt64)
	maxReplays = 20_000
)

// Scenario describes a run. Its durations count from Start.
type Scenario struct {
	Workflow, ID       string
	Input              json.RawMessage
	Start              time.Time
	Signals            []Signal
	CancelAfter, Until string
}

// Task is what the kit does next. Exactly one of its pointers is set.
type Task struct {
	Now    time.Time `json:"now"`
	Replay *Replay   `json:"replay,omitempty"`
	Call   *Call     `json:"call,omitempty"`
	Report *Report   `json:"report,omitempty"`
}

// Replay asks the kit to replay the function, and to pass its request to [Run.Replayed].
type Replay struct {
	ID      string          `json:"id"`
	Input   json.RawMessage `json:"input"`
	History [][]any         `json:"history"`
}

// Report describes a run that has finished or cannot continue.
type Report struct {
	ID        string             `json:"id"`
	State     odb.WorkflowState  `json:"state"`
	Reason    string             `json:"reason,omitempty"`
	Result    json.RawMessage    `json:"result"`
	Error     *api.WorkflowError `json:"error,omitempty"`
	Awaits    []string           `json:"awaits"`
	Steps     []*Step            `json:"steps"`
	ElapsedMS int64              `json:"elapsedMs"`
}

// Run is a simulated run. It is not safe for concurrent use.
type Run struct {
	scenario             Scenario // Input and Signals change as the run proceeds
	now, cancelAt, until time.Duration
	history              [][]any
	size, events         int // of the history, including consumed signals
	replays              int
	group                []*Step // the requested steps, until all have an outcome
	current              *Step   // the one that the kit is calling
	undoable             []*Step
	ending               odb.WorkflowState // the final state, while steps are undone
	report               Report            // the run has stopped when State is set
}

// New returns a run that has not replayed yet.
func New(s Scenario) (*Run, error) {
	r := &Run{scenario: s, history: [][]any{}, report: Report{ID: s.ID, Awaits: []string{}, Steps: []*Step{}}}
	var cancelErr, untilErr error
	r.cancelAt, cancelErr = parseDuration("the time of the cancellation", s.CancelAfter, never, never)
	r.until, untilErr = parseDuration("until", s.Until, never, never)
	return r, errors.Join(cancelErr, untilErr, r.scheduleSignals(), checkName("the run's ID", s.ID), checkSize("the input", s.Input))
}

// Next advances the time to the next task.
func (r *Run) Next() (Task, error) {
	for r.report.State == "" {
		switch {
		case len(r.group) > 0:
			if call := r.nextCall(); call != nil {
				return Task{Now: r.time(), Call: call}, nil
			}
		case r.ending != "":
			r.nextUndo()
		case r.size > maxHistory || r.events > maxEvents:
			r.park(api.ParkedTooLarge, nil)
		case r.replays == maxReplays:
			return Task{}, fmt.Errorf("the run has not ended after %d replays; limit its time with the option until", maxReplays)
		default:
			r.replays++
			return Task{Now: r.time(), Replay: &Replay{ID: r.scenario.ID, Input: r.scenario.Input, History: r.history}}, nil
		}
	}
	r.report.ElapsedMS = r.now.Milliseconds()
	return Task{Now: r.time(), Report: &r.report}, nil
}

func (r *Run) time() time.Time { return r.scenario.Start.Add(r.now).UTC() }

// advance moves the time forward. It returns false if the run is canceled or the scenario ends first.
func (r *Run) advance(to time.Duration) bool {
	switch {
	case r.cancelBefore(to):
	case to > r.until:
		r.now, r.report.State = r.until, odb.WorkflowWaiting
	case to == never:
		r.report.State = odb.WorkflowWaiting
	default:
		r.now = max(r.now, to)
		return true
	}
	return false
}

// cancelBefore cancels the run if the scenario does so before a time.
func (r *Run) cancelBefore(limit time.Duration) bool {
	if r.ending != "" || r.cancelAt >= limit || r.cancelAt > r.until {
		return false
	}
	r.now, r.ending = max(r.now, r.cancelAt), odb.WorkflowCancelled
	r.group = slices.DeleteFunc(r.group, func(s *Step) bool { return !s.ended && !s.uncertain })
	return true
}

// park stops the run, unless a later cancellation continues it.
func (r *Run) park(reason string, cause *api.WorkflowError) {
	if !r.cancelBefore(never) {
		r.report.State, r.report.Reason, r.report.Error = odb.WorkflowParked, reason, cmp.Or(cause, r.report.Error)
	}
}

// record appends an entry other than a step to the history.
func (r *Run) record(kind, name string, value any) {
	r.history = append(r.history, []any{kind, name, "", "", value, nil})
	r.events++
}
