package sqldb

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// clockReadings makes every reading of a replica's own clock differ.
var clockReadings atomic.Int64

func openReplica(t testing.TB, path string) *Replica {
	t.Helper()
	// Its own clock must not count: it is another one for each.
	r, err := OpenReplica(t.Context(), path, func() time.Time { return time.Unix(clockReadings.Add(1_000_003)%(1<<32), 0) }, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Close() }) // it may have been closed
	return r
}

// someOperation makes one up that may or may not be good.
func someOperation(rnd *rand.Rand) func(ctx context.Context, db *DB) (any, error) {
	name, number := string(rune('a'+rnd.IntN(4))), rnd.IntN(1000)
	base := int64(rnd.IntN(4))
	actions := []func(ctx context.Context, db *DB) (any, error){
		func(ctx context.Context, db *DB) (any, error) {
			c := odb.Change{Op: odb.Create, Kind: "service", Name: name, Spec: fmt.Appendf(nil, `{"engine":"go","note":"%d"}`, number)}
			if base > 0 {
				c.Op, c.Base = odb.Update, base
			}
			return db.Apply(ctx, odb.ChangeSet{Changes: []odb.Change{c}})
		},
		func(ctx context.Context, db *DB) (any, error) {
			c := odb.Change{Op: odb.Rename, Kind: "service", Name: name, NewName: name + "2", Base: base + 1}
			return db.Apply(ctx, odb.ChangeSet{Changes: []odb.Change{c}})
		},
		func(ctx context.Context, db *DB) (any, error) {
			return db.AskRuns(ctx, []odb.Run{{Job: name, Name: name, Origin: odb.ByHand}, {Job: "b", Name: "b", Origin: odb.ByHand}})
		},
		func(ctx context.Context, db *DB) (any, error) {
			return nil, db.PauseJob(ctx, odb.JobState{Job: name, Paused: number%2 == 0, By: "alice"})
		},
		func(ctx context.Context, db *DB) (any, error) {
			return db.AppendAudit(ctx, []odb.AuditEntry{{Action: "test", Subject: name, Outcome: odb.AuditDone}})
		},
		func(ctx context.Context, db *DB) (any, error) {
			return db.ClaimAccount(ctx, name, "$hash")
		},
		func(ctx context.Context, db *DB) (any, error) {
			return db.FailSignIn(ctx, name, odb.LockoutRule{Failures: 3, Within: time.Hour, Lock: time.Minute})
		},
		func(ctx context.Context, db *DB) (any, error) { return db.TakeLease(ctx, name, "x", time.Minute) },
		func(ctx context.Context, db *DB) (any, error) { return nil, db.SetMark(ctx, name, fmt.Sprint(number)) },
		func(ctx context.Context, db *DB) (any, error) {
			return db.Free(ctx, odb.Retention{HistoryRevisions: odb.LeastRevisions, AuditDays: 1}, 0)
		},
	}
	return actions[rnd.IntN(len(actions))]
}

// TestReplay replays random operations in two replicas: in one each by itself, in the
// other many at once, some twice, and with restarts.
func TestReplay(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	rnd := testkit.Rand(t)
	folder := t.TempDir()
	one, many := openReplica(t, filepath.Join(folder, "one")), openReplica(t, filepath.Join(folder, "many"))
	var log []Operation
	for i := range uint64(200) {
		if i > 0 && rnd.IntN(10) == 0 { // repeated
			o := log[rnd.IntN(len(log))]
			o.Position = i + 1
			log = append(log, o)
			continue
		}
		do := someOperation(rnd)
		at := time.Date(2026, 1, 1, 0, 0, int(i)-rnd.IntN(5), 0, time.UTC) // clocks differ between leaders
		log = append(log, Operation{Position: i + 1, ID: odb.NewID(), At: at, Do: func(ctx context.Context, db *DB) []byte {
			result, err := do(ctx, db)
			return fmt.Appendf(nil, "%+v, %v", result, err)
		}})
	}
	var singly, together [][]byte
	for i := range log {
		singly = append(singly, replayed(t, one, log[i:i+1])...)
	}
	for done := 0; done < len(log); {
		next := min(len(log), done+1+rnd.IntN(20))
		again := max(0, done-rnd.IntN(3)) // a log is read again from before its end
		out := replayed(t, many, log[again:next])
		together = append(together, out[done-again:]...)
		done = next
		if rnd.IntN(5) == 0 {
			if err := many.Close(); err != nil {
				t.Fatal(err)
			}
			many = openReplica(t, filepath.Join(folder, "many"))
		}
	}
	for i := range log {
		if string(singly[i]) != string(together[i]) {
			t.Fatalf("operation %d: %s\nand %s", i+1, singly[i], together[i])
		}
	}
	sameContent(t, one, many)
}

func replayed(t testing.TB, r *Replica, operations []Operation) [][]byte {
	t.Helper()
	out, err := r.Replay(t.Context(), operations)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func sameContent(t testing.TB, a, b *Replica) {
	t.Helper()
	first, err := a.Checksums(t.Context())
	second, berr := b.Checksums(t.Context())
	if err = errors.Join(err, berr); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(first, second) {
		t.Errorf("the replicas differ:\n%v\n%v", first, second)
	}
}

// TestReplayStops has the machine fail in the middle of operations: then none happened.
func TestReplayStops(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r := openReplica(t, filepath.Join(t.TempDir(), "odb"))
	set := func(position uint64, value string) Operation {
		return Operation{Position: position, ID: odb.NewID(), At: time.Now(), Do: func(ctx context.Context, db *DB) []byte {
			return fmt.Append(nil, db.SetMark(ctx, "m", value))
		}}
	}
	full := set(2, "second")
	inner := full.Do
	full.Do = func(ctx context.Context, db *DB) []byte {
		if _, err := replayOf(ctx).sql.ExecContext(ctx, `PRAGMA max_page_count = 1`); err != nil {
			t.Error(err)
		}
		for i := range 100 { // until the file may not grow any more
			_ = db.SetMark(ctx, fmt.Sprint("m", i), fmt.Sprintf("%04000d", i))
		}
		return inner(ctx, db)
	}
	if _, err := r.Replay(t.Context(), []Operation{set(1, "first"), full}); odb.KindOf(err) != odb.Unavailable {
		t.Fatalf("a full disk was %v", err)
	}
	if m, err := r.Mark(t.Context(), "m"); odb.KindOf(err) != odb.NotFound {
		t.Errorf("half of it happened: %+v, %v", m, err)
	}
	if position, _, err := r.Position(t.Context()); position != 0 || err != nil {
		t.Errorf("the position is %d, %v", position, err)
	}
}

// TestReplicaSaved opens what a replica has saved: it goes on from the same position.
func TestReplicaSaved(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	folder := t.TempDir()
	r := openReplica(t, filepath.Join(folder, "odb"))
	replayed(t, r, []Operation{{Position: 7, ID: "x", At: time.Now(), Do: func(ctx context.Context, db *DB) []byte {
		return fmt.Append(nil, db.SetMark(ctx, "m", "v"))
	}}})
	if err := r.SaveTo(t.Context(), filepath.Join(folder, "saved")); err != nil {
		t.Fatal(err)
	}
	saved := openReplica(t, filepath.Join(folder, "saved"))
	sameContent(t, r, saved)
	if position, _, err := saved.Position(t.Context()); position != 7 || err != nil {
		t.Errorf("the position is %d, %v", position, err)
	}
}

// TestKeptLeases has leases whose time the log's leader keeps: a lock that is held outlives
// the removal of old ones, and none comes back with a term that it had.
func TestKeptLeases(t *testing.T) {
	t.Parallel()
	r := openReplica(t, filepath.Join(t.TempDir(), "odb"))
	begin := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	position := uint64(0)
	do := func(after time.Duration, want odb.ErrorKind, what func(ctx context.Context, db *DB) error) {
		t.Helper()
		position++
		var err error
		replayed(t, r, []Operation{{Position: position, ID: odb.NewID(), At: begin.Add(after), Do: func(ctx context.Context, db *DB) []byte {
			err = what(ctx, db)
			return nil
		}}})
		if (err != nil) != (want != 0) || err != nil && odb.KindOf(err) != want {
			t.Errorf("operation %d: %v, want kind %v", position, err, want)
		}
	}
	lease := func(name, holder string, term int64) KeptLease {
		return KeptLease{Lease: odb.Lease{Name: name, Holder: holder, Term: term}, Length: time.Minute}
	}
	keep := func(k KeptLease) func(context.Context, *DB) error {
		return func(ctx context.Context, db *DB) error { return db.KeepLease(ctx, k) }
	}
	held, idle := lease("lock/held", "h1", 1), lease("lock/idle", "h1", 1)
	do(0, 0, keep(held))
	do(0, 0, keep(idle))
	do(0, 0, keep(lease("lock/idle", "h2", 2)))
	do(0, odb.Conflict, keep(idle)) // of an older term
	do(0, 0, func(ctx context.Context, db *DB) error { return db.DropLease(ctx, lease("lock/idle", "h2", 2).Lease) })
	do(0, odb.Conflict, keep(lease("lock/idle", "h2", 2)))
	do(3*time.Hour, 0, func(ctx context.Context, db *DB) error {
		_, err := db.FreeBut(ctx, odb.Retention{}, 0, []KeptLease{held})
		return err
	})
	all, err := r.KeptLeases(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]KeptLease{}
	for _, k := range all {
		got[k.Lease.Name] = k
	}
	if len(got) != 2 || got["lock/held"] != held || got[odb.LockPrefix].Lease.Term != 2 {
		t.Errorf("left are %+v", all)
	}
}
