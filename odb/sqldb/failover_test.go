package sqldb

import (
	"context"
	"database/sql"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/odb"
)

// through opens a store behind a gate, with as many sessions as it may have.
func (s *testServer) through(t *testing.T) (*gate, *DB) {
	t.Helper()
	server := fmt.Sprintf("%s:%d", s.Host, s.Port)
	g := openGate(t, server)
	dsn := strings.Replace(s.fresh(t), server, g.address, 1)
	if s.kind == "mysql" {
		dsn += "&tls=false" // a gate understands no more
	}
	db := openDSN(t, dsn)
	fillPools(t, db)
	return g, db
}

// fillPools opens every connection that the store may have and leaves them idle.
func fillPools(t *testing.T, db *DB) {
	t.Helper()
	for _, p := range []*sql.DB{db.write.db, db.read.db} {
		for _, c := range conns(t, p) {
			if err := c.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if _, err := db.Poll(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func changes(ctx context.Context, db *DB, name string) error {
	_, err := db.Apply(ctx, odb.ChangeSet{Changes: []odb.Change{{Op: odb.Create, Kind: "service", Name: name, Spec: []byte(`{"engine":"go"}`)}}})
	return err
}

// goesOn makes a change and reads it, without waiting for sessions that are of no use.
func goesOn(t *testing.T, db *DB, name string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
	defer cancel()
	rev, err := db.Apply(ctx, odb.ChangeSet{Changes: []odb.Change{{Op: odb.Create, Kind: "service", Name: name, Spec: []byte(`{"engine":"go"}`)}}})
	if err != nil {
		t.Errorf("a change after %s: %v", name, err)
	}
	if now, err := db.Revision(ctx); err != nil || now != rev.Revision {
		t.Errorf("after %s the revision is %d, %v; want %d", name, now, err, rev.Revision)
	}
	if _, err := db.Load(ctx); err != nil {
		t.Errorf("a read after %s: %v", name, err)
	}
}

// Sessions that live on and are of no use are left at once, all of them.
func serverFailsOver(t *testing.T, s *testServer) {
	testkit.NoRerun(t)
	t.Run("silence", func(t *testing.T) {
		g, db := s.through(t)
		g.spoil(silent)
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		defer cancel()
		if _, err := db.Poll(ctx); odb.KindOf(err) != odb.Unavailable || err == nil {
			t.Errorf("a lost connection answers %v", err)
		}
		db.Reconnect()
		goesOn(t, db, "silence")
		fillPools(t, db) // otherwise a call opens a new connection, which works
		g.spoil(silent)
		ended := make(chan error, 3)
		go func() { ended <- changes(t.Context(), db, "lost") }()
		go func() { _, err := db.Load(t.Context()); ended <- err }()
		go func() { _, err := db.Revision(t.Context()); ended <- err }()
		testkit.Eventually(t, "three calls are running", func() bool {
			db.sessions.mu.Lock()
			defer db.sessions.mu.Unlock()
			return len(db.sessions.running) >= 3
		})
		db.Abandon()
		for range 3 {
			select {
			case err := <-ended:
				if odb.KindOf(err) != odb.Unavailable || err == nil || !strings.Contains(err.Error(), "stopped responding") {
					t.Errorf("a call that was cut ends with %v", err)
				}
			case <-time.After(testkit.Patience):
				t.Fatal("a call hangs on a silent server")
			}
		}
		goesOn(t, db, "cut")
	})
	t.Run("read-only", func(t *testing.T) { serverLeavesReplica(t, s) })
	if s.kind != "mysql" {
		return
	}
	t.Run("outside of its cluster", func(t *testing.T) {
		g, db := s.through(t)
		var old outsideOfCluster
		g.spoil(old.take)
		if _, err := db.Poll(t.Context()); err != nil {
			t.Errorf("the poll stays with a node that has lost its cluster: %v", err)
		}
		goesOn(t, db, "cluster")
		if n := old.answers.Load(); n != 1 {
			t.Errorf("that node was asked %d times, want once", n)
		}
	})
}

// A primary that was relieved keeps its sessions; the address leads to the new one.
func serverLeavesReplica(t *testing.T, s *testServer) {
	g, db := s.through(t)
	turn := map[string][2]string{
		"mysql":    {"SET GLOBAL read_only = 1", "SET GLOBAL read_only = 0"},
		"postgres": {"ALTER DATABASE %s SET default_transaction_read_only = on", "ALTER DATABASE %s RESET default_transaction_read_only"},
	}[s.kind]
	root := s.root(t)
	run := func(text string) {
		if strings.Contains(text, "%s") {
			text = fmt.Sprintf(text, db.where[strings.LastIndex(db.where, "/")+1:])
		}
		if _, err := root.ExecContext(t.Context(), text); err != nil {
			t.Error(err)
		}
	}
	if s.kind == "postgres" { // there it is a setting of each session; old ones get it so
		for _, c := range conns(t, db.write.db) {
			if _, err := c.ExecContext(t.Context(), "SET default_transaction_read_only = on"); err != nil {
				t.Fatal(err)
			}
			if err := c.Close(); err != nil {
				t.Fatal(err)
			}
		}
		goesOn(t, db, "relief")
	} else {
		run(turn[0])
		g.whenNew(func() { run(turn[1]) }) // whoever connects now finds the new primary
		goesOn(t, db, "relief")
		g.whenNew(nil)
	}
	// When there is no other, that is what is said.
	run(turn[0])
	defer run(turn[1])
	db.Reconnect()
	_, err := db.Revision(t.Context())
	if odb.KindOf(err) != odb.Unavailable || err == nil || !strings.Contains(strings.ReplaceAll(err.Error(), "read only", "read-only"), "read-only") {
		t.Errorf("a read-only server: %v", err)
	}
}

// conns takes all sessions of a pool.
func conns(t *testing.T, p *sql.DB) []*sql.Conn {
	t.Helper()
	var all []*sql.Conn
	for range p.Stats().MaxOpenConnections {
		c, err := p.Conn(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	return all
}

// root may change the server's own settings.
func (s *testServer) root(t *testing.T) *sql.DB {
	t.Helper()
	driver, dsn := "pgx", s.DSN()
	if s.kind == "mysql" {
		driver, dsn = "mysql", "root@tcp("+net.JoinHostPort(s.Host, fmt.Sprint(s.Port))+")/"
	}
	db, err := sql.Open(driver, dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// What cannot keep an ODB is refused with its reason, and nothing is left half done.
func serverIsUnfit(t *testing.T, s *testServer) {
	if s.kind == "mysql" {
		s.Restart("--log-bin", "--binlog-format=STATEMENT")
		dsn := s.fresh(t)
		if f := finding(checkAt(t, dsn), "binary log"); f.Level != odb.FindingFault || !strings.Contains(f.Message+f.Do, "binlog_format = ROW") {
			t.Errorf("the check finds %+v", f)
		}
		if _, err := Open(t.Context(), testConfig(dsn)); err == nil || !strings.Contains(err.Error(), "binlog_format") {
			t.Errorf("Open() = %v", err)
		}
		if left := ourTables(t, dsn); len(left) > 0 {
			t.Errorf("it leaves %q", left)
		}
		return
	}
	full := s.dsn(s.Database)
	openDSN(t, full)
	const settings = "statement_timeout,lock_timeout,idle_in_transaction_session_timeout,extra_float_digits"
	for name, accept := range map[string]string{"settings refused": "", "settings ignored": settings} {
		b := testservers.PgBouncer(t, s.Server, accept)
		dsn := fmt.Sprintf("postgres://%s@%s:%d/%s", b.User, b.Host, b.Port, b.Database)
		r := checkAt(t, dsn)
		last := r.Findings[len(r.Findings)-1]
		if last.Level != odb.FindingFault || !strings.Contains(last.Message, "PgBouncer") || !strings.Contains(last.Message+last.Do, "point the DSN directly at the server") {
			t.Errorf("%s: the check finds %+v", name, r.Findings)
		}
		if finding(r, "schema").Message != "" {
			t.Errorf("%s: the check says of the tables: %+v", name, finding(r, "schema"))
		}
	}
}
