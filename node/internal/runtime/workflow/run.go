package workflow

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// The kinds of events that the runner interprets. Operators' actions are recorded under their names.
const (
	kindStart   = "start"
	kindRestart = "restart"
	kindStep    = "step"
	kindUndo    = "undo"
	kindSleep   = "sleep"
	kindWait    = "wait"
	kindNow     = "now"
	kindUUID    = "uuid"
	kindSignal  = "signal"
	kindFail    = "fail"
	kindDone    = "done"

	kindChild    = "child"
	kindChildEnd = "child_end"
	kindEarly    = "early" // the first event of a record of early signals
)

// The statuses of a pending step.
const (
	stepReady    = "ready"
	stepRunning  = "running" // its intent is stored
	stepRetrying = "retrying"
	stepUnknown  = "unknown"
	stepFailed   = "failed"
	stepTooLarge = "too_large" // it happened, but its result cannot be stored
)

// event is an entry of a run's history. Its JSON is stored.
type event struct {
	workflowapi.WorkflowEvent
	Index int `json:"index,omitempty"` // position among the function's requests, from 1
	Ref   int `json:"ref,omitempty"`   // position among the events of the undone step or consumed signal
	policy

	Surplus []int             `json:"surplus,omitempty"` // positions of the further responses to a question, which no wait gets
	Of      int               `json:"of,omitempty"`      // position of the child that has ended
	Ended   odb.WorkflowState `json:"ended,omitempty"`   // that child's final state

	Declined bool `json:"declined,omitempty"` // that child's approval was declined

	entry []byte // cached result of replayEntry
	end   *event // of a child, once it has ended
}

// policy holds the options of a step, which its undo shares.
type policy struct {
	Undo        string        `json:"undo,omitempty"`
	Again       bool          `json:"again,omitempty"`
	MaxAttempts int           `json:"max_attempts,omitempty"`
	Delay       time.Duration `json:"delay,omitempty"` // for a sleep or wait, its duration
}

// step is a step or an undo that has no outcome yet.
type step struct {
	event
	Failures int           `json:"failures,omitempty"` // attempts that count towards MaxAttempts
	Outages  int           `json:"outages,omitempty"`  // attempts that do not
	RetryIn  time.Duration `json:"retry_in,omitempty"`
	Doubt    bool          `json:"doubt,omitempty"` // an attempt may have had an effect
}

// parking says why the function cannot continue.
type parking struct {
	Reason    string                     `json:"reason"`
	Problem   string                     `json:"problem"`
	Recorded  *workflowapi.WorkflowEvent `json:"recorded,omitempty"`
	Requested *workflowapi.WorkflowEvent `json:"requested,omitempty"`
}

// head is the part of a run that changes. Its JSON is the stored body.
type head struct {
	Format       int               `json:"format"`
	CID          string            `json:"cid,omitempty"`
	Origin       origin            `json:"origin,omitzero"`
	Agent        string            `json:"agent,omitempty"` // see [service.Agent.Caller]
	Rule         api.ContentRule   `json:"rule,omitzero"`
	Keys         []api.BusinessKey `json:"keys,omitempty"`
	InputDigest  string            `json:"input_digest,omitempty"`
	Restarts     int               `json:"restarts,omitempty"`      // including reruns
	OldDecisions bool              `json:"old_decisions,omitempty"` // a restart removed an operator's decision
	OldSignals   []string          `json:"old_signals,omitempty"`   // digests of the IDs that a restart removed
	Adopted      map[string]string `json:"adopted,omitempty"`       // default IDs by their former IDs; see [run.adopt]

	Events   int      `json:"events"`
	Requests int      `json:"requests,omitempty"` // the highest Index
	Signals  int      `json:"signals,omitempty"`
	Bytes    int      `json:"bytes,omitempty"` // of the values in the history
	Undos    []string `json:"undos,omitempty"` // services that an undo would call

	Steps []*step `json:"steps,omitempty"`
	Wait  *event  `json:"wait,omitempty"`  // the pending sleep or wait
	Group int     `json:"group,omitempty"` // the first Index of the latest request
	Timer string  `json:"timer,omitempty"` // identifies the wake-up that is not obsolete

	Ending  odb.WorkflowState          `json:"ending,omitempty"` // the state that follows the undo
	Error   *workflowapi.WorkflowError `json:"error,omitempty"`
	Parked  *parking                   `json:"parked,omitempty"`
	Confirm bool                       `json:"confirm,omitempty"` // each next step may have happened since a backup
	Damaged bool                       `json:"damaged,omitempty"`

	repairs
	patterns
}

// run is a stored run with the changes that are not saved yet. Its methods perform no I/O.
type run struct {
	odb.WorkflowRun
	head
	events []*event

	saved      int               // number of stored events
	savedState odb.WorkflowState // the stored state
	dirty      bool
	armed      *time.Duration // the delay of a Timer that is not stored yet
	callLimit  time.Duration  // the longest timeout of the running steps

	odbTime, readAt time.Time
}

// now returns the time by the ODB's clock.
func (r *run) now() time.Time {
	if r.readAt.IsZero() { // simulated
		return r.odbTime.UTC()
	}
	return r.odbTime.Add(time.Since(r.readAt)).UTC()
}

func (r *run) input() json.RawMessage { return r.events[0].Input }

// add appends an event to the history.
func (r *run) add(e event) {
	e.At, e.Status = r.now(), ""
	r.events, r.dirty = append(r.events, &e), true
	r.linkEnd(&e)
	r.Bytes += len(e.Input) + len(e.Result) + len(e.Ask)
	if e.Error != nil {
		r.Bytes += len(e.Error.Message) + len(e.Error.Details)
	}
	if e.Kind == kindSignal {
		r.Signals++
	}
}

// note appends an event that the function does not see as a request.
func (r *run) note(e workflowapi.WorkflowEvent) { r.add(event{WorkflowEvent: e}) }

// arm replaces the run's timer.
func (r *run) arm(d time.Duration) {
	r.Timer, r.armed, r.Due, r.dirty = odb.NewID(), &d, r.now().Add(d), true
}

func (r *run) disarm() { r.Timer, r.armed, r.dirty = "", nil, true }

// expired reports whether the timer is due. timer is that of the wake-up, if any.
func (r *run) expired(timer string) bool {
	return r.Timer != "" && (r.Timer == timer || !r.now().Before(r.Due))
}

func (r *run) park(reason, problem string) {
	r.Parked, r.dirty = &parking{Reason: reason, Problem: textlimit.Bytes(problem, maxText)}, true
}

// with returns the pending steps that have one of the statuses.
func (r *run) with(statuses ...string) (found []*step) {
	for _, s := range r.Steps {
		if slices.Contains(statuses, s.Status) {
			found = append(found, s)
		}
	}
	return found
}

// blocked returns the steps that need an operator, unknown outcomes first.
func (r *run) blocked() []*step {
	return append(r.with(stepUnknown), r.with(stepFailed, stepTooLarge)...)
}

// halted reports whether the runner must not advance the run.
func (r *run) halted() bool {
	return r.State.Finished() || r.State == odb.WorkflowPaused || r.Parked != nil
}

// runnable reports whether the run needs a wake-up other than its timer.
func (r *run) runnable() bool {
	if r.halted() || r.Wait != nil || r.Timer != "" {
		return false
	}
	if r.owesContact() {
		return true
	}
	if len(r.Steps) == 0 {
		return r.OpenChildren == 0
	}
	return len(r.blocked()) < len(r.Steps)
}

// summarize derives the state, step and reason by which the run is listed.
func (r *run) summarize() {
	r.Step, r.Reason = "", ""
	if r.State.Finished() {
		r.Reason = r.finalReason()
		return
	}
	state := odb.WorkflowRunning
	switch blocked := r.blocked(); {
	case r.Parked != nil:
		state, r.Reason = odb.WorkflowParked, r.Parked.Reason
	case len(blocked) > 0:
		state, r.Step, r.Reason = odb.WorkflowParked, blocked[0].Label(), blocked[0].reason()
	case len(r.Steps) > 0:
		r.Step = r.Steps[0].Label()
	case r.OpenChildren > 0 && r.Sync != "":
		r.Step = r.ChildStep
	case r.OpenChildren > 0:
		state, r.Step = odb.WorkflowWaiting, r.ChildStep
	case r.Early:
		state, r.Reason = odb.WorkflowWaiting, ReasonNotStarted
	case r.question() != "":
		state, r.Step, r.Reason = odb.WorkflowWaiting, r.Wait.Name, ReasonApproval
	case r.Wait != nil:
		state, r.Step = odb.WorkflowWaiting, cmp.Or(r.Wait.Name, kindSleep)
	}
	r.Step = textlimit.Prefix(r.Step, odb.MaxWorkflowName)
	if r.State != odb.WorkflowPaused {
		r.State = state
	}
}

// awaits returns the names of the signals that end the pending wait.
func (r *run) awaits() []string {
	if r.Wait == nil || r.Wait.Kind != kindWait {
		return nil
	}
	return strings.Split(r.Wait.Name, ",")
}

// referenced returns the positions of the undone steps, the consumed signals and all events before a rerun.
func (r *run) referenced() map[int]bool {
	refs := map[int]bool{}
	for i, e := range r.events {
		refs[e.Ref] = true
		for _, surplus := range e.Surplus {
			refs[surplus] = true
		}
		if i < r.Past {
			refs[i] = true
		}
	}
	return refs
}
