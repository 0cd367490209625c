package sdk

import (
	"encoding/json"
	"time"
)

// Signal is a message to one run of a workflow.
type Signal struct {
	Workflow string `json:"workflow"`
	Run      string `json:"run"` // the run's ID
	Name     string `json:"name"`
	Data     any    `json:"data,omitempty"` // at most 256 KiB of JSON
	ID       string `json:"id,omitempty"`   // a run ignores a repeated one; by default, it is derived from the message

	// Version is that of [WorkflowRun]. If it is set, the signal is rejected once the run has changed.
	Version int64 `json:"version,omitempty"`
}

// SignalResult says what has happened to a signal.
type SignalResult struct {
	Duplicate bool `json:"duplicate"` // the run already had its ID
	Consumed  bool `json:"consumed"`  // it has ended a wait; otherwise it is stored for a later one
}

// SendSignal stores a signal until the run waits for it. The [*Error] has the code "workflow.not_found",
// which can be retried, if the run has not started and its workflow declares no signals, "workflow.finished"
// if it has ended, and "workflow.conflict" if its question no longer accepts a response.
func (c *Ctx) SendSignal(s Signal) (out SignalResult, err error) {
	err = c.Host("workflow.signal", s, &out)
	return out, err
}

// Signal is like [Ctx.SendSignal], but only reports whether the signal's ID was a duplicate.
func (c *Ctx) Signal(s Signal) (duplicate bool, err error) {
	out, err := c.SendSignal(s)
	return out.Duplicate, err
}

// WorkflowRun is the progress of a run.
type WorkflowRun struct {
	Workflow string          `json:"workflow"`
	ID       string          `json:"id"`
	State    string          `json:"state"` // as in signalbox workflows
	Finished bool            `json:"finished"`
	Step     string          `json:"step"`   // the current step or child, the awaited signals, or "sleep"
	Reason   string          `json:"reason"` // why it is parked, or "approval" while it waits for a person
	Awaits   []string        `json:"awaits"`
	Ask      string          `json:"ask"`    // the question of a wait for a person
	Result   json.RawMessage `json:"result"` // null unless it is done
	Error    *WorkflowError  `json:"error"`  // why it has failed or was canceled
	Version  int64           `json:"version"`
	Started  time.Time       `json:"started"`
	Updated  time.Time       `json:"updated"`
}

// WorkflowError is why a run has failed or was canceled.
type WorkflowError struct {
	Code    string          `json:"code"`
	Message string          `json:"message"`
	Status  int             `json:"status,omitempty"`
	Details json.RawMessage `json:"details,omitempty"`
}

// WorkflowRun returns the progress of a run, or nil if it has not started or retention has deleted it.
func (c *Ctx) WorkflowRun(workflow, id string) (run *WorkflowRun, err error) {
	err = c.Host("workflow.read", map[string]string{"workflow": workflow, "run": id}, &run)
	return run, err
}

// WorkflowInfo identifies a step of a workflow.
type WorkflowInfo struct {
	Name string `json:"name"` // of the workflow
	ID   string `json:"id"`   // of the run
	Step string `json:"step"`
}

// Workflow returns the step that made the call, or nil.
func (c *Ctx) Workflow() *WorkflowInfo { return brokerInfo[WorkflowInfo](c, "workflow") }
