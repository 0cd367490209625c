package replica

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// A binary on trial opens a state with a current schema, but does not migrate an older one.
func TestNoMigrationDuringTrialUpgrade(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	trial := &fsm{noMigrate: func() bool { return true }}
	if _, _, err := Plan(t.Context(), dir); odb.KindOf(err) != odb.NotFound {
		t.Errorf("a folder without a replica: %v", err)
	}
	path := filepath.Join(dir, "state.sqlite")
	if err := trial.checkMigrationAllowed(t.Context(), path); err != nil {
		t.Errorf("a state that is not there yet: %v", err)
	}
	db, err := sqldb.OpenReplica(t.Context(), path, time.Now, testLog(t))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close() //nolint:errcheck // it was a question
	if schema, steps, err := Plan(t.Context(), dir); err != nil || schema != sqldb.SchemaVersion() || len(steps) > 0 {
		t.Errorf("a state of today: schema %d, %q, %v", schema, steps, err)
	}
	if err := trial.checkMigrationAllowed(t.Context(), path); err != nil {
		t.Errorf("a state of today: %v", err)
	}
	older := filepath.Join(t.TempDir(), "state.sqlite")
	writeEmpty(t, older)
	if err := trial.checkMigrationAllowed(t.Context(), older); odb.KindOf(err) != odb.Unavailable {
		t.Errorf("a state without tables: %v", err)
	}
	if err := (&fsm{}).checkMigrationAllowed(t.Context(), older); err != nil {
		t.Errorf("when the program stays: %v", err)
	}
}

// TestPlanOfRunningReplica follows an upgrade: the new binary plans while the replica runs,
// then opens it on trial.
func TestPlanOfRunningReplica(t *testing.T) {
	t.Parallel()
	b := newTestNode(t, "one", steady)
	must(t, b.Begin(t.Context(), b.address))
	must(t, b.SetMark(t.Context(), "m", "before"))
	writeEmpty(t, filepath.Join(b.cfg.Folder, "state-1.copy")) // a snapshot in transit
	if schema, steps, err := Plan(t.Context(), b.cfg.Folder); err != nil || schema != sqldb.SchemaVersion() || len(steps) > 0 {
		t.Errorf("schema %d, steps %q, %v", schema, steps, err)
	}
	must(t, b.SetMark(t.Context(), "m", "after"))
	b.cfg.AsItIs = func() bool { return true }
	b.restart(t)
	if m, err := b.Mark(t.Context(), "m"); err != nil || m.Value != "after" {
		t.Errorf("on trial it reads %+v, %v", m, err)
	}
}

func writeEmpty(t *testing.T, path string) {
	t.Helper()
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
}
