package workflow

import (
	"testing"
	"time"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

func newTestRun() *run {
	r := &run{odbTime: time.Now(), readAt: time.Now()}
	r.note(workflowapi.WorkflowEvent{Kind: kindStart})
	return r
}

func TestSignalAgainstTimeout(t *testing.T) {
	for name, c := range map[string]struct {
		after time.Duration
		state odb.WorkflowState
		wins  bool
	}{
		"before the deadline": {59 * time.Minute, odb.WorkflowWaiting, true},
		"at the deadline":     {time.Hour, odb.WorkflowWaiting, false},
		"while paused":        {2 * time.Hour, odb.WorkflowPaused, true},
	} {
		r := newTestRun()
		wait := func() { r.acceptWait(workflowapi.WorkflowEvent{Kind: kindWait, Name: "ok"}, []string{"ok"}, new("1h")) }
		wait()
		r.State, r.odbTime = c.state, r.odbTime.Add(c.after)
		r.signal(workflowapi.WorkflowEvent{Kind: kindSignal, Name: "ok", Key: "1"})
		wait()
		r.resolveWait(true)
		if waits, _ := r.requests(); (waits[0].Signal != "") != c.wins || (waits[1].Signal != "") == c.wins {
			t.Errorf("%s: the waits got %q and %q; the first should get the signal: %t", name, waits[0].Signal, waits[1].Signal, c.wins)
		}
	}
}

func TestRestoredRunAsksUntilAnOperatorEndsThat(t *testing.T) {
	r := newTestRun()
	r.acceptWait(workflowapi.WorkflowEvent{Kind: kindWait, Name: "ok"}, []string{"ok"}, new("1h"))
	r.State, r.odbTime = odb.WorkflowPaused, r.odbTime.Add(2*time.Hour)
	if r.resume("operator", true); *r.armed != time.Hour {
		t.Errorf("the wait times out in %s, want a full hour", *r.armed)
	}
	r.resolveWait(true)
	run := func(kind, want string) {
		t.Helper()
		if s := r.Steps[0]; s.Kind != kind || s.Status != want {
			t.Fatalf("got %+v, want a %s with the status %s", s, kind, want)
		}
		r.retry(action{})
		r.applyOutcome(r.Steps[0], outcome{})
	}
	for range 2 {
		r.accept(request{Steps: []stepRequest{{Name: "a", Service: "a", Undo: "b", Lost: "again"}}})
		run(kindStep, stepUnknown)
	}
	r.cancel(action{})
	run(kindUndo, stepUnknown)
	r.resume("operator", false)
	r.unwind()
	run(kindUndo, stepReady)
}

func TestRepeatedDecisionAfterARestart(t *testing.T) {
	r, settle := newTestRun(), action{WorkflowAction: workflowapi.WorkflowAction{Result: []byte("1")}, name: workflowapi.RunSettle, account: "operator"}
	for _, want := range []bool{false, true} {
		r.accept(request{Steps: []stepRequest{{Name: "a", Service: "a"}}})
		if r.interrupt(r.Steps, ""); r.mayBeRepeated(settle) != want {
			t.Errorf("got %t after %d restarts, want %t", !want, r.Restarts, want)
		}
		r.settle(settle)
		r.restart(nil)
	}
}

func TestLateResultEndsAnUnknownOutcome(t *testing.T) {
	r := newTestRun()
	r.accept(request{Steps: []stepRequest{{Name: "a", Service: "a"}}})
	r.Steps[0].Status, r.Steps[0].CID = stepRunning, "attempt"
	r.interrupt(r.Steps, "which failed")
	if r.runnable() || r.record(outcome{cid: "other"}) || !r.record(outcome{cid: "attempt"}) || !r.runnable() {
		t.Errorf("got the steps %+v, want only the attempt's own result to continue the run", r.Steps)
	}
}
