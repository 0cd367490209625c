package sqldb

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// ledger fills a database with runs, of which some have not ended, and returns the lease
// of their leader.
func ledger(t *testing.T, db *DB) odb.Lease {
	t.Helper()
	l, err := db.TakeLease(t.Context(), "scheduler", "n1", time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	at := time.Now().UTC().Truncate(time.Microsecond)
	var runs []odb.Run
	for i, s := range []odb.RunState{odb.RunDone, odb.RunPlanned, odb.RunClaimed, odb.RunStarted, odb.RunSkipped} {
		runs = append(runs, odb.Run{
			ID: odb.NewID(), Job: "a", Name: "a", Planned: at.Add(time.Duration(i) * time.Second), Origin: odb.BySchedule,
			State: s, Term: l.Term, Payload: []byte(`{"a":1}`), Output: "x",
		})
	}
	err = db.WriteRuns(t.Context(), l, odb.RunSet{
		New: runs, Progress: &odb.Progress{Until: at, Revision: 3}, States: []odb.JobState{{Job: "a", Fired: 5}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// states returns the states of all runs, the oldest first.
func states(t *testing.T, db *DB) []odb.RunState {
	t.Helper()
	runs, err := db.ListRuns(t.Context(), odb.RunQuery{Oldest: true})
	if err != nil {
		t.Fatal(err)
	}
	var all []odb.RunState
	for _, r := range runs {
		all = append(all, r.State)
	}
	return all
}

// From a backup comes what became of runs until then; about the time since nobody knows.
func TestRunsAfterBackup(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	from, to := openDSN(t, "sqlite:"+newFile(t)), openDSN(t, "sqlite:"+newFile(t))
	old := ledger(t, from)
	before, err := from.Progress(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	if _, err := from.Dump(t.Context(), &text, nil); err != nil {
		t.Fatal(err)
	}
	if _, err := to.Restore(t.Context(), &text, nil); err != nil {
		t.Fatal(err)
	}
	want := []odb.RunState{odb.RunDone, odb.RunUnknown, odb.RunUnknown, odb.RunUnknown, odb.RunSkipped}
	if got := states(t, to); !slices.Equal(got, want) {
		t.Errorf("the runs are %v, want %v", got, want)
	}
	p, err := to.Progress(t.Context())
	if err != nil || !p.Until.Equal(before.Until) || p.Revision != 3 || time.Since(p.Restored).Abs() > time.Minute {
		t.Errorf("the progress is %+v, %v; was %+v", p, err, before)
	}
	if s, err := to.JobStates(t.Context()); err != nil || len(s) != 1 || s[0].Fired != 5 {
		t.Errorf("the states of jobs are %+v, %v", s, err)
	}
	if err := to.WriteRuns(t.Context(), old, odb.RunSet{}); odb.KindOf(err) != odb.Conflict {
		t.Errorf("the leader of the old ODB writes into the new one: %v", err)
	}
}

// A copy is the same ODB somewhere else: its schedule goes on.
func TestRunsAfterCopy(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	path := newFile(t)
	from, to := openDSN(t, "sqlite:"+newFile(t)), openDSN(t, "sqlite:"+path)
	ledger(t, from)
	before, err := from.Progress(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := states(t, from)
	mustCopy(t, from, to, "sqlite:"+path)
	if got := states(t, to); !slices.Equal(got, want) {
		t.Errorf("the runs are %v, want %v", got, want)
	}
	if p, err := to.Progress(t.Context()); err != nil || p != before {
		t.Errorf("the progress is %+v, %v; want %+v", p, err, before)
	}
}
