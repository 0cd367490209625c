package workflow

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

const maxSimulatedReplays = 20_000

// Simulation drives the runner's state machine in virtual time, for the test kits. It runs no code and
// stores nothing: it returns a [Task], and the kit reports the outcome. It is not safe for concurrent use.
type Simulation struct {
	run       *run
	start     time.Time
	timeline  []api.WorkflowEvent // what has not happened yet
	replays   int
	call      *service.Call // records the operations of the current step
	outage    bool          // its last operation on a connection found that unavailable
	steps     []ReportedStep
	positions map[*step]int // in steps
}

// Simulate returns a run that has not been replayed yet.
func Simulate(s Scenario) (*Simulation, error) {
	r := &run{odbTime: s.Start}
	r.Key, r.ID, r.Workflow = digest(s.Workflow, s.ID), s.ID, s.Workflow
	r.note(api.WorkflowEvent{Kind: kindStart, Input: s.Input})
	timeline, err := s.timeline()
	return &Simulation{run: r, start: s.Start, timeline: timeline, steps: []ReportedStep{}, positions: map[*step]int{}},
		cmp.Or(err, checkName("the run's ID", s.ID), checkValue("the input", s.Input))
}

// Next advances the time to the next task.
func (s *Simulation) Next() (Task, error) {
	for r := s.run; ; {
		if err := s.deliverSignals(); err != nil {
			return Task{}, err
		}
		if r.resolveWait(r.expired("")); r.Ending != "" {
			r.unwind()
		}
		r.scheduleRetries(r.expired(""))
		switch ready := r.with(stepReady); {
		case len(ready) > 0:
			r.begin(ready[0], "")
			s.call, s.outage = new(service.Call), false
			s.call.WatchEffects()
			return Task{Now: r.now(), Call: map[string]any{"service": ready[0].Service, "input": ready[0].Input, "message": r.message(ready[0])}}, nil
		case !r.runnable():
			if r.State.Finished() || !s.advanceTime() {
				return Task{Now: r.now(), Report: s.report()}, nil
			}
		case r.Bytes > maxHistory:
			r.Parked = parkingFor(r.checkCapacity(0, 0))
		case s.replays == maxSimulatedReplays:
			return Task{}, fmt.Errorf("the run has not ended after %d replays; limit its time with the option until", s.replays)
		default:
			s.replays++
			answered, _ := r.requests()
			return Task{Now: r.now(), Replay: map[string]any{"id": r.ID, "input": r.input(), "history": r.history(answered)}}, nil
		}
	}
}

func (s *Simulation) deliverSignals() error {
	for ; len(s.timeline) > 0 && s.timeline[0].Kind == kindSignal && !s.timeline[0].At.After(s.run.now()); s.timeline = s.timeline[1:] {
		if _, err := s.run.signal(s.timeline[0]); err != nil && !errors.Is(err, errFinished) {
			return err
		}
	}
	return nil
}

// advanceTime moves to the run's timer or the scenario's next event. It returns false at the end.
func (s *Simulation) advanceTime() bool {
	r := s.run
	if r.Timer != "" && (len(s.timeline) == 0 || !r.Due.After(s.timeline[0].At)) {
		r.odbTime = r.Due
		return true
	}
	if len(s.timeline) == 0 {
		return false
	}
	next := s.timeline[0]
	r.odbTime = next.At
	if next.Kind == api.RunCancel {
		s.timeline = s.timeline[1:]
		if r.Ending == "" {
			r.cancel(action{account: "test"})
		}
	}
	return next.Kind != kindUntil
}

// Replayed applies the function's request. An error is a bug, for which a node would park the run.
func (s *Simulation) Replayed(text json.RawMessage) error {
	var q request
	if err := json.Unmarshal(text, &q); err != nil {
		return err
	}
	if answered, _ := s.run.requests(); q.Used < len(answered) {
		describe := func(e api.WorkflowEvent) string {
			return strings.TrimSpace(fmt.Sprintf("%s %s %s %.500s", e.Kind, e.Name, e.Service, e.Input))
		}
		return fmt.Errorf("the function is not deterministic: the history has %s, but the replay requested %s", describe(answered[max(q.Used, 0)].WorkflowEvent), describe(q.describe()[0]))
	}
	err := s.run.accept(q)
	if _, tooLarge := errors.AsType[sizeError](err); tooLarge {
		s.run.Parked, err = parkingFor(err), nil
	}
	return err
}

// NoteOperation records a faked operation of the current call.
func (s *Simulation) NoteOperation(op string, args, result []byte, err error) {
	if s.call == nil {
		return
	}
	s.call.NoteOperation(op, args, result, err)
	if e := service.AsError(err); e != nil && op != "invoke" && (e.Code == service.CodeOutDown || e.Code == service.CodeTimeout) {
		s.outage = true
	} else if strings.HasPrefix(op, "http.") {
		s.outage = slices.Contains([]int{http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout}, s.call.PartnerStatus())
	}
}

// Called applies the outcome of the current call.
func (s *Simulation) Called(c CallOutcome) error {
	running := s.run.with(stepRunning)
	if len(running) == 0 {
		return errors.New("no step is running")
	}
	current, input, o := running[0], running[0].Input, outcome{result: c.Result}
	e := statusError(c.Status)
	if c.Error != nil {
		e = &service.Error{Code: c.Error.Code, Message: c.Error.Message, Status: c.Error.Status, Details: c.Error.Details}
	}
	if e != nil {
		o = failure{call: s.call, err: e, effect: c.Effect, outage: s.outage}.outcome()
	}
	if s.run.applyOutcome(current, o); current.Attempts == 1 {
		s.positions[current] = len(s.steps)
		s.steps = append(s.steps, ReportedStep{})
	}
	s.steps[s.positions[current]] = ReportedStep{current.Name, current.Service, current.Kind == kindUndo, input, current.Result, o.err, current.Attempts, s.run.now()}
	return nil
}

func (s *Simulation) report() *Report {
	r := s.run
	r.summarize()
	out := &Report{ID: r.ID, State: r.State, Reason: r.Reason, Error: r.Error, Awaits: append([]string{}, r.awaits()...), Steps: s.steps, ElapsedMS: r.now().Sub(s.start).Milliseconds()}
	switch blocked := r.blocked(); {
	case r.State == odb.WorkflowDone:
		out.Result = r.events[len(r.events)-1].Result
	case r.State == odb.WorkflowRunning: // for a retry
		out.State = odb.WorkflowWaiting
	case len(blocked) > 0:
		out.Error = blocked[0].Error
	case r.Parked != nil:
		out.Error = &api.WorkflowError{Code: r.Reason, Message: r.Parked.Problem}
	}
	return out
}
