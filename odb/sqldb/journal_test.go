package sqldb

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/odb"
)

// currentRows is the only range with which the previous release neither repeats a step nor ignores a table.
var currentRows = journalRows{lowest: -15, schema: 37}

// createAt creates the tables and the journal that a release has left in a database.
func createAt(t *testing.T, dsn string, rows journalRows) {
	t.Helper()
	m, end := migratorAt(t, dsn)
	mustDo(t, m.journal(t.Context(), m.db))
	for _, next := range migrations(steps()) {
		if rows.lowest <= next.row && next.row <= rows.schema {
			mustDo(t, m.step(t.Context(), m.db, next, false))
		}
	}
	mustDo(t, end())
}

func wantRows(t *testing.T, db *DB, when string, want journalRows) {
	t.Helper()
	if got, err := readJournal(t.Context(), db.read.db, db.dialect); err != nil || got != want {
		t.Errorf("%s, the journal has %+v, %v; want %+v", when, got, err, want)
	}
}

// planOf is [Plan], also for H2, which stands in for Oracle and which Plan cannot dial.
func planOf(t *testing.T, cfg Config) (schema int, open []string, err error) {
	t.Helper()
	if !strings.HasPrefix(cfg.DSN, "oracle:") {
		return Plan(t.Context(), cfg)
	}
	m, end := migratorAt(t, cfg.DSN)
	j, err := readJournal(t.Context(), m.db, m.dialect)
	mustDo(t, errors.Join(err, end()))
	open, err = j.plan("H2", cfg.AsItIs != nil && cfg.AsItIs())
	return j.schema, open, err
}

// openOnTrial opens a database that has all tables, and returns a function that ends the trial.
func openOnTrial(t *testing.T, dsn string) (db *DB, confirm func()) {
	t.Helper()
	var confirmed atomic.Bool
	cfg := testConfig(dsn)
	cfg.AsItIs = func() bool { return !confirmed.Load() }
	if _, open, err := planOf(t, cfg); err != nil || len(open) > 0 {
		t.Errorf("a trial needs the migrations %q, %v", open, err)
	}
	db, err := Open(t.Context(), cfg)
	mustDo(t, err)
	t.Cleanup(func() { mustDo(t, db.Close()) })
	return db, func() { confirmed.Store(true) }
}

func TestMigrateReleasedSchemas(t *testing.T) {
	t.Parallel()
	migratesReleasedSchemas(t, func(t testing.TB) string { return "sqlite:" + t.TempDir() + "/odb.sqlite" })
}

func migratesReleasedSchemas(t *testing.T, fresh func(testing.TB) string) {
	for rows, pending := range map[journalRows]int{{0, 27}: 25, {0, 35}: 17, {-10, 36}: 6, {-15, 35}: 2, {-15, 36}: 1, {-15, 37}: 0} {
		t.Run(fmt.Sprintf("%+v", rows), func(t *testing.T) {
			dsn := fresh(t)
			createAt(t, dsn, rows)
			if schema, open, err := planOf(t, testConfig(dsn)); err != nil || schema != rows.schema || len(open) != pending {
				t.Errorf("the plan is %d, %q, %v; want %d steps", schema, open, err, pending)
			}
			db := openDSN(t, dsn)
			wantRows(t, db, "after the migration", currentRows)
			changeRunsIn(t, db, newRuns(0, 1, odb.WorkflowWaiting))
		})
	}
	t.Run("the migration follows the trial", func(t *testing.T) {
		dsn, before := fresh(t), journalRows{-15, 35}
		createAt(t, dsn, before)
		db, confirm := openOnTrial(t, dsn)
		mustDo(t, db.SetMark(t.Context(), "m", "on trial"))
		_, err := db.PruneDurable(t.Context())
		mustDo(t, err)
		wantRows(t, db, "on trial", before)
		confirm()
		mustDo(t, db.SetMark(t.Context(), "m", "confirmed"))
		wantRows(t, db, "after the trial", currentRows)
	})
	t.Run("the previous release finds what a trial stored", func(t *testing.T) {
		dsn := fresh(t)
		createAt(t, dsn, journalRows{-15, 35})
		db, _ := openOnTrial(t, dsn)
		mustDo(t, publish(t.Context(), db, "q", 1, 1))
		wantRows(t, db, "with a message", journalRows{-15, 36})
		changeRunsIn(t, db, newRuns(0, 1, odb.WorkflowWaiting))
		wantRows(t, db, "with a workflow run", currentRows)
	})
}

// Without transactional DDL, the previous release can have died after a statement whose schema it does not record.
func TestMigrationResumesAfterPreviousRelease(t *testing.T) {
	t.Parallel()
	path := newFile(t)
	createAt(t, "sqlite:"+path, journalRows{-10, 35})
	m := newMigrator(t, inSteps(), path)
	m.unlocked = true
	_, err := m.db.ExecContext(t.Context(), m.dialect.expand(workflowSteps()[0].text))
	mustDo(t, err)
	mustDo(t, m.run(t.Context()))
	works(t, path)
}

func TestDumpAndCheckOnTrial(t *testing.T) {
	t.Parallel()
	dsn := "sqlite:" + newFile(t)
	createAt(t, dsn, journalRows{-15, 35})
	db, _ := openOnTrial(t, dsn)
	fillDefinitions(t, db)
	text, _ := dump(t, db)
	restored := openDSN(t, "sqlite:"+newFile(t))
	_, err := restored.Restore(t.Context(), bytes.NewReader(text), nil)
	if mustDo(t, err); !slices.Equal(checksums(t, db), checksums(t, restored)) {
		t.Error("the restored database differs")
	}
	r := checkAt(t, dsn)
	if r.Schema != 35 || finding(r, "schema").Level != odb.FindingOK || r.Revision == 0 {
		t.Errorf("the report is %+v, want a complete one for schema 35", r)
	}
}

func TestReplicaMigratesAfterTrial(t *testing.T) {
	t.Parallel()
	ctx, path, onTrial := t.Context(), newFile(t), true
	createAt(t, "sqlite:"+path, journalRows{-15, 35})
	r, err := OpenReplicaAsItIs(ctx, path, time.Now, testConfig("").Log, func() bool { return onTrial })
	mustDo(t, err)
	defer r.Close()
	_, err = r.Replay(ctx, nil)
	mustDo(t, err)
	wantRows(t, r.DB, "on trial", journalRows{-15, 35})
	before := checksums(t, r.DB)
	onTrial = false
	_, err = r.Replay(ctx, nil)
	mustDo(t, err)
	wantRows(t, r.DB, "after the trial", currentRows)
	if after := checksums(t, r.DB); !slices.Equal(before, after) {
		t.Errorf("the migration changed the checksums from %v to %v", before, after)
	}
}
