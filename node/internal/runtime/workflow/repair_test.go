package workflow

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

func TestRerunHasAWholeHistoryAvailable(t *testing.T) {
	r := newTestRun()
	large := encode(string(bytes.Repeat([]byte("x"), maxHistory/5)))
	for attempt := range 5 {
		for range 4 {
			if err := r.accept(request{Steps: []stepRequest{{Name: "a", Service: "a"}}}); err != nil {
				t.Fatalf("attempt %d: %v", attempt, err)
			}
			r.succeed(r.Steps[0], large)
		}
		if answered, _ := r.requests(); len(answered) != 4 {
			t.Fatalf("attempt %d sees %d steps, want 4", attempt, len(answered))
		}
		r.cancel(action{})
		r.startAgain("", "operator")
	}
	if size := len(encode(r.events)); size > maxHistory+20_000 {
		t.Errorf("the earlier attempts take %d bytes, want about %d", size, maxHistory)
	}
}

func TestRerunIgnoresAnEarlierSignalAndTimer(t *testing.T) {
	r, signal := newTestRun(), workflowapi.WorkflowEvent{Kind: kindSignal, Name: "ok", Key: "1"}
	r.accept(request{Sleep: new("1h")})
	timer := r.Timer
	r.signal(signal)
	r.cancel(action{})
	r.startAgain("", "operator")
	r.acceptWait(workflowapi.WorkflowEvent{Kind: kindWait, Name: "ok"}, []string{"ok"}, new("1h"))
	duplicate, _ := r.signal(signal)
	r.resolveWait(r.expired(timer))
	if r.Wait == nil || !duplicate {
		t.Errorf("got the wait %v and duplicate=%t, want the wait to continue", r.Wait, duplicate)
	}
}

func TestSecondOperatorNeedsTheVersion(t *testing.T) {
	for name, c := range map[string]struct {
		first, second, account string
		conflict               bool
	}{
		"rerun after a rerun":      {workflowapi.Rerun, workflowapi.Rerun, "b", true},
		"rerun after one's own":    {workflowapi.Rerun, workflowapi.Rerun, "a", false},
		"rerun after a close":      {workflowapi.Close, workflowapi.Rerun, "b", true},
		"extend after an extend":   {workflowapi.Extend, workflowapi.Extend, "b", true},
		"close after an extension": {workflowapi.Extend, workflowapi.Close, "b", false},
	} {
		r, second := newTestRun(), action{name: c.second, account: c.account}
		r.Version, r.Wait = 7, &event{WorkflowEvent: workflowapi.WorkflowEvent{Due: time.Now()}}
		r.note(workflowapi.WorkflowEvent{Kind: c.first, By: "a"})
		if err := r.checkUnchanged(second, 0); (err != nil) != c.conflict || r.checkUnchanged(second, 7) != nil {
			t.Errorf("%s: got %v, want a conflict: %t", name, err, c.conflict)
		}
	}
}

func TestMigrationNeverEndsAWaitAtOnce(t *testing.T) {
	r := newTestRun()
	r.accept(request{Sleep: new("3d")})
	due := r.Due
	r.odbTime = r.odbTime.Add(2 * time.Hour)
	var changes optionChanges
	if err := r.adoptWait(request{Sleep: new("1h")}, &changes); err != nil || !r.Due.Equal(due) || len(changes.retained) != 1 {
		t.Errorf("got %v, the deadline %s and %+v; want %s to be retained and listed", err, r.Due, changes, due)
	}
}

func TestMigrationFollowsTheDateOfASleep(t *testing.T) {
	r := newTestRun()
	until := func(days int) request {
		return request{Until: new(r.odbTime.AddDate(0, 0, days).Format(time.RFC3339))}
	}
	r.accept(until(1))
	due := r.Due
	var changes optionChanges
	if err := r.adoptWait(until(1), &changes); err != nil || len(changes.adopted) > 0 {
		t.Errorf("the same date: got %v and %+v, want no change", err, changes)
	}
	if err := r.adoptWait(until(3), &changes); err != nil || r.Due.Sub(due) < 46*time.Hour {
		t.Errorf("got %v and the end %s, want two days after %s", err, r.Due, due)
	}
}

func TestRerunAwaitsTheOutcomesOfDescendants(t *testing.T) {
	r := newTestRun()
	r.ID = "a"
	r.accept(request{Steps: []stepRequest{{Name: "c", Service: "item", Child: true}}})
	for call, blocks := range map[string]bool{"part/" + r.events[1].Run + "-1-f": true, "item/a-2": false} {
		a := action{unknownOutcomes: func() (map[string]string, error) { return map[string]string{call: "key"}, nil }}
		if err := a.checkSettled(r); (err != nil) != blocks {
			t.Errorf("%s: got %v, want an error: %t", call, err, blocks)
		}
	}
}

func TestAcceptsAll(t *testing.T) {
	const before = `{"type":"object","properties":{"a":{"enum":[1,2]},"b":{"type":"string"}},"required":["a"],"additionalProperties":false}`
	for after, want := range map[string]bool{
		before: true,
		``:     true,
		`{"properties":{"a":{"enum":[1,2,3]},"c":{"type":"string"}},"description":"x"}`: true,
		`{"properties":{"c":{"default":1}},"required":["a","c"]}`:                       true,
		`{"required":["a","b"]}`:                               false,
		`{"properties":{"a":{"enum":[1]}}}`:                    false,
		`{"properties":{"b":{"type":"integer"}}}`:              false,
		`{"properties":{"a":{}},"additionalProperties":false}`: false,
	} {
		if got := acceptsAll([]byte(after), []byte(before)); got != want {
			t.Errorf("%s: got %t, want %t", after, got, want)
		}
	}
}

// idleRunner returns a runner that has the workflow saga and executes nothing.
func idleRunner(t *testing.T) (*Runner, *faultyStore) {
	quiet := slog.New(slog.DiscardHandler)
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite"), Log: quiet})
	if err != nil {
		t.Fatal(err)
	}
	store := &faultyStore{DB: db}
	queues := topics.New(topics.Config{Node: "a", Store: db, Leases: db, Log: quiet})
	t.Cleanup(func() { queues.Close(); db.Close() })
	code := func(context.Context, string) (*service.Registry, error) {
		p, _ := service.Prepare(saga{service.Compiled("saga")})
		r := service.NewRegistry()
		return r, r.Switch([]service.Binding{{Name: "saga", From: p}})
	}
	services, _ := code(t.Context(), "")
	return New(Config{
		Node: "a", Store: store, Marks: db, RescueID: func() string { return "" }, Queue: queues.Internal(QueueName, Partitions),
		Services: services, Code: code, Now: time.Now, Log: quiet,
	}), store
}

func TestEveryLossOfChangesProtectsReruns(t *testing.T) {
	t.Parallel()
	m, _ := idleRunner(t)
	restoredAt := func() time.Time {
		t.Helper()
		at, err := m.RestoredAt(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return at
	}
	if at := restoredAt(); !at.IsZero() {
		t.Fatalf("an intact ODB was restored at %s", at)
	}
	m.cfg.RescueID = func() string { return "rescue 1" }
	rescued := restoredAt()
	if rescued.IsZero() || !restoredAt().Equal(rescued) {
		t.Fatalf("the rescue is dated %s, then %s; want one time", rescued, restoredAt())
	}
	m.cfg.RescueID = func() string { return "rescue 2" }
	at := restoredAt()
	mark, err := smallstate.LostChanges.Read(t.Context(), m.cfg.Marks)
	if err != nil || mark.Value != "rescue 2" || !at.Equal(mark.At) {
		t.Errorf("the second rescue is dated %s, and stored as %+v, %v", at, mark, err)
	}
}

func storeRun(t *testing.T, m *Runner, workflow, id string) {
	t.Helper()
	r := newTestRun()
	r.Key, r.ID, r.Workflow = digest(workflow, id), id, workflow
	if err := m.save(t.Context(), r, false); err != nil {
		t.Fatal(err)
	}
}

func moveToSaga(ctx context.Context, m *Runner, id string) (workflowapi.WorkflowOutcome, error) {
	out, err := m.Act(ctx, workflowapi.RunMigrate, "a", workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{{Workflow: "old", ID: id}}, To: "saga"})
	if err != nil {
		return workflowapi.WorkflowOutcome{}, err
	}
	return out[0], nil
}

func TestInterruptedMoveLeavesOneRun(t *testing.T) {
	m, store := idleRunner(t)
	active := func(id string) (names []string) {
		for _, name := range []string{"old", "saga"} {
			if r, err := m.load(t.Context(), digest(name, id)); err == nil && !r.halted() {
				names = append(names, name)
			}
		}
		return names
	}
	for i := range 6 {
		id := fmt.Sprintf("write %d, committed %t", i/2+1, i%2 == 1)
		storeRun(t, m, "old", id)
		store.after = i%2 == 1
		store.countdown.Store(int64(i/2 + 1))
		if out, _ := moveToSaga(t.Context(), m, id); out.Code != api.CodeUnavailable || len(active(id)) > 1 {
			t.Errorf("%s: got %+v and the active runs %v, want a failure and at most one", id, out, active(id))
		}
		moveToSaga(t.Context(), m, id)
		r, err := m.update(t.Context(), "old", id, func(*run) error { return nil })
		if err != nil || r.Workflow != "saga" || fmt.Sprint(active(id)) != "[saga]" {
			t.Errorf("%s: got %v and the active runs %v, want only the successor", id, err, active(id))
		}
	}
}

func TestSuccessorIsFoundAfterRetention(t *testing.T) {
	m, _ := idleRunner(t)
	storeRun(t, m, "old", "a")
	moveToSaga(t.Context(), m, "a")
	testkit.Eventually(t, "retention deletes the moved run", func() bool {
		n, _ := m.cfg.Store.PruneWorkflowRuns(t.Context(), time.Microsecond)
		return n == 1
	})
	if r, err := m.update(t.Context(), "old", "a", func(*run) error { return nil }); err != nil || r.Workflow != "saga" {
		t.Errorf("got %v, want the successor", err)
	}
}

func TestMoveLeavesAnotherRunWithItsID(t *testing.T) {
	m, store := idleRunner(t)
	storeRun(t, m, "old", "a")
	store.countdown.Store(2)
	moveToSaga(t.Context(), m, "a")
	storeRun(t, m, "saga", "a")
	for range 2 {
		out, _ := moveToSaga(t.Context(), m, "a")
		if out.Code != api.CodeConflict || out.State != string(odb.WorkflowRunning) {
			t.Errorf("got %+v, want a conflict and a run that continues", out)
		}
	}
}
