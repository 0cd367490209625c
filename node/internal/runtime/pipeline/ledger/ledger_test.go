package ledger

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/redact"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// rig is a ledger on SQLite, and the only service that uses it.
type rig struct {
	*sqldb.DB
	t       *testing.T
	ledger  *Ledger
	invoker *service.Invoker
	now     time.Time
	down    bool
	writes  atomic.Int64
	secrets redact.Values
	handle  func(context.Context, *service.Call) error
}

func (r *rig) WriteCursor(ctx context.Context, name string, fence odb.Lease, entries []odb.CursorEntry) error {
	r.writes.Add(1)
	return r.DB.WriteCursor(ctx, name, fence, entries)
}

func (*rig) Spec() service.Spec { return service.Spec{Name: "stock.run", Timeout: time.Hour} }

func (r *rig) Handle(ctx context.Context, c *service.Call) ([]byte, error) {
	return []byte("null"), r.handle(ctx, c)
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func newRig(t *testing.T) *rig {
	t.Helper()
	testkit.NoRerun(t)
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	r := &rig{DB: db, t: t, now: time.Now()}
	r.must(err)
	t.Cleanup(func() { r.must(db.Close()) })
	r.restart()
	return r
}

// restart loses everything that is not in the ODB.
func (r *rig) restart() {
	log := slog.New(slog.DiscardHandler)
	messages := messagelog.New(messagelog.Config{Dir: r.t.TempDir(), Log: log, Now: time.Now, Secrets: &r.secrets})
	r.ledger = New(Config{
		Node: "a", Cursors: r, Leases: r.DB, Letters: deadletter.New(deadletter.Config{Letters: r.DB, Leases: r.DB}), Log: log,
		FailedFiles: func(context.Context) func(string, string) bool { return func(string, string) bool { return true } },
		Messages:    func() *messagelog.Log { return messages }, Snapshot: func() *odb.Snapshot { return &odb.Snapshot{} },
		ODBDown: func() bool { return r.down }, Alone: func() bool { return false }, Now: func() time.Time { return r.now },
	})
	host, err := service.NewHost()
	r.must(err)
	registry := service.NewRegistry()
	prepared, err := service.Prepare(service.Compiled("test", r))
	r.must(err)
	r.must(registry.Switch([]service.Binding{{Name: "stock.run", From: prepared}}))
	r.invoker = service.NewInvoker(service.Config{Registry: registry, Host: host, Log: log})
}

type result struct {
	store.Begun
	marked int
	err    error
}

// attempt begins a run, asks which of the IDs in probe are marked, and sends the commits.
func (r *rig) attempt(c *service.Call, control *resumable.Run, probe []store.Marks, commits ...store.Commit) (out result) {
	r.handle = func(ctx context.Context, c *service.Call) (err error) {
		s := r.ledger.Store(ctx, c)
		if out.Begun, err = s.Begin(store.Start{Name: "stock"}); err != nil {
			return err
		}
		for _, list := range probe {
			found, err := s.Marked(list)
			if err != nil {
				return err
			}
			out.marked += len(found)
		}
		for _, commit := range commits {
			if err := s.Commit(commit); err != nil {
				return err
			}
		}
		return nil
	}
	c.Service, c.CID = "stock.run", "cid"
	_, out.err = r.invoker.Invoke(resumable.With(r.t.Context(), c, control), c)
	return out
}

func (r *rig) entries() int {
	all, err := r.ReadCursor(r.t.Context(), progressCursor("stock").Name(), "", 1000)
	r.must(err)
	return len(all)
}

func ids(from, to uint64) []store.Marks {
	list := store.Marks{Scope: "records/a"}
	for i := from; i < to; i++ {
		list.IDs = append(list.IDs, base64.RawURLEncoding.EncodeToString(binary.LittleEndian.AppendUint64(nil, i)))
	}
	return []store.Marks{list}
}

func (r *rig) message(id string) *service.Call {
	return &service.Call{Message: &service.Message{ID: id, Source: "in", Time: r.now}}
}

func (r *rig) file(id string, size int) *service.Call {
	c := r.message(id)
	c.Message.Meta = map[string]any{"file": map[string]any{"name": "a.csv", "size": size}}
	return c
}

func resent(c *service.Call) *service.Call {
	c.RepeatID = "cid"
	return c
}

func TestProgressOfAFailedFileIsRetained(t *testing.T) {
	r := newRig(t)
	r.must(r.attempt(r.file("a.csv/1", 1), nil, nil, store.Commit{Marks: ids(0, 3)}).err)
	r.restart()
	r.now = r.now.Add(2 * keepUnfinished)
	r.must(r.ledger.pruneCursor(t.Context(), progressCursor("stock"), func(h *header) bool { return h.FileMessage == "a.csv/1" }))
	if got := r.attempt(resent(r.file("a.csv/1", 1)), nil, ids(0, 5)); got.marked != 3 {
		t.Errorf("got %+v; want 3 delivered records", got)
	}
}

func TestMarksArePackedAndPruned(t *testing.T) {
	r := newRig(t)
	commits := []store.Commit{{Marks: ids(300, 70_000)}}
	for i := range uint64(100) {
		commits = append(commits, store.Commit{Marks: ids(3*i, 3*i+3)})
	}
	first := r.attempt(r.message("1"), nil, nil, commits...)
	r.must(first.err)
	r.restart()
	prune := func(after time.Duration, unresolved bool, want int) {
		t.Helper()
		r.now = r.now.Add(after)
		r.must(r.ledger.pruneCursor(t.Context(), progressCursor("stock"), func(*header) bool { return unresolved }))
		if got := r.entries(); got != want {
			t.Fatalf("got %d entries; want %d", got, want)
		}
	}
	prune(keepUnfinished-time.Hour, false, 5)
	prune(keepUnfinished, true, 5)
	got := r.attempt(r.message("1"), nil, ids(0, 70_100), store.Commit{End: &store.End{}})
	if got.Run != first.Run || got.Time != first.Time || !got.Resumed || got.marked != 70_000 {
		t.Fatalf("got %+v after %+v", got, first)
	}
	prune(time.Minute, false, 5)
	prune(keepMessage, true, 0)
}

func TestWhichDeliveriesContinueARun(t *testing.T) {
	r := newRig(t)
	progress, done := store.Commit{Marks: ids(0, 2)}, store.Commit{Marks: ids(0, 2), End: &store.End{}}
	last := r.attempt(r.file("a/1", 1), nil, nil, progress)
	for _, step := range []struct {
		name      string
		call      *service.Call
		control   *resumable.Run
		commit    store.Commit
		continues bool
	}{
		{"corrected in place", resent(r.file("a/1", 2)), nil, progress, true},
		{"found after a crash in that resend", r.file("a/2", 2), &resumable.Run{Redelivered: true}, progress, true},
		{"corrected again", resent(r.file("a/2", 3)), nil, done, true},
		{"not acknowledged", r.file("a/3", 3), &resumable.Run{Redelivered: true}, done, true},
		{"copied in again", r.file("a/3", 3), nil, done, false},
		{"resent deliberately", resent(r.file("a/3", 3)), &resumable.Run{Repeat: true}, done, false},
		{"tomorrow's file", r.file("a/4", 4), nil, done, false},
		{"a request", &service.Call{}, nil, done, false},
		{"another with its correlation ID", &service.Call{}, nil, progress, false},
		{"its resend", resent(&service.Call{}), nil, done, true},
	} {
		r.restart()
		got := r.attempt(step.call, step.control, ids(0, 2), step.commit)
		if got.err != nil || (got.Run == last.Run) != step.continues || (got.marked == 2) != step.continues {
			t.Errorf("%s: got %+v after %+v", step.name, got, last)
		}
		last = got
	}
}

func TestOnlyGettingFurtherIsProgress(t *testing.T) {
	r, control := newRig(t), &resumable.Run{}
	for i, step := range []struct {
		marks []store.Marks
		want  bool
	}{{ids(0, 2), true}, {ids(0, 2), false}, {ids(0, 3), true}, {ids(2, 5), false}} {
		if r.must(r.attempt(r.message("1"), control, step.marks, store.Commit{Marks: step.marks}).err); control.TakeProgress() != step.want {
			t.Errorf("attempt %d: want the progress %t", i, step.want)
		}
	}
}

func TestWithoutTheODB(t *testing.T) {
	r := newRig(t)
	for _, r.down = range []bool{false, true} {
		r.must(r.attempt(r.message(strconv.FormatBool(r.down)), nil, nil, store.Commit{Marks: ids(0, 2), Counts: &store.Counts{Written: 1}, End: &store.End{}}).err)
	}
	if r.writes.Load() > 0 {
		t.Errorf("single deliveries caused %d writes", r.writes.Load())
	}
	commit := store.Commit{Marks: ids(0, 2), Rejected: []store.Rejection{{ID: "x", Record: value.Of()}}}
	for _, begins := range []bool{true, false} {
		if got := r.attempt(r.message("several"), nil, nil, commit); service.AsError(got.err).Fault().Code != service.CodeBusy || (got.Run != "") != begins {
			t.Fatalf("got %+v", got)
		}
	}
	r.down = false
	got := r.attempt(r.message("several"), nil, ids(0, 2))
	all, err := r.ledger.Activities(t.Context())
	if r.must(err); got.marked != 2 || all["stock"].Unresolved != 1 || all["stock"].Total.Written != 2 {
		t.Errorf("got %+v and %+v", got, all)
	}
	r.must(r.ledger.Forget(t.Context(), "stock", 1))
	r.wantForgotten()
}

func (r *rig) wantForgotten() {
	r.t.Helper()
	all, err := r.ledger.Activities(r.t.Context())
	r.must(err)
	if a := all["stock"]; len(a.Runs) > 0 || a.Total != (integrationapi.Counts{}) || a.Unresolved > 0 || a.Changed != nil || r.entries() > 0 {
		r.t.Errorf("got %+v and %d entries of progress; want nothing", a, r.entries())
	}
}

func TestAttemptsOutliveTheDeletion(t *testing.T) {
	r := newRig(t)
	other := r.ledger
	r.restart()
	r.must(other.Forget(t.Context(), "stock", 2))
	commit := store.Commit{Marks: ids(0, 1000), Counts: &store.Counts{Written: 2}, Rejected: []store.Rejection{{ID: "x", Record: value.Of(), Problem: store.Problem{Missing: []string{"qty"}}}}}
	r.must(r.attempt(r.file("old", 1), nil, nil, commit).err)
	r.ledger.store(t.Context(), testkit.Patience)
	r.wantForgotten()

	// The new integration runs before the node has published its revision.
	recreated, err := odb.NewSnapshot(3, []odb.Definition{{ID: "s", Kind: "service", Name: "stock.run", Version: 1, Spec: json.RawMessage(`{"engine":"go"}`)}})
	r.must(err)
	r.must(r.attempt(r.file("older", 2), nil, nil, commit).err)
	r.ledger.Apply(t.Context(), recreated)
	r.must(r.attempt(r.file("new", 3), nil, nil, commit).err)
	all, err := r.ledger.Activities(t.Context())
	r.must(err)
	if a := all["stock"]; len(a.Runs) != 1 || a.Total.Written != 2 || a.Unresolved != 1 {
		t.Errorf("got %+v; want only the new run and its record", a)
	}
}

func TestLimitOfRejections(t *testing.T) {
	r := newRig(t)
	r.must(r.ledger.write(t.Context(), progressCursor("stock"), []odb.CursorEntry{entryOf(headerID(digest("stock", "", "1")), header{ID: newRunID(), Rejected: MaxRejected - 1})}))
	for _, step := range [][2]string{{"a", ""}, {"a", ""}, {"b", "too_many_rejected"}} {
		got := r.attempt(r.message("1"), nil, nil, store.Commit{Rejected: []store.Rejection{{ID: step[0]}}})
		if service.AsError(got.err).Fault().Code != step[1] {
			t.Errorf("%v: got %v", step, got.err)
		}
	}
	if got := r.attempt(r.message("2"), nil, []store.Marks{{IDs: []string{"AAAA"}}}); service.AsError(got.err).Fault().Code != service.CodeArguments {
		t.Errorf("a short mark: got %v", got.err)
	}
}

func TestTotalIsTheSumOfAllRuns(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 1))
		var stored activity
		var pending updates
		var want integrationapi.Counts
		runs, open := map[string]integrationapi.Run{}, map[string]int64{}
		for step := range 1000 {
			id, now := fmt.Sprint(random.IntN(10+10*int(seed))), time.Unix(int64(step), 0)
			run, known := runs[id]
			if open[id] > 0 && random.IntN(3) == 0 {
				moved := integrationapi.Counts{Written: 1, Rejected: -1}
				pending.add(update{listedRun: listedRun{Run: integrationapi.Run{ID: id}, Resent: moved}})
				want, open[id] = sum(want, moved, 1), open[id]-1
			} else {
				if !known {
					run = integrationapi.Run{ID: id, State: integrationapi.RunFailed, Started: now}
				}
				added, counted := integrationapi.Counts{Read: 6, Written: 3, Skipped: 2, Rejected: 1}, run.Counts
				run.Counts, run.Updated = sum(counted, added, 1), now
				pending.add(update{listedRun: listedRun{Run: run}, counted: counted})
				runs[id], want, open[id] = run, sum(want, added, 1), open[id]+1
			}
			if random.IntN(1+20*int(seed)) == 0 || step == 999 {
				stored.applyAll(&pending)
				pending = updates{}
			}
		}
		if stored.Total != want {
			t.Errorf("seed %d: got %+v; want %+v", seed, stored.Total, want)
		}
	}
}

func TestOverlappingRepeatFindsTheMarks(t *testing.T) {
	r := newRig(t)
	const calls = 8
	var delivered atomic.Int32
	var started, all sync.WaitGroup
	started.Add(calls)
	r.handle = func(ctx context.Context, c *service.Call) error {
		started.Done()
		_, err := r.ledger.Store(ctx, c).Begin(store.Start{Name: "stock"})
		started.Wait()
		found, probeErr := r.ledger.Store(ctx, c).Marked(ids(0, 1)[0])
		if len(found) == 0 {
			delivered.Add(1)
		}
		endErr := r.ledger.Store(ctx, c).Commit(store.Commit{Marks: ids(0, 1), End: &store.End{Once: true}})
		return errors.Join(err, probeErr, endErr)
	}
	for range calls {
		c := r.message("1")
		c.Service = "stock.run"
		all.Go(func() {
			if _, err := r.invoker.Invoke(t.Context(), c); err != nil {
				t.Error(err)
			}
		})
	}
	if all.Wait(); delivered.Load() != 1 {
		t.Errorf("the message was delivered %d times", delivered.Load())
	}
}

func TestDeletionStopsAJobsRun(t *testing.T) {
	r := newRig(t)
	r.handle = func(ctx context.Context, c *service.Call) error {
		_, err := r.ledger.Store(ctx, c).Begin(store.Start{Name: "stock"})
		r.must(err)
		r.must(r.ledger.Store(ctx, c).Commit(store.Commit{Marks: ids(0, 1)}))
		r.ledger.Apply(ctx, &odb.Snapshot{})
		return r.ledger.Store(ctx, c).Commit(store.Commit{})
	}
	c, control := &service.Call{Service: "stock.run", Job: &service.Job{Run: "1"}}, &resumable.Run{}
	_, err := r.invoker.Invoke(resumable.With(t.Context(), c, control), c)
	if err == nil || service.AsError(err).Code != service.CodeCanceled || control.TakeProgress() {
		t.Errorf("got %v; want the run to stop, without another attempt", err)
	}
}
