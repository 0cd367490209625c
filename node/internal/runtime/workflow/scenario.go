package workflow

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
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
		Child               string // the names of the receiving child and its ancestors, joined by slashes
		Data                json.RawMessage
	}
	CancelAfter, Until string
	Declared           *service.SignalSchemas
}

// kindUntil marks the end of a scenario.
const kindUntil = "until"

// timeline returns the scenario's signals, cancellation and end, by time.
func (s Scenario) timeline() (all []workflowapi.WorkflowEvent, err error) {
	add := func(after string, e workflowapi.WorkflowEvent) {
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
		e := workflowapi.WorkflowEvent{Kind: kindSignal, Name: signal.Name, Input: signal.Data, Key: cmp.Or(signal.ID, digest(strconv.Itoa(i))), By: signal.By}
		e.Run = signal.Child
		err = cmp.Or(err, checkSignal(e))
		add(cmp.Or(signal.After, "0s"), e)
	}
	add(s.CancelAfter, workflowapi.WorkflowEvent{Kind: workflowapi.RunCancel})
	add(s.Until, workflowapi.WorkflowEvent{Kind: kindUntil})
	slices.SortStableFunc(all, func(a, b workflowapi.WorkflowEvent) int { return a.At.Compare(b.At) })
	return all, err
}

// Task is what a test kit does next. Exactly one of Replay, Call, Child and Report is set.
type Task struct {
	Now    time.Time      `json:"now"`
	Replay map[string]any `json:"replay,omitempty"` // its request goes to [Simulation.Replayed]
	Call   map[string]any `json:"call,omitempty"`   // its outcome goes to [Simulation.Called]
	Child  map[string]any `json:"child,omitempty"`  // its workflow goes to [Simulation.ChildFound]
	Report *Report        `json:"report,omitempty"`
}

// Report describes a simulated run that has finished or cannot continue.
type Report struct {
	ID        string                     `json:"id"`
	State     odb.WorkflowState          `json:"state"`
	Reason    string                     `json:"reason,omitempty"`
	Result    json.RawMessage            `json:"result"`
	Error     *workflowapi.WorkflowError `json:"error,omitempty"`
	Awaits    []string                   `json:"awaits"`
	Steps     []ReportedStep             `json:"steps"`
	ElapsedMS int64                      `json:"elapsedMs"`

	Workflow        string           `json:"workflow"`
	Name            string           `json:"name"` // of a child in its parent
	Ask             string           `json:"ask,omitempty"`
	Children        []*Report        `json:"children"`
	RejectedSignals []RejectedSignal `json:"rejectedSignals"`
}

// RejectedSignal is a signal of the scenario, with the error that its sender would get.
type RejectedSignal struct {
	Name    string `json:"name"`
	Code    string `json:"code"`
	Message string `json:"message"`
}

// ChildWorkflow is what a test has for a child: a workflow with its declared signals, or the outcome of a fake.
type ChildWorkflow struct {
	Declared *service.SignalSchemas
	Outcome  *CallOutcome
}

// ReportedStep is a step or an undo, with the outcome and time of its last attempt.
type ReportedStep struct {
	Name     string                     `json:"name"`
	Service  string                     `json:"service"`
	Undo     bool                       `json:"undo"`
	Input    json.RawMessage            `json:"input"`
	Result   json.RawMessage            `json:"result"`
	Error    *workflowapi.WorkflowError `json:"error,omitempty"`
	Attempts int                        `json:"attempts"`
	At       time.Time                  `json:"at"`
}

// CallOutcome is the result or error of a simulated call.
type CallOutcome struct {
	Result json.RawMessage
	Error  *workflowapi.WorkflowError
	Status int  // that the service set with ctx.respond, or 0
	Effect bool // the service may have changed another system
}
