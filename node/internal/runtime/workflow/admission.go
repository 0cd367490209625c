package workflow

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/admission"
)

// quickAdmission is how long an execution waits for admissions before it stores a result without the next
// intents. A step that need not wait then costs no additional write.
const quickAdmission = 10 * time.Millisecond

// applicant is a ready step that waits for the limits of its service's connections, or has passed them.
type applicant struct {
	ticket admission.Ticket // set before done is closed
	done   chan struct{}
	cancel context.CancelFunc
}

// withdraw ends the wait, and refunds the admission.
func (a *applicant) withdraw() {
	a.cancel()
	<-a.done
	a.ticket.Close(context.Background())
}

// admit returns the ready steps that may start. If others must wait, it sets x.delayed to the service of one.
func (x *execution) admit(r *run) []*step {
	ready := r.with(stepReady)
	x.withdrawExcept(ready)
	if x.cfg.Limits == nil {
		return ready
	}
	source := Transport + "/" + r.Workflow
	limited := map[*step]bool{}
	var added []*applicant
	for _, s := range ready {
		limited[s] = x.applicants[s.Key] != nil || x.cfg.Limits.Applies(source, s.Service)
		if limited[s] && x.applicants[s.Key] == nil && x.lines.join(s.Service) {
			added = append(added, x.apply(source, s))
		}
	}
	awaitQuickly(added)
	return slices.DeleteFunc(ready, func(s *step) bool {
		a := x.applicants[s.Key]
		waits := limited[s] && (a == nil || !closed(a.done) || x.accepting.Err() != nil)
		if waits {
			x.delayed = s.Service
		}
		return waits
	})
}

// apply starts the wait of a step that has a place in its service's line.
func (x *execution) apply(source string, s *step) *applicant {
	ctx, cancel := context.WithCancel(x.accepting)
	a := &applicant{done: make(chan struct{}), cancel: cancel}
	if x.applicants == nil {
		x.applicants, x.admitted = map[string]*applicant{}, make(chan struct{}, 1)
	}
	x.applicants[s.Key] = a
	name, rejectedBy, admitted := s.Service, s.rejectedBy(), x.admitted
	go func() {
		defer cancel()
		a.ticket = x.cfg.Limits.AdmitCall(ctx, source, name, rejectedBy)
		x.lines.leave(name)
		close(a.done)
		select {
		case admitted <- struct{}{}:
		default:
		}
	}()
	return a
}

func awaitQuickly(applicants []*applicant) {
	if len(applicants) == 0 {
		return
	}
	timeout := time.After(quickAdmission)
	for _, a := range applicants {
		select {
		case <-a.done:
		case <-timeout:
			return
		}
	}
}

// withdrawExcept withdraws the applicants of all other steps.
func (x *execution) withdrawExcept(steps []*step) {
	for key, a := range x.applicants {
		if !slices.ContainsFunc(steps, func(s *step) bool { return s.Key == key }) {
			a.withdraw()
			delete(x.applicants, key)
		}
	}
}

// takeTicket returns the ticket of an admitted step, or nil if no limit applies to it.
func (x *execution) takeTicket(s *step) admission.Ticket {
	a := x.applicants[s.Key]
	if a == nil {
		return nil
	}
	delete(x.applicants, s.Key)
	return a.ticket
}

// awaitAdmission blocks until a delayed step is admitted or a running one has finished. If it returns false,
// the execution must end, and done says whether the run no longer needs its wake-up.
func (x *execution) awaitAdmission() (continues, done bool) {
	if x.calls > 0 {
		select {
		case <-x.admitted:
		case o := <-x.finished:
			x.unsaved = append(x.unsaved, o)
			x.calls--
		}
		return true, false
	}
	if len(x.applicants) == 0 {
		return false, x.postpone()
	}
	x.vacate()
	var slots chan struct{} // nil until a step is admitted
	for {
		select {
		case <-x.admitted:
			slots = x.slotsOf(x.workflow)
		case slots <- struct{}{}:
			x.occupy(slots)
			return true, false
		case <-x.superseded: // the next wake-up sees a cancellation, or waits again
			return false, true
		case <-x.accepting.Done():
			return false, false
		case <-x.delivery.Revoked:
			return false, false
		case <-x.delivery.Lost:
			return false, false
		}
	}
}

// postpone replaces the wake-up of a run whose step found its line full by a delayed one, and reports success.
func (x *execution) postpone() bool {
	key := x.delivery.Key
	delay, needed := x.lines.postpone(x.delayed, key)
	if !needed {
		return true
	}
	err := x.cfg.Queue.Publish(x.accepting, x.cfg.Queue.Publication(key, encode(wakeUp{Workflow: x.workflow, Timer: postponedTimer}), delay))
	if err != nil {
		x.lines.forget(key)
	}
	return err == nil
}

// rejectedBy returns the connection whose limits failed the last attempt, or "".
func (s *step) rejectedBy() string {
	var details struct{ Connection string }
	if s.Error == nil || !isLimitCode(s.Error.Code) || json.Unmarshal(s.Error.Details, &details) != nil {
		return ""
	}
	return details.Connection
}

func isLimitCode(code string) bool { return code == codeThrottled || code == codeRateLimited }
