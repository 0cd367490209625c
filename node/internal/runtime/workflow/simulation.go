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

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

const maxSimulatedReplays = 20_000

// Simulation drives the runner's state machine in virtual time, for the test kits. It runs no code and
// stores nothing: it returns a [Task], and the kit reports the outcome. It is not safe for concurrent use.
type Simulation struct {
	root     *simulatedRun
	open     []*simulatedRun          // by start; the latest is advanced first
	byPath   map[string]*simulatedRun // the latest run with each path
	run      *simulatedRun            // that of the current task
	now      time.Time
	timeline []workflowapi.WorkflowEvent // what has not happened yet
	early    []workflowapi.WorkflowEvent // signals for children that have not started
	replays  int
	call     *service.Call // records the operations of the current step
	outage   bool          // its last operation on a connection found that unavailable
}

// Simulate returns a run that has not been replayed yet.
func Simulate(s Scenario) (*Simulation, error) {
	r := newSimulatedRun(&run{odbTime: s.Start})
	r.Key, r.ID, r.Workflow = digest(s.Workflow, s.ID), s.ID, s.Workflow
	r.note(workflowapi.WorkflowEvent{Kind: kindStart, Input: s.Input})
	timeline, err := s.timeline()
	simulation := &Simulation{
		root:     r,
		open:     []*simulatedRun{r},
		byPath:   map[string]*simulatedRun{"": r},
		run:      r,
		now:      s.Start,
		timeline: timeline,
	}
	return simulation, cmp.Or(err, r.declare(s.Declared), checkName("the run's ID", s.ID), checkValue("the input", s.Input))
}

// Next advances the time to the next task.
func (s *Simulation) Next() (Task, error) {
	for {
		if err := s.deliverSignals(); err != nil {
			return Task{}, err
		}
		task, progressed, err := s.advanceRuns()
		if task != nil {
			task.Now = s.now.UTC()
			return *task, nil
		} else if err != nil {
			return Task{}, err
		}
		if len(s.open) == 0 || !progressed && !s.advanceTime() {
			return Task{Now: s.now.UTC(), Report: s.report()}, nil
		}
	}
}

// advanceRuns returns the task of the latest run that has one. progressed says that another run may have one now.
func (s *Simulation) advanceRuns() (task *Task, progressed bool, err error) {
	for i, r := range slices.Backward(s.open) {
		s.run, r.odbTime = r, s.now
		syncing := r.Sync != ""
		if task, err := s.advance(r); task != nil || err != nil {
			return task, true, err
		}
		if r.State.Finished() {
			s.open, r.ended = slices.Delete(s.open, i, i+1), s.now
			if r.parent != nil {
				r.parent.odbTime = s.now
				r.Parent.Received = r.parent.endChild(r.childOutcome(r.State))
			}
		}
		if syncing || r.State.Finished() {
			return nil, true, nil
		}
	}
	return nil, false, nil
}

// advance returns the next task of one run, or nil if it is idle.
func (s *Simulation) advance(r *simulatedRun) (*Task, error) {
	if child := r.launchChild(); child != nil {
		s.open, s.byPath[child.path], s.run = append(s.open, child), child, child
		message := r.message(&step{event: event{WorkflowEvent: workflowapi.WorkflowEvent{Name: child.name, Key: child.ID, Attempts: 1, Began: s.now}}})
		return &Task{Child: map[string]any{"service": child.Workflow, "input": child.input(), "message": message}}, nil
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
		return &Task{Call: map[string]any{"service": ready[0].Service, "input": ready[0].Input, "message": r.message(ready[0])}}, nil
	case !r.runnable():
		return nil, nil
	case r.Bytes > maxHistory:
		r.Parked = parkingFor(r.checkCapacity(0, 0))
		return nil, nil
	case s.replays == maxSimulatedReplays:
		return nil, fmt.Errorf("the run has not ended after %d replays; limit its time with the option until", s.replays)
	}
	s.replays++
	answered, _ := r.requests()
	return &Task{Replay: map[string]any{"workflow": r.Workflow, "id": r.ID, "input": r.input(), "history": r.history(answered)}}, nil
}

// deliverSignals delivers those that are due. A signal's Run is the path of its child.
func (s *Simulation) deliverSignals() error {
	due := s.early
	s.early = nil
	for ; len(s.timeline) > 0 && s.timeline[0].Kind == kindSignal && !s.timeline[0].At.After(s.now); s.timeline = s.timeline[1:] {
		due = append(due, s.timeline[0])
	}
	for _, e := range due {
		r := s.byPath[e.Run]
		if r == nil {
			s.early = append(s.early, e)
			continue
		}
		r.odbTime = s.now
		if err := r.deliver(e); err != nil {
			return err
		}
	}
	return nil
}

// advanceTime moves to the earliest timer or the scenario's next event. It returns false at the end.
func (s *Simulation) advanceTime() bool {
	var due time.Time
	for _, r := range s.open {
		if r.Timer != "" && (due.IsZero() || r.Due.Before(due)) {
			due = r.Due
		}
	}
	if !due.IsZero() && (len(s.timeline) == 0 || !due.After(s.timeline[0].At)) {
		s.now = due
		return true
	}
	if len(s.timeline) == 0 {
		return false
	}
	next := s.timeline[0]
	s.now, s.root.odbTime = next.At, next.At
	if next.Kind == workflowapi.RunCancel {
		s.timeline = s.timeline[1:]
		if s.root.Ending == "" {
			s.root.cancel(action{account: "test"})
		}
	}
	return next.Kind != kindUntil
}

// ChildFound applies what the kit knows about the workflow of the current child.
func (s *Simulation) ChildFound(c ChildWorkflow) error {
	if c.Outcome != nil {
		return s.run.fake(*c.Outcome)
	}
	return s.run.declare(c.Declared)
}

// Replayed applies the function's request. An error is a bug, for which a node would park the run.
func (s *Simulation) Replayed(text json.RawMessage) error {
	var q request
	if err := json.Unmarshal(text, &q); err != nil {
		return err
	}
	if answered, _ := s.run.requests(); q.Used < len(answered) {
		describe := func(e workflowapi.WorkflowEvent) string {
			return strings.TrimSpace(fmt.Sprintf("%s %s %s %.500s", e.Kind, e.Name, e.Service, string(e.Input)))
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
	s.run.applyOutcome(current, o)
	s.run.noteAttempt(current, input, o)
	return nil
}

func (s *Simulation) report() *Report {
	for _, e := range s.early {
		s.root.reject(e.Name, odb.Errorf(odb.NotFound, "find child", e.Run, "it has not started"))
	}
	return s.root.report(s.now)
}
