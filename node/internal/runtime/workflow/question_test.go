package workflow

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

func ask(r *run) {
	var q request
	json.Unmarshal([]byte(`{"wait":{"names":["yes","no"],"timeout":"1h","ask":"Pay?"}}`), &q)
	r.accept(q)
	r.resolveWait(false)
}

func TestOnlyOneResponseCounts(t *testing.T) {
	respond := func(r *run, name string, current bool) error {
		e, err := r.screen(workflowapi.WorkflowEvent{Kind: kindSignal, Name: name, Key: odb.NewID()}, nil, current)
		if err == nil {
			_, err = r.signal(e)
		}
		return err
	}
	answer := func(r *run) { ask(r); respond(r, "yes", false) }
	expire := func(r *run) { ask(r); r.odbTime = r.odbTime.Add(time.Hour) }
	for name, c := range map[string]struct {
		before            func(*run)
		current, conflict bool
	}{
		"the first":                    {before: ask},
		"the second":                   {before: answer, current: true, conflict: true},
		"during the next question":     {before: func(r *run) { answer(r); ask(r) }, conflict: true},
		"after a restart":              {before: func(r *run) { answer(r); r.restart(nil); ask(r) }, conflict: true},
		"to the next question":         {before: func(r *run) { answer(r); ask(r) }, current: true},
		"at the deadline":              {before: expire, conflict: true},
		"after the timeout":            {before: func(r *run) { expire(r); r.resolveWait(true) }, conflict: true},
		"to a reminder":                {before: func(r *run) { expire(r); r.resolveWait(true); ask(r) }},
		"after two that came too soon": {before: func(r *run) { respond(r, "yes", false); respond(r, "no", false); ask(r); ask(r) }, conflict: true},
	} {
		r := newTestRun()
		c.before(r)
		err := respond(r, "no", c.current)
		if _, conflict := errors.AsType[conflictError](err); conflict != c.conflict {
			t.Errorf("%s: got %v, want a conflict: %t", name, err, c.conflict)
		}
		if r.Wait == nil {
			ask(r)
		}
		if r.summarize(); r.Reason != ReasonApproval {
			t.Errorf("%s: a later question has consumed a response", name)
		}
	}
}

func TestEarlySignalsAreBoundedAndExpire(t *testing.T) {
	m := &Runner{cfg: Config{Store: &faultyStore{DB: openTestDB(t)}, Services: service.NewRegistry(), Now: time.Now}}
	early := m.blankRun("f", "1")
	early.expectStart("")
	for i := range maxEarlySignals + 1 {
		_, err := m.receive(t.Context(), early, workflowapi.WorkflowEvent{Kind: kindSignal, Name: "s", Key: fmt.Sprint(i)}, 0)
		if rejected := odb.KindOf(err) == odb.NotFound; rejected != (i == maxEarlySignals) {
			t.Fatalf("signal %d: got %v", i, err)
		}
	}
	for _, want := range []int{maxEarlySignals, 0} {
		r := newTestRun()
		if m.adoptEarlySignals(t.Context(), r, early); r.Signals != want {
			t.Errorf("the run has adopted %d signals, want %d", r.Signals, want)
		}
		early.odbTime = early.odbTime.Add(earlyLifetime)
	}
	early.expireEarlySignals()
	if early.summarize(); early.State != odb.WorkflowCancelled || early.Reason != ReasonNotStarted || early.rerunnable() {
		t.Errorf("got %s (%s), want a canceled run that cannot be rerun", early.State, early.Reason)
	}
	for i := range maxEarlyRuns + 1 {
		if i > 0 {
			m.early.read = m.early.read.Add(time.Minute) // retains the first count
		}
		if allowed, err := m.admitEarlyRun(t.Context(), "f"); err != nil || allowed != (i < maxEarlyRuns) {
			t.Fatalf("run %d: got %t, %v", i, allowed, err)
		}
	}
}
