package workflow

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// storeWaitingRuns stores n runs of saga with a null input. n is a multiple of 100.
func storeWaitingRuns(t *testing.T, store odb.Workflows, n int) {
	t.Helper()
	r := newTestRun()
	r.Format, r.Events = formatPlain, 1
	status := odb.WorkflowStatus{Workflow: "saga", State: odb.WorkflowWaiting, Step: "approved", Hash: saga{}.Hash()}
	for first := 0; first < n; first += 100 {
		changes := make([]odb.WorkflowChange, 100)
		for i := range changes {
			id := fmt.Sprint(first + i)
			changes[i].Run = odb.WorkflowRun{Key: digest("saga", id), ID: id, WorkflowStatus: status, Version: 1, Body: encode(&r.head)}
			changes[i].Events = [][]byte{encode(r.events[0])}
		}
		if _, err := store.ChangeWorkflowRuns(t.Context(), changes); err != nil {
			t.Fatal(err)
		}
	}
}

// checkDeployment checks a new input schema against n waiting runs.
func checkDeployment(t *testing.T, m *Runner, n int) {
	t.Helper()
	got := m.SampleRuns(t.Context(), []string{"saga"}).Warnings("saga", []byte(`{"type":"object"}`))
	if want := fmt.Sprintf("200 of the 200 open runs that were checked (of %d)", n); len(got) != 1 || !strings.Contains(got[0], want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if needed, err := m.Needed(t.Context()); err != nil || needed["saga"]["saga"] != int64(n) {
		t.Errorf("got %v and %v, want %d runs", needed, err, n)
	}
}

func TestDeploymentReadsOnlyASample(t *testing.T) {
	m, store := idleRunner(t)
	storeWaitingRuns(t, store, 300)
	checkDeployment(t, m, 300)
	if !m.SampleRuns(t.Context(), []string{"unrelated"}).Empty() {
		t.Error("a service that no run uses has a sample")
	}
}

func TestDeploymentCheckWithManyRuns(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const runs = 100_000
	m, store := idleRunner(t)
	storeWaitingRuns(t, store, runs)
	began := time.Now()
	checkDeployment(t, m, runs)
	testkit.Report(t, testkit.Took("check a deployment against 100,000 waiting runs", time.Since(began)).AtMost(1))
}

func TestCompletedStepStandsForLaterCalls(t *testing.T) {
	r := newTestRun()
	r.accept(request{Steps: []stepRequest{{Name: "a", Service: "post", Input: `{"no":1}`}}})
	r.succeed(r.Steps[0], nil)
	group := sampledGroup{runs: []sampledRun{r.sample()}, schemas: map[string]json.RawMessage{"post": []byte(`{"type":"object"}`)}}
	group.Workflow, group.Runs = "saga", 1
	for field, want := range map[string]bool{"no": false, "currency": true} {
		got := Sample{groups: []sampledGroup{group}}.Warnings("post", []byte(`{"type":"object","required":["`+field+`"]}`))
		if strings.Contains(fmt.Sprint(got), "1 of 1 open runs may still call post") != want {
			t.Errorf("requiring %s: got %q, want a warning: %t", field, got, want)
		}
	}
}
