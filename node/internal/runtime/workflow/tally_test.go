package workflow

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// tallyRig stores runs of the workflow w in chosen states.
type tallyRig struct {
	*Runner
	t        *testing.T
	db       *sqldb.DB
	versions map[string]int64
	marks    map[string]TallyMark
}

func newTallyRig(t *testing.T) *tallyRig {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return &tallyRig{Runner: &Runner{cfg: Config{Store: &faultyStore{DB: db}, Services: service.NewRegistry()}}, t: t, db: db, versions: map[string]int64{}}
}

func (r *tallyRig) put(status odb.WorkflowStatus, h head, ids ...string) {
	r.t.Helper()
	status.Workflow = "w"
	var changes []odb.WorkflowChange
	for _, id := range ids {
		r.versions[id]++
		changes = append(changes, odb.WorkflowChange{Run: odb.WorkflowRun{Key: digest("w", id), ID: id, WorkflowStatus: status, Version: r.versions[id], Body: encode(h)}})
	}
	if _, err := r.db.ChangeWorkflowRuns(r.t.Context(), changes); err != nil {
		r.t.Fatal(err)
	}
}

func (r *tallyRig) set(state odb.WorkflowState, reason string, ids ...string) {
	r.t.Helper()
	r.put(odb.WorkflowStatus{State: state, Reason: reason}, head{}, ids...)
}

// mark starts the period, and waits until the ODB's clock has passed its start.
func (r *tallyRig) mark(id string) {
	r.t.Helper()
	var err error
	if r.marks, err = r.MarkTally(r.t.Context(), []string{"w"}); err != nil {
		r.t.Fatal(err)
	}
	testkit.Eventually(r.t, "the clock advances", func() bool {
		stored, err := r.db.ReadWorkflowRun(r.t.Context(), digest("w", id))
		return err == nil && stored.Now.After(r.marks["w"].At)
	})
}

func (r *tallyRig) want(want Tally) {
	r.t.Helper()
	got, err := r.TallySince(r.t.Context(), r.marks)
	if err != nil || fmt.Sprint(got["w"]) != fmt.Sprint(want) {
		r.t.Fatalf("got %+v, %v; want %+v", got["w"], err, want)
	}
}

func TestTallyCountsOnlyWhatThePeriodChanged(t *testing.T) {
	t.Parallel()
	r := newTallyRig(t)
	retrying := head{Steps: []*step{{Failures: 1}}}
	r.set(odb.WorkflowParked, "step_failed", "untouched", "repaired", "parked again")
	r.set(odb.WorkflowFailed, "", "closed")
	r.set(odb.WorkflowDone, "", "done")
	r.set(odb.WorkflowWaiting, "approval", "waits", "old")
	r.put(odb.WorkflowStatus{State: odb.WorkflowRunning, Hash: digest("a") + digest("b")}, head{}, "earlier version")
	r.mark("done")
	r.want(Tally{})

	r.set(odb.WorkflowDone, "", "repaired")
	r.set(odb.WorkflowParked, "step_failed", "parked again", "earlier version")
	r.set(odb.WorkflowFailed, "closed", "closed")
	r.want(Tally{})

	r.set(odb.WorkflowParked, "code_failed", "old") // the number of parked runs hides it
	r.set(odb.WorkflowFailed, "child", "new child")
	r.set(odb.WorkflowDone, "", "new")
	r.set(odb.WorkflowWaiting, "approval", "new approval")
	r.set(odb.WorkflowRunning, "", "running")
	r.put(odb.WorkflowStatus{State: odb.WorkflowRunning}, retrying, "retrying")
	r.want(Tally{Done: 1, Failed: 1, Parked: 1, Waiting: 1, Running: 2, Retrying: 1, Examples: map[string]string{"code_failed": "old", "failed": "new child"}})

	for age, want := range map[time.Duration]Tally{time.Second: {Done: 3, Failed: 2, Parked: 4}, time.Hour: {Done: 3, Failed: 2}} {
		got, err := r.TallyBefore(t.Context(), "w", time.Time{}, time.Now().Add(age), 15*time.Minute)
		if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("the baseline after %s: got %+v, %v; want %+v", age, got, err, want)
		}
	}
	r.db.Close()
	if _, err := r.TallySince(t.Context(), r.marks); err == nil {
		t.Error("an unreadable store has no error")
	}
}

func TestTallyBeyondOnePage(t *testing.T) {
	t.Parallel()
	r := newTallyRig(t)
	var ids []string
	for i := range 5 * tallyPage {
		ids = append(ids, strconv.Itoa(i))
	}
	r.set(odb.WorkflowWaiting, "", ids...)
	r.mark("0")
	r.set(odb.WorkflowParked, "code_failed", ids[:tallyPage+50]...)
	got, err := r.TallySince(t.Context(), r.marks)
	if err != nil || got["w"].Parked != tallyPage+50 || got["w"].Waiting != 0 {
		t.Errorf("got %+v, %v; want only %d parked runs", got, err, tallyPage+50)
	}
}
