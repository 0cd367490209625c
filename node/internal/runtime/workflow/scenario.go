package workflow

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// Scenario describes a run for a [Simulation]. Its durations count from Start.
type Scenario struct {
	Workflow, ID string
	Input        json.RawMessage
	Start        time.Time
	Signals      []struct {
		Name, After, ID, By string
		Data                json.RawMessage
	}
	CancelAfter, Until string
}

// kindUntil marks the end of a scenario.
const kindUntil = "until"

// timeline returns the scenario's signals, cancellation and end, by time.
func (s Scenario) timeline() (all []api.WorkflowEvent, err error) {
	add := func(after string, e api.WorkflowEvent) {
		if after == "" {
			return
		}
		d, invalid := timetable.ParseDuration(after)
		if invalid != nil {
			err = cmp.Or(err, fmt.Errorf("the time of %s is invalid: %w", cmp.Or(e.Name, e.Kind), invalid))
		}
		e.At = s.Start.Add(d)
		all = append(all, e)
	}
	for i, signal := range s.Signals {
		e := api.WorkflowEvent{Kind: kindSignal, Name: signal.Name, Input: signal.Data, Key: cmp.Or(signal.ID, digest(strconv.Itoa(i))), By: signal.By}
		err = cmp.Or(err, checkSignal(e))
		add(cmp.Or(signal.After, "0s"), e)
	}
	add(s.CancelAfter, api.WorkflowEvent{Kind: api.RunCancel})
	add(s.Until, api.WorkflowEvent{Kind: kindUntil})
	slices.SortStableFunc(all, func(a, b api.WorkflowEvent) int { return a.At.Compare(b.At) })
	return all, err
}

// Task is what a test kit does next. Exactly one of Replay, Call and Report is set.
type Task struct {
	Now    time.Time      `json:"now"`
	Replay map[string]any `json:"replay,omitempty"` // its request goes to [Simulation.Replayed]
	Call   map[string]any `json:"call,omitempty"`   // its outcome goes to [Simulation.Called]
	Report *Report        `json:"report,omitempty"`
}

// Report describes a simulated run that has finished or cannot continue.
type Report struct {
	ID        string             `json:"id"`
	State     odb.WorkflowState  `json:"state"`
	Reason    string             `json:"reason,omitempty"`
	Result    json.RawMessage    `json:"result"`
	Error     *api.WorkflowError `json:"error,omitempty"`
	Awaits    []string           `json:"awaits"`
	Steps     []ReportedStep     `json:"steps"`
	ElapsedMS int64              `json:"elapsedMs"`
}

// ReportedStep is a step or an undo, with the outcome and time of its last attempt.
type ReportedStep struct {
	Name     string             `json:"name"`
	Service  string             `json:"service"`
	Undo     bool               `json:"undo"`
	Input    json.RawMessage    `json:"input"`
	Result   json.RawMessage    `json:"result"`
	Error    *api.WorkflowError `json:"error,omitempty"`
	Attempts int                `json:"attempts"`
	At       time.Time          `json:"at"`
}

// CallOutcome is the result or error of a simulated call.
type CallOutcome struct {
	Result json.RawMessage
	Error  *api.WorkflowError
	Status int  // that the service set with ctx.respond, or 0
	Effect bool // the service may have changed another system
}
