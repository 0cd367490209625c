package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

var errCrash = errors.New("crash")

func newFile(t *testing.T) string { return filepath.Join(t.TempDir(), "odb.sqlite") }

func writePool(t *testing.T, path string) *sql.DB {
	t.Helper()
	p, err := openSQLite(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.close() })
	return p.write
}

// inSteps is SQLite as a database whose DDL commits at once. Its lock is left
// out: a second session of SQLite could do nothing beside it.
func inSteps() *dialect {
	d := sqliteDialect()
	d.ddlInTx = false
	return d
}

func newMigrator(t *testing.T, d *dialect, path string) *migrator {
	t.Helper()
	return &migrator{db: writePool(t, path), dialect: d, steps: steps(), log: slog.New(slog.DiscardHandler)}
}

// journal returns what the journal has, version by version.
func journal(t *testing.T, db *sql.DB) []string {
	t.Helper()
	rows, err := db.QueryContext(t.Context(), `SELECT version, name, at_us FROM odb_schema WHERE version >= 0 ORDER BY version`)
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	var out []string
	for rows.Next() {
		var version int
		var name string
		var at int64
		if err := rows.Scan(&version, &name, &at); err != nil {
			t.Fatal(err)
		}
		if version != len(out) || instant(at).Year() < 2020 {
			t.Errorf("row %d of the journal is step %d (%s) at %v", len(out), version, name, instant(at))
		}
		out = append(out, name)
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	return out
}

// tableMigrations returns the migrations that have a statement.
func tableMigrations() []migration {
	return slices.DeleteFunc(migrations(steps()), func(m migration) bool { return m.text == "" })
}

// works checks that a file is a whole ODB.
func works(t *testing.T, path string) {
	t.Helper()
	worksAt(t, "sqlite:"+path)
}

func worksAt(t *testing.T, dsn string) {
	t.Helper()
	db, err := Open(t.Context(), testConfig(dsn))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	got := journal(t, db.write.db)
	want := []string{"lock"}
	for _, s := range steps() {
		want = append(want, s.name)
	}
	if strings.Join(got, ",") != strings.Join(want, ",") {
		t.Errorf("the journal has %q, want %q", got, want)
	}
	set := odb.ChangeSet{Changes: []odb.Change{{Op: odb.Create, Kind: "service", Name: odb.NewID(), Spec: []byte(`{"engine":"go"}`)}}}
	if _, err := db.Apply(t.Context(), set); err != nil {
		t.Error(err)
	}
}

func TestMigrateAfterCrash(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	for place, set := range crashes() {
		for mode, d := range map[string]func() *dialect{"in a transaction": sqliteDialect, "step by step": inSteps} {
			t.Run(mode+" "+place, func(t *testing.T) {
				t.Parallel()
				path := newFile(t)
				crashInEachStep(t, set, func() (*migrator, func() error) {
					m, end := migratorAt(t, "sqlite:"+path)
					m.dialect, m.unlocked = d(), !d().ddlInTx
					return m, end
				})
				works(t, path)
			})
		}
	}
}

// crashes are the places in a step where a migrator can die, each with what makes it.
func crashes() map[string]func(*migrator, func(version int) error) {
	return map[string]func(*migrator, func(int) error){
		"before the journal's row": func(m *migrator, f func(int) error) { m.cut = f },
		"after the journal's row":  func(m *migrator, f func(int) error) { m.after = f },
	}
}

// crashInEachStep has one migrator after the other on one database: the first dies in the
// first step, the next goes on from there and dies in the second, and so on; the last lives.
func crashInEachStep(t *testing.T, set func(*migrator, func(int) error), open func() (*migrator, func() error)) {
	t.Helper()
	m, end := open()
	for _, n := range append(deadlySteps(m.dialect), 0) {
		set(m, func(version int) error {
			if version == n {
				return errCrash
			}
			return nil
		})
		err := m.run(t.Context())
		if n == 0 && err != nil || n != 0 && !errors.Is(err, errCrash) {
			t.Errorf("cut in step %d of %d, the migration ended with %v", n, len(m.steps), err)
		}
		if err := end(); err != nil {
			t.Fatal(err)
		}
		if n != 0 {
			m, end = open()
		}
	}
}

// deadlySteps are all, and one of each sort where a migrator that dies leaves none.
func deadlySteps(d *dialect) []int {
	var out []int
	had := map[string]bool{}
	for _, s := range migrations(steps()) {
		sort := strings.Join(strings.Fields(cmp.Or(s.text, "no statement"))[:2], " ")
		if !d.ddlInTx || !had[sort] {
			out = append(out, s.row)
		}
		had[sort] = true
	}
	return out
}

func TestMigrateWithManyAtOnce(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	rounds := 2
	if testkit.In(testkit.Chaos) {
		rounds = 5
	}
	for range rounds {
		path := newFile(t)
		var g errgroup.Group
		for range 8 {
			g.Go(func() error {
				db, err := Open(t.Context(), testConfig("sqlite:"+path))
				if err != nil {
					return err
				}
				return db.Close()
			})
		}
		if err := g.Wait(); err != nil {
			t.Fatal(err)
		}
		works(t, path)
	}
}

func TestMigrateRefusesNewer(t *testing.T) {
	t.Parallel()
	path := newFile(t)
	works(t, path)
	db := writePool(t, path)
	if _, err := db.ExecContext(t.Context(), `INSERT INTO odb_schema (version, name, at_us) VALUES (99, 'of next year', 1)`); err != nil {
		t.Fatal(err)
	}
	_, err := Open(t.Context(), Config{DSN: "sqlite:" + path, Log: slog.New(slog.DiscardHandler)})
	want := fmt.Sprintf("schema 99, but this binary supports only up to %d", SchemaVersion())
	if odb.KindOf(err) != odb.Conflict || !strings.Contains(err.Error(), want) {
		t.Errorf("Open() = %v, want a conflict with %q", err, want)
	}
}

func TestMigrateGoesOnFromAnOlderSchema(t *testing.T) {
	t.Parallel()
	path := newFile(t)
	old := newMigrator(t, sqliteDialect(), path)
	old.steps = old.steps[:7]
	if err := old.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := journal(t, old.db); len(got) != 8 {
		t.Fatalf("the journal has %q", got)
	}
	works(t, path)
}

// A step that fails takes back all that went before it, where DDL can be rolled back.
func TestMigrateFails(t *testing.T) {
	t.Parallel()
	path := newFile(t)
	m := newMigrator(t, sqliteDialect(), path)
	m.steps = append(steps(), step{"broken", "CREATE TABLE nonsense ("})
	err := m.run(t.Context())
	if err == nil || !strings.Contains(err.Error(), "(broken)") {
		t.Errorf("run() = %v, want an error about the broken step", err)
	}
	var n int
	if err := m.db.QueryRowContext(t.Context(), `SELECT COUNT(*) FROM sqlite_master`).Scan(&n); err != nil || n != 0 {
		t.Errorf("%d tables and indexes are left, %v", n, err)
	}
	works(t, path)
}

func TestMigrateCancelled(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Open(ctx, Config{DSN: "sqlite:" + newFile(t), Log: slog.New(slog.DiscardHandler)})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("Open() = %v, want context.Canceled", err)
	}
}

// A database that may not be changed yet stays as it is, and is told from one that cannot be.
func TestMigrationIsNotMadeYet(t *testing.T) {
	t.Parallel()
	path := newFile(t)
	m := newMigrator(t, sqliteDialect(), path)
	all := m.steps
	m.steps = all[:len(all)-1]
	if err := m.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	before := journal(t, m.db)
	_, err := Open(t.Context(), Config{DSN: "sqlite:" + path, AsItIs: func() bool { return true }})
	late, ok := errors.AsType[*odb.Unmigrated](err)
	if !ok || late.At != len(all)-1 || late.Wanted != len(all) {
		t.Errorf("opened as it is: %v", err)
	}
	if now := journal(t, m.db); !slices.Equal(now, before) {
		t.Errorf("the journal has %q, and had %q", now, before)
	}
	db, err := Open(t.Context(), Config{DSN: "sqlite:" + path})
	if err != nil {
		t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		t.Error(err)
	}
}
