package sqldb

import (
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

func TestFreeShared(t *testing.T) {
	t.Parallel()
	freesShared(t, openDSN(t, "sqlite:"+filepath.Join(t.TempDir(), "odb.sqlite")))
}

func serverFreesShared(t *testing.T, s *testServer) { freesShared(t, s.store(t)) }

// freesShared removes locks and answers that are old. The numbers of locks go on.
func freesShared(t *testing.T, db *DB) {
	t.Helper()
	testkit.NoRerun(t)
	ctx := t.Context()
	take := func(name string) odb.Lease {
		t.Helper()
		l, err := db.TakeLease(ctx, name, odb.NewID(), time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	for range 3 {
		if err := db.ReleaseLease(ctx, take("lock/often")); err != nil {
			t.Fatal(err)
		}
	}
	held, scheduler := take("lock/held"), take("scheduler")
	lost, done := odb.Once{Key: "lost", Holder: "h"}, odb.Once{Key: "done", Holder: "h"}
	for _, o := range []odb.Once{lost, done} {
		if _, err := db.BeginOnce(ctx, o.Key, o.Holder, time.Minute, false); err != nil {
			t.Fatal(err)
		}
	}
	if err := db.EndOnce(ctx, done, time.Hour); err != nil {
		t.Fatal(err)
	}
	free := func() {
		t.Helper()
		if _, err := db.Free(ctx, odb.DefaultRetention(), 0); err != nil {
			t.Fatal(err)
		}
	}
	rows := func(table string) (n int) {
		t.Helper()
		if err := db.read.db.QueryRowContext(ctx, "SELECT COUNT(*) FROM "+table).Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n
	}
	if free(); rows("odb_lease") != 3 || rows("odb_once") != 2 {
		t.Errorf("of what is new, %d leases and %d pieces of work are left", rows("odb_lease"), rows("odb_once"))
	}
	for _, text := range []string{"UPDATE odb_lease SET expires_us = 1 WHERE name <> 'lock/held'", "UPDATE odb_once SET until_us = 1"} {
		if _, err := db.write.db.ExecContext(ctx, text); err != nil {
			t.Fatal(err)
		}
	}
	if free(); rows("odb_lease") != 3 || rows("odb_once") != 1 { // the scheduler's stays, and one remembers the numbers
		t.Errorf("of what is old, %d leases and %d pieces of work are left", rows("odb_lease"), rows("odb_once"))
	}
	if o, err := db.BeginOnce(ctx, lost.Key, "resend", time.Minute, false); err != nil || o.State != odb.OnceLost {
		t.Errorf("a key that was lost in 1970 is %+v, %v; want it to remain lost", o, err)
	}
	if l := take("lock/often"); l.Term != 4 {
		t.Errorf("after it was removed, the lock has the number %d", l.Term)
	}
	if l := take("lock/new"); l.Term < 4 {
		t.Errorf("a new lock has the number %d", l.Term)
	}
	if l := take("scheduler"); l.Term != scheduler.Term+1 {
		t.Errorf("the scheduler's lease has the term %d", l.Term)
	}
	if _, err := db.RenewLease(ctx, held, time.Minute); err != nil {
		t.Errorf("a lock that is held: %v", err)
	}
}
