package sqldb

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

func mustDo(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func publish(ctx context.Context, db *DB, queue string, n, size int) error {
	p := odb.Publication{Topic: "t", Queues: []odb.QueueLimit{{Queue: queue}}, Body: bytes.Repeat([]byte{'\n'}, size)}
	_, err := db.Enqueue(ctx, slices.Repeat([]odb.Publication{p}, n))
	return err
}

// fillDurable gives content to each table of [odb.Durable] and [odb.Workflows], with empty and large values.
func fillDurable(t testing.TB, db *DB) {
	t.Helper()
	ctx := t.Context()
	mustDo(t, publish(ctx, db, "q", rowsAtOnce+2, 3))
	mustDo(t, publish(ctx, db, "q", 1, 0))
	mustDo(t, publish(ctx, db, "q", 1, largeBody))
	_, err := db.Enqueue(ctx, []odb.Publication{{ID: "id", Remember: time.Hour, Delay: time.Hour, Queues: []odb.QueueLimit{{Queue: "q"}}}})
	mustDo(t, err)
	mustDo(t, db.PutDeadLetter(ctx, odb.DeadLetter{ID: "d", Channel: "q", At: time.Now(), Summary: []byte("{\n"), Body: []byte{0xff}}, odb.QueueLimit{}))
	mustDo(t, db.PutDeadLetter(ctx, odb.DeadLetter{ID: "empty", Channel: "q", At: time.Now()}, odb.QueueLimit{}))
	fence, err := db.TakeLease(ctx, "source", "first", time.Minute)
	mustDo(t, err)
	mustDo(t, db.WriteCursor(ctx, "c", fence, []odb.CursorEntry{{Key: "k", Value: []byte("42")}}))
	mustDo(t, db.ReleaseLease(ctx, fence))
	runs := newRuns(0, rowsAtOnce+1, odb.WorkflowDone)
	runs[0].Run.Step, runs[0].Events = "", [][]byte{nil}
	changeRunsIn(t, db, runs)
}

func TestOneCursorEntryNeedsNoTransaction(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), openDSN(t, "sqlite:"+newFile(t))
	fence, err := db.TakeLease(ctx, "source", "first", time.Minute)
	mustDo(t, err)
	write := func(value string) error {
		return db.WriteCursor(ctx, "c", fence, []odb.CursorEntry{{Key: "k", Value: []byte(value)}})
	}
	db.ran = func(s statement) { t.Errorf("a transaction ran the statement %d", s) }
	mustDo(t, write("new"))
	mustDo(t, write("replaced"))
	db.ran, db.patience = nil, time.Millisecond
	_, err = db.freeze(ctx, mark{Copy: "copy", To: "nowhere"})
	mustDo(t, err)
	if _, isFrozen := errors.AsType[*odb.Frozen](write("frozen")); !isFrozen {
		t.Error("a frozen database did not reject the write")
	}
	if entries, err := db.ReadCursor(ctx, "c", "", 2); len(entries) != 1 || string(entries[0].Value) != "replaced" {
		t.Errorf("got %q, %v", entries, err)
	}
}

func TestDurableRestore(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	ctx := t.Context()
	from, to := openDSN(t, "sqlite:"+newFile(t)), openDSN(t, "sqlite:"+newFile(t))
	fillDurable(t, from)
	text, _ := dump(t, from)
	if _, err := MissingCode(bytes.NewReader(text)); err != nil {
		t.Error(err)
	}
	if _, err := to.Restore(ctx, bytes.NewReader(bytes.Replace(text, []byte("\n42\n"), []byte("\n43\n"), 1)), nil); odb.KindOf(err) != odb.Invalid {
		t.Errorf("a modified value was restored: %v", err)
	}
	_, err := to.Restore(ctx, bytes.NewReader(text), nil)
	mustDo(t, err)
	mustDo(t, publish(ctx, to, "q", 1, 1))
	if got, err := to.ReadQueue(ctx, odb.QueueQuery{Queue: "q"}); err != nil || len(got) != 21 || got[20].Seq != 21 {
		t.Errorf("%d messages, %v", len(got), err)
	}
	if got, err := to.Enqueue(ctx, []odb.Publication{{ID: "id", Remember: time.Hour}}); err != nil || !got[0].Duplicate {
		t.Errorf("a restored ID: %+v, %v", got, err)
	}
	entries := []odb.CursorEntry{{Key: "k", Value: []byte("1")}}
	if err := to.WriteCursor(ctx, "c", odb.Lease{Name: "source", Holder: "first", Term: 1}, entries); odb.KindOf(err) != odb.Conflict {
		t.Errorf("a fence from before the backup: %v", err)
	}
	fence, err := to.TakeLease(ctx, "source", "second", time.Minute)
	if mustDo(t, err); fence.Term != 2 {
		t.Errorf("the term is %d", fence.Term)
	}
	mustDo(t, to.WriteCursor(ctx, "c", fence, entries))
}

func TestPruneAndIdle(t *testing.T) {
	t.Parallel()
	var days atomic.Int64
	ctx := t.Context()
	db, err := Open(ctx, Config{DSN: "sqlite:" + newFile(t), Log: testConfig("").Log, Clock: func() time.Time { return time.Now().AddDate(0, 0, int(days.Load())) }})
	mustDo(t, err)
	defer db.Close() //nolint:errcheck // the test is over
	fence, err := db.TakeLease(ctx, "source", "h", time.Hour)
	mustDo(t, err)
	ids := map[string]string{}
	for _, name := range []string{"kept", "drained", "backlog"} {
		mustDo(t, addService(ctx, db, name)) // only the ID matters
		snap, err := db.Load(ctx)
		mustDo(t, err)
		def, _ := snap.Get("service", name)
		ids[name] = def.ID
		for _, prefix := range []string{"arrival/", "channel/", "oauth/"} {
			mustDo(t, db.WriteCursor(ctx, prefix+def.ID, fence, []odb.CursorEntry{{Key: "k", Value: []byte("1")}}))
		}
		mustDo(t, publish(ctx, db, def.ID, 1, 1))
	}
	mustDo(t, db.SettleQueued(ctx, []odb.Settlement{{Queue: ids["kept"], Seq: 1}, {Queue: ids["drained"], Seq: 1}}))
	mustDo(t, db.PutDeadLetter(ctx, odb.DeadLetter{ID: "d", Channel: ids["drained"]}, odb.QueueLimit{}))
	days.Store(100)
	_, err = db.Apply(ctx, odb.ChangeSet{Changes: []odb.Change{{Op: odb.Delete, Kind: "service", Name: "drained", Base: 1}, {Op: odb.Delete, Kind: "service", Name: "backlog", Base: 1}}})
	mustDo(t, err)
	prune := func(day int64, want int) {
		t.Helper()
		days.Store(day)
		if n, err := db.PruneDurable(ctx); err != nil || n != want {
			t.Errorf("day %d: pruned %d (%v), want %d", day, n, err, want)
		}
	}
	prune(129, 0)
	prune(131, 7)
	db.ran = func(s statement) {
		if s == readGate {
			t.Error("an idle database started a write transaction")
		}
	}
	prune(1000, 0)
	names, _ := db.CursorNames(ctx)
	states, _ := db.QueueStates(ctx)
	letters, _ := db.CountDeadLetters(ctx)
	if !slices.Equal(names, []string{"arrival/" + ids["kept"], "channel/" + ids["kept"], "oauth/" + ids["kept"]}) || len(states) != 2 || states[0].Messages+states[1].Messages != 1 || len(letters) != 1 {
		t.Errorf("left: %q, %+v, %v", names, states, letters)
	}
}

func TestCheckFindsWrongCounters(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	dsn := "sqlite:" + newFile(t)
	db := openDSN(t, dsn)
	fillDurable(t, db)
	for _, want := range []string{odb.FindingOK, odb.FindingFault} {
		report, err := Check(t.Context(), testConfig(dsn))
		if mustDo(t, err); !slices.ContainsFunc(report.Findings, func(f odb.Finding) bool { return f.Check == "queues" && f.Level == want }) {
			t.Errorf("want %s in %+v", want, report.Findings)
		}
		mustDo(t, execute(t.Context(), dsn, "DELETE FROM odb_message WHERE seq = 2"))
	}
}

func TestDrainedBacklogIsReclaimed(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	ctx, db := t.Context(), openDSN(t, "sqlite:"+newFile(t))
	mustDo(t, publish(ctx, db, "q", 30, 100<<10))
	if n, err := db.PurgeQueue(ctx, "q", 100); err != nil || n != 30 {
		t.Fatal(n, err)
	}
	keep, err := odb.ReadRetention(ctx, db)
	mustDo(t, err)
	if left, err := db.Free(ctx, keep, 0); err != nil || left.FileBytes > 1<<20 {
		t.Errorf("the file has %d bytes, %v", left.FileBytes, err)
	}
}

// TestBacklogDoesNotStarve counts the publications that overtake a lease or a configuration
// change on SQLite's single writer, while 64 publishers compete for it.
func TestBacklogDoesNotStarve(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), openDSN(t, "sqlite:"+newFile(t))
	proceed, waits := make(chan struct{}), func() int64 { return db.write.db.Stats().WaitCount }
	var started atomic.Int64
	db.ran = func(s statement) {
		if s == lockQueues {
			started.Add(1)
			<-proceed
		}
	}
	var work sync.WaitGroup
	defer work.Wait()
	defer close(proceed)
	for range 64 {
		work.Go(func() { _ = publish(context.WithoutCancel(ctx), db, "q", 1, 1) })
	}
	for n, write := range []func() error{
		func() error { _, err := db.TakeLease(ctx, "l", "h", time.Minute); return err },
		func() error { return addService(ctx, db, "s") },
	} {
		testkit.Eventually(t, "a publisher has the writer", func() bool { return started.Load() == int64(n+1) })
		before, done := waits(), make(chan error, 1)
		go func() { done <- write() }()
		testkit.Eventually(t, "the write waits", func() bool { return waits() > before })
		proceed <- struct{}{} // exactly one publication commits
		testkit.Eventually(t, "the write is next", func() bool { return len(done) == 1 })
		mustDo(t, <-done)
	}
}

// serverIsNotStarved blocks all publishers on a queue's lock, which must leave sessions for
// leases and configuration changes.
func serverIsNotStarved(t *testing.T, s *testServer) {
	ctx, db := t.Context(), openDSN(t, strings.Replace(s.fresh(t), "pool=4", "pool=8", 1))
	mustDo(t, publish(ctx, db, "q", 1, 1))
	var work sync.WaitGroup
	defer work.Wait()
	mustDo(t, db.changeDurable(ctx, "hold", "", func(tx *durableTx) error {
		if _, err := tx.lockQueues([]string{"q"}); err != nil {
			return err
		}
		for range 16 {
			work.Go(func() {
				if err := publish(ctx, db, "q", 1, 1); err != nil {
					t.Error(err)
				}
			})
		}
		testkit.Eventually(t, "publishers wait", func() bool { return db.write.db.Stats().InUse >= cap(db.writeSlots) })
		for i := range 3 {
			if _, err := db.TakeLease(ctx, fmt.Sprint("l", i), "h", time.Minute); err != nil {
				return err
			}
		}
		return addService(ctx, db, "s")
	}))
}
