package sqldb

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// newRuns creates the runs from first to first+n-1, each with an event.
func newRuns(first, n int, state odb.WorkflowState) []odb.WorkflowChange {
	changes := make([]odb.WorkflowChange, n)
	for i := range changes {
		id := fmt.Sprint("order-", first+i)
		changes[i] = odb.WorkflowChange{DueIn: new(time.Hour), Events: [][]byte{[]byte(id)}, Run: odb.WorkflowRun{
			Key: HashMessageID("", id), ID: id, Version: 1, Body: bytes.Repeat([]byte("b"), 300),
			WorkflowStatus: odb.WorkflowStatus{Workflow: "order", State: state, Step: "approval", Hash: strings.Repeat("a", 64)},
		}}
	}
	return changes
}

func changeRunsIn(t testing.TB, db *DB, changes []odb.WorkflowChange) {
	t.Helper()
	if applied, err := db.ChangeWorkflowRuns(t.Context(), changes); err != nil || slices.Contains(applied, false) {
		t.Fatalf("applied %v, %v; want all", applied, err)
	}
}

func TestSalvagePausesWorkflowRuns(t *testing.T) {
	t.Parallel()
	ctx, source, runs := t.Context(), openDSN(t, "sqlite:"+newFile(t)), newRuns(0, 30, odb.WorkflowWaiting)
	changeRunsIn(t, source, runs)
	image := imageOf(t, source)
	kinds := pagesByKind(t, source, image)
	path := damagedFile(t, image, nil, slices.Concat(kinds["odb_workflow_run leaf"][:1], kinds["odb_workflow_event leaf"][:5], kinds["odb_schema leaf"])...)
	report, err := Salvage(ctx, path, quietSalvage)
	mustDo(t, err)
	db := openDSN(t, "sqlite:"+path)
	paused, err := db.ListWorkflowRuns(ctx, odb.WorkflowQuery{States: []odb.WorkflowState{odb.WorkflowPaused}})
	if mustDo(t, err); len(paused) == len(runs) || !slices.Contains(report.Notes, PausedRunsNote(int64(len(paused)))) {
		t.Errorf("%d runs are paused, and the report is %+v", len(paused), report)
	}
	incomplete := 0
	for i, c := range runs { // lost runs can start again, and damaged ones can be changed
		h, err := db.ReadWorkflowRun(ctx, c.Run.Key)
		if err == nil && h.Run.Body == nil && h.Events[0] == nil {
			incomplete++
		}
		runs[i].Run.Version = h.Run.Version + 1
	}
	changeRunsIn(t, db, runs)
	all, err := db.ListWorkflowRuns(ctx, odb.WorkflowQuery{})
	if mustDo(t, err); incomplete == 0 || slices.ContainsFunc(all, func(r odb.WorkflowRun) bool { return r.Body == nil }) {
		t.Errorf("%d runs were incomplete, want some, and all with a body after a change", incomplete)
	}
}

func TestWorkflowQuerySpeed(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	ctx, db := t.Context(), openDSN(t, "sqlite:"+newFile(t))
	for i := range 25 {
		changeRunsIn(t, db, newRuns(i*4000, 4000, odb.WorkflowWaiting))
	}
	for name, q := range map[string]odb.WorkflowQuery{
		"all": {}, "parked": {States: []odb.WorkflowState{odb.WorkflowParked}}, "step": {Step: "other"}, "search": {Search: "ORDER-12345"}, "overdue": {OverdueBy: time.Minute},
	} {
		start := time.Now()
		_, err := db.ListWorkflowRuns(ctx, q)
		mustDo(t, err)
		listed := time.Since(start)
		_, err = db.CountWorkflowRuns(ctx, q)
		mustDo(t, err)
		counted := time.Since(start) - listed
		testkit.Within(t, "list 100,000 runs: "+name, listed, 300*time.Millisecond)
		testkit.Within(t, "count 100,000 runs: "+name, counted, 300*time.Millisecond)
	}
}
