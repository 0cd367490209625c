package workflowsim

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
	"signalbox.internal/odb/backoff"
)

// Step is a step or an undo, with the outcome and time of its last attempt.
type Step struct {
	Name     string             `json:"name"`
	Service  string             `json:"service"`
	Undo     bool               `json:"undo"`
	Input    json.RawMessage    `json:"input"`
	Result   json.RawMessage    `json:"result"`
	Error    *api.WorkflowError `json:"error,omitempty"`
	Attempts int                `json:"attempts"`
	At       time.Time          `json:"at"`

	request     StepRequest
	outages     int // attempts that do not count
	messageID   string
	delay, due  time.Duration
	ended       bool   // with a result or a rejection
	parked      string // the reason
	unconfirmed bool   // an operation of the current attempt has an unknown outcome
	uncertain   bool   // a failed attempt may have had an effect
}

// Call asks the kit to call a service, and to pass the outcome to [Run.Called].
type Call struct {
	Service string          `json:"service"`
	Input   json.RawMessage `json:"input"`
	Message map[string]any  `json:"message"`
}

// Outcome is the result or error of a [Call].
type Outcome struct {
	Result json.RawMessage
	Error  *api.WorkflowError
	Effect bool // the service may have changed another system
}

func (r *Run) startSteps(requests []StepRequest) error {
	if len(requests) > maxParallel {
		return fmt.Errorf("w.parallel has %d steps; the limit is %d", len(requests), maxParallel)
	}
	for _, q := range requests {
		delay, err := parseDuration("the delay of the step "+q.Name, q.Delay, time.Second, maxWait)
		if err := cmp.Or(err, checkName("the name of a step", q.Name)); err != nil {
			return err
		}
		r.add(&Step{Name: q.Name, Service: q.Service, Input: json.RawMessage(q.Input), request: q, delay: delay})
	}
	return nil
}

func (r *Run) add(s *Step) {
	r.group, r.report.Steps = append(r.group, s), append(r.report.Steps, s)
	s.messageID, s.due = fmt.Sprintf("%s-step-%d", r.scenario.ID, len(r.report.Steps)), r.now
}

// nextUndo starts the undo of the latest completed step, or ends the run.
func (r *Run) nextUndo() {
	last := len(r.undoable) - 1
	if last < 0 {
		r.report.State = r.ending
		return
	}
	s := r.undoable[last]
	r.undoable = r.undoable[:last]
	input := fmt.Appendf(nil, `{"input":%s,"result":%s}`, s.Input, cmp.Or(string(s.Result), "null"))
	r.add(&Step{Name: s.Name, Service: s.request.Undo, Undo: true, Input: input, request: s.request, delay: s.delay})
}

// nextCall returns the group's earliest attempt, or nil if the state of the run has changed instead.
func (r *Run) nextCall() *Call {
	open := slices.DeleteFunc(slices.Clone(r.group), func(s *Step) bool { return s.ended || s.parked != "" })
	if len(open) == 0 {
		r.endGroup()
		return nil
	}
	s := slices.MinFunc(open, func(a, b *Step) int { return cmp.Compare(a.due, b.due) })
	if !r.advance(s.due) {
		return nil
	}
	s.Attempts++
	r.current, s.At, s.unconfirmed = s, r.time(), false
	return &Call{Service: s.Service, Input: s.Input, Message: map[string]any{
		"id": s.messageID, "source": r.scenario.Workflow, "attempt": s.Attempts, "time": s.At,
		"workflow": map[string]string{"name": r.scenario.Workflow, "id": r.scenario.ID, "step": s.Name},
	}}
}

func (r *Run) endGroup() {
	if i := slices.IndexFunc(r.group, func(s *Step) bool { return s.parked != "" }); i >= 0 {
		r.park(r.group[i].parked, r.group[i].Error)
		return
	}
	for _, s := range r.group {
		r.history = append(r.history, []any{"step", s.Name, s.Service, string(s.Input), s.Result, s.Error})
		r.size, r.events = r.size+len(s.Input)+len(s.Result), r.events+1
	}
	r.group = nil
}

// NoteEffect records an operation of the current call that may have changed another system.
func (r *Run) NoteEffect(op string, result json.RawMessage, failure error) {
	var response struct{ Status int }
	isHTTP := strings.HasPrefix(op, "http.") && json.Unmarshal(result, &response) == nil
	if r.current != nil && (failure != nil || isHTTP && response.Status >= http.StatusInternalServerError) {
		r.current.unconfirmed = true
	}
}

// Called applies the outcome of the current call.
func (r *Run) Called(o Outcome) error {
	s := r.current
	if s == nil {
		return errors.New("no step is running")
	}
	r.current, s.Result, s.Error = nil, o.Result, o.Error
	switch {
	case o.Error != nil:
		s.failed(o.Effect)
	case len(o.Result) > maxValue && !s.Undo:
		s.Result, s.parked, s.uncertain = nil, api.ParkedTooLarge, false
	default:
		s.ended = true
	}
	if s.Error == nil && !s.Undo && s.request.Undo != "" {
		r.undoable = append(r.undoable, s)
	}
	return nil
}

// failed ends, parks or reschedules a step after an error. A rejection says nothing about an
// earlier attempt, so it does not end an uncertain step.
func (s *Step) failed(effect bool) {
	e := &service.Error{Code: s.Error.Code, Status: s.Error.Status, Details: s.Error.Details}
	is := func(codes ...string) bool { return slices.Contains(codes, e.Code) }
	unrepeatable := is("once.lost", "once.taken", "once.no_answer")
	unconfirmed := s.unconfirmed || unrepeatable || service.OutcomeUnknown(e)
	rejected := isRejection(e) && !unconfirmed
	unknown := !rejected && (unconfirmed || effect)
	outage := e.Status == http.StatusTooManyRequests || is(service.CodeBusy, service.CodeDisabled, service.CodeOutDown)
	final := rejected || is(service.CodeInvalid, service.CodeTooLarge)
	if unknown {
		s.uncertain, outage, final = true, false, unrepeatable || s.request.Lost != "again"
	}
	switch failures := s.Attempts - s.outages; {
	case rejected && !s.Undo && !s.uncertain:
		s.ended = true
	case outage && s.outages < maxOutages:
		s.due += backoff.Policy{First: time.Second, Max: time.Minute}.Delay(s.outages)
		s.outages++
	case !final && failures < cmp.Or(s.request.Attempts, defaultAttempts):
		s.due += backoff.Policy{First: s.delay, Max: max(s.delay, maxRetryDelay)}.Delay(failures - 1)
	case s.uncertain:
		s.parked = api.ParkedUnknown
	case s.Undo:
		s.parked = api.ParkedUndoFailed
	default:
		s.parked = api.ParkedStepFailed
	}
}

// isRejection is false for temporary errors and for the node's own, which indicate a bug.
func isRejection(e *service.Error) bool {
	temporary := slices.Contains([]int{http.StatusRequestTimeout, http.StatusTooEarly, http.StatusTooManyRequests}, e.Status)
	internal := slices.Contains([]string{service.CodeNotFound, service.CodeInvalid, service.CodeTooLarge, service.CodeCanceled}, e.Code)
	return e.Status/100 == 4 && !temporary && !internal
}
