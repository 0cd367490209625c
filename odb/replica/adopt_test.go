package replica

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// newDatabase opens an empty database of its own.
func newDatabase(t testing.TB) (db *sqldb.DB, dsn string) {
	t.Helper()
	dsn = "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: dsn, Log: testLog(t)})
	must(t, err)
	t.Cleanup(func() { _ = db.Close() }) // it may have been closed
	return db, dsn
}

// populate stores one item of each kind in an ODB and returns its package.
func populate(t testing.TB, s odb.Store) odb.Package {
	t.Helper()
	archive := []byte("code")
	sum := sha256.Sum256(archive)
	p := odb.Package{Hash: hex.EncodeToString(sum[:]), Name: "p", Engine: "typescript", Archive: archive}
	must(t, s.PutPackages(t.Context(), []odb.Package{p}))
	_, err := s.Apply(t.Context(), odb.ChangeSet{Changes: []odb.Change{{Op: odb.Create, Kind: "service", Name: "s", Spec: []byte(`{"engine":"go"}`)}}})
	must(t, err)
	must(t, s.CreateAccount(t.Context(), odb.Account{Name: "ada", Role: odb.Viewer}))
	_, err = s.AppendAudit(t.Context(), []odb.AuditEntry{{Action: "furnish", Outcome: odb.AuditDone}})
	must(t, err)
	_, err = s.TakeLease(t.Context(), "l", "h", time.Minute)
	must(t, err)
	return p
}

func copyConfig(from sqldb.Source, to *sqldb.DB, dsn string) sqldb.CopyConfig {
	target, _ := odb.ParseDSN(dsn) //nolint:errcheck // it is one
	return sqldb.CopyConfig{From: from, To: to, Target: target, DSN: dsn, By: "tester", Seal: func(s string) (string, error) { return s, nil }}
}

// adopt moves an ODB into a new group of one.
func adopt(t testing.TB, from sqldb.Source) *testNode {
	t.Helper()
	b := &testNode{address: testkit.Address(t), cfg: Config{ID: "one", Folder: filepath.Join(t.TempDir(), "one"), Dial: dial, Pace: testPace, leaderWait: testPatience, Log: testLog(t)}}
	b.cfg.Address = func(id string) string { return map[string]string{"one": b.address}[id] }
	a, err := Adopt(t.Context(), b.cfg, "one")
	must(t, err)
	c := copyConfig(from, a.ODB(), "sqlite:group")
	c.Settle, c.Drop = a.Settle, a.Drop
	_, err = sqldb.Copy(t.Context(), c)
	must(t, errors.Join(err, a.Close()))
	b.open(t)
	return b
}

// TestMoveIntoGroup starts a group from another ODB. A member that joins receives all of it.
func TestMoveIntoGroup(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	old, _ := newDatabase(t)
	p := populate(t, old)
	held := time.Now()
	one := adopt(t, old)
	want, err := old.Checksums(t.Context())
	must(t, err)
	if err := old.SetMark(t.Context(), "m", "late"); !isMoved(err) {
		t.Errorf("written to the old ODB: %v", err)
	}
	two := newTestNode(t, "two", func(c *Config) { c.Address = one.cfg.Address }) // the first snapshot has only a placeholder for it
	must(t, one.Begin(t.Context(), one.address))                                  // as at each start
	must(t, one.Add(t.Context(), "one", one.address))                             // where it is now
	must(t, one.Add(t.Context(), "two", two.address))
	for _, b := range []*testNode{one, two} {
		if got, err := b.Checksums(t.Context()); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s holds %v, %v; want %v", b.cfg.ID, got, err, want)
		}
		if got, err := b.Package(t.Context(), p.Hash); err != nil || string(got.Archive) != "code" {
			t.Errorf("%s has the package %+v, %v", b.cfg.ID, got, err)
		}
	}
	requireSameRows(t, []*testNode{one, two})
	if l, err := two.TakeLease(t.Context(), "l", "other", time.Second); odb.KindOf(err) != odb.Conflict || time.Now().Add(l.Left).Before(held.Add(time.Minute)) {
		t.Errorf("a lease that its holder still believes to have was taken: %+v, %v", l, err)
	}
	must(t, two.SetMark(t.Context(), "m", "new"))
	must(t, one.Close())
	one.open(t)
	if m, err := one.Mark(t.Context(), "m"); err != nil || m.Value != "new" {
		t.Errorf("after a restart it has %+v, %v", m, err)
	}
}

func isMoved(err error) bool {
	_, moved := errors.AsType[*odb.Moved](err)
	return moved
}

// TestMoveOutOfGroup moves a group's ODB into a database during writes. Acknowledged writes
// survive, and each member reports the new location.
func TestMoveOutOfGroup(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t, steady)
	populate(t, all[0])
	fresh, dsn := newDatabase(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var acknowledged int64
	var writer errgroup.Group
	writer.Go(func() error {
		for {
			copied := ctx.Err() != nil
			_, err := all[1].AppendAudit(t.Context(), []odb.AuditEntry{{Action: "write", Outcome: odb.AuditDone}})
			if err != nil {
				return err
			}
			acknowledged++
			if copied {
				return errors.New("it takes changes to the end")
			}
		}
	})
	_, err := sqldb.Copy(t.Context(), copyConfig(all[2].Store, fresh, dsn))
	must(t, err)
	stop()
	if err := writer.Wait(); !isMoved(err) {
		t.Errorf("the last write: %v", err)
	}
	if head, err := fresh.AuditHead(t.Context()); err != nil || head.Seq != acknowledged+1 {
		t.Errorf("%d writes were acknowledged, the log ends at %+v, %v", acknowledged, head, err)
	}
	for _, b := range all {
		if _, err := b.Revision(t.Context()); !isMoved(err) {
			t.Errorf("%s says %v", b.cfg.ID, err)
		}
	}
	if _, err := fresh.TakeLease(t.Context(), "l", "other", time.Second); odb.KindOf(err) != odb.Conflict {
		t.Errorf("a lease that its holder still believes to have was taken: %v", err)
	}
}

// TestMoveFails leaves the group as it was when the new database cannot be filled.
func TestMoveFails(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	t.Parallel()
	one := newTestNode(t, "one")
	must(t, one.Begin(t.Context(), one.address))
	fresh, dsn := newDatabase(t)
	c := copyConfig(one.Store, fresh, dsn)
	broken := errors.New("no space left on device")
	c.Settle = func(context.Context) error { return broken }
	if _, err := sqldb.Copy(t.Context(), c); !errors.Is(err, broken) {
		t.Errorf("copied: %v", err)
	}
	must(t, one.SetMark(t.Context(), "m", "on"))
	must(t, fresh.SetMark(t.Context(), "m", "empty, and free"))
}

// TestAbandonedMove checks that the old ODB stays in use if the group cannot start, and that a
// group resumes if the caller that froze it is gone.
func TestAbandonedMove(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	old, _ := newDatabase(t)
	populate(t, old)
	dir := filepath.Join(t.TempDir(), "old[2")
	must(t, os.MkdirAll(filepath.Join(dir, "killed"+stagingSuffix), 0o700))
	cfg := Config{ID: "one", Folder: filepath.Join(dir, "one"), Log: testLog(t)}
	a, err := Adopt(t.Context(), cfg, "one")
	must(t, err)
	c := copyConfig(old, a.ODB(), "sqlite:group")
	broken := errors.New("no space left on device")
	c.Settle, c.Drop = func(ctx context.Context) error { return errors.Join(a.Settle(ctx), broken) }, a.Drop
	if _, err := sqldb.Copy(t.Context(), c); !errors.Is(err, broken) {
		t.Errorf("copied: %v", err)
	}
	must(t, errors.Join(a.Close(), old.SetMark(t.Context(), "m", "on")))
	if left, err := os.ReadDir(dir); len(left) > 0 || err != nil {
		t.Errorf("it leaves %v, %v", left, err)
	}

	var ahead atomic.Int64
	one := newTestNode(t, "one")
	must(t, one.Close())
	one.cfg.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	one.open(t)
	must(t, one.Begin(t.Context(), one.address))
	_, err = one.Move(t.Context(), sqldb.MoveFreeze, sqldb.Move{Copy: "c", To: "nowhere"})
	must(t, err)
	one.Store.cfg.leaderWait = testPace
	if _, frozen := errors.AsType[*odb.Frozen](one.SetMark(t.Context(), "m", "early")); !frozen {
		t.Error("it takes changes while it is copied")
	}
	one.Store.cfg.leaderWait = testPatience
	ahead.Store(int64(time.Minute))
	must(t, one.SetMark(t.Context(), "m", "on"))
	file := "sqlite:" + filepath.Join(one.cfg.Folder, "state.sqlite")
	if db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: file}); odb.KindOf(err) != odb.Conflict {
		t.Errorf("the replica's file was opened as a database: %v, %v", db, err)
	}
}

// TestOpenAlone opens the replica of a stopped node, which succeeds only for the sole member.
func TestOpenAlone(t *testing.T) {
	t.Parallel()
	one, two := newTestNode(t, "one"), newTestNode(t, "two")
	must(t, one.Begin(t.Context(), one.address))
	populate(t, one)
	if r := one.Check(t.Context()); r.Worst() == odb.FindingFault || r.Revision != 1 || r.Kind != "replicated" {
		t.Errorf("the check found %+v", r)
	}
	must(t, one.Close())
	alone, err := OpenAlone(t.Context(), one.cfg)
	must(t, err)
	must(t, alone.SetMark(t.Context(), "m", "stopped"))
	must(t, alone.Close())
	one.open(t)
	if m, err := one.Mark(t.Context(), "m"); err != nil || m.Value != "stopped" {
		t.Errorf("it has %+v, %v", m, err)
	}
	must(t, one.Add(t.Context(), "two", two.address))
	must(t, errors.Join(one.Close(), two.Close()))
	for _, b := range []*testNode{one, two} {
		if _, err := OpenAlone(t.Context(), b.cfg); odb.KindOf(err) != odb.Conflict {
			t.Errorf("%s is one of two: %v", b.cfg.ID, err)
		}
	}
	if _, err := OpenAlone(t.Context(), Config{ID: "x", Folder: t.TempDir()}); odb.KindOf(err) != odb.NotFound {
		t.Errorf("an empty folder: %v", err)
	}
}
