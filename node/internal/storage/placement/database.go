package placement

import (
	"context"
	"errors"
	"log/slog"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// rejectReplicated returns an error with advice if dsn refers to the replicated ODB, whose files
// only the nodes may open.
func rejectReplicated(op, dsn, advice string) error {
	if !isGroup(dsn) {
		return nil
	}
	return odb.Errorf(odb.Invalid, op, odb.Replicated, "this ODB is replicated on the nodes: %s", advice)
}

// asItIs returns the configuration that opens a database without migrating it.
func asItIs(dsn string, log *slog.Logger) sqldb.Config {
	return sqldb.Config{DSN: dsn, Log: log, AsItIs: func() bool { return true }}
}

// Check verifies the integrity of the database at dsn without changing it. It rejects a replicated ODB.
func Check(ctx context.Context, dsn string, log *slog.Logger) (odb.CheckReport, error) {
	if err := rejectReplicated("check ODB", dsn, "omit --odb and run the command on a node's host"); err != nil {
		return odb.CheckReport{}, err
	}
	return sqldb.Check(ctx, sqldb.Config{DSN: dsn, Log: log})
}

// Migration is the result of [Migrate]: the schema version that it found, and the migrations that were pending.
type Migration struct {
	Schema  int      `json:"schema"` // the database's schema version before Migrate
	Latest  int      `json:"knows"`  // the newest schema version that this release supports
	Steps   []string `json:"steps"`  // names of the pending migrations
	Applied bool     `json:"made"`   // whether they were applied
}

// Migrate brings the schema of a database up to date. If dryRun is true, it only lists the pending
// migrations.
func Migrate(ctx context.Context, dsn string, dryRun bool, log *slog.Logger) (Migration, error) {
	if err := rejectReplicated("migrate ODB", dsn, "each node migrates its own replica at startup, so no action is needed"); err != nil {
		return Migration{}, err
	}
	cfg := sqldb.Config{DSN: dsn, Log: log}
	m := Migration{Latest: sqldb.SchemaVersion(), Steps: []string{}}
	schema, steps, err := sqldb.Plan(ctx, cfg)
	fresh := odb.KindOf(err) == odb.NotFound // the file does not exist yet
	if err != nil && (dryRun || !fresh) {
		return m, err
	}
	m.Schema, m.Steps = schema, append(m.Steps, steps...)
	if dryRun || !fresh && len(steps) == 0 {
		return m, nil
	}
	db, err := sqldb.Open(ctx, cfg)
	if err != nil {
		return m, err
	}
	m.Applied = true
	return m, db.Close() //nolint:contextcheck // closing has no context
}

// Reopen makes a database writable again after the ODB was moved from it to another database.
func Reopen(ctx context.Context, dsn string, log *slog.Logger) error {
	if err := rejectReplicated("reopen ODB", dsn, "it cannot be reopened after a move; move the ODB back with \"signalbox odb copy --to replicated\""); err != nil {
		return err
	}
	cfg := asItIs(dsn, log)
	_, pending, err := sqldb.Plan(ctx, cfg) // Open would create the file
	if err != nil {
		return err
	}
	if len(pending) > 0 {
		return odb.Errorf(odb.Conflict, "reopen ODB", "", "its schema does not match this release; run \"signalbox odb migrate\" on it first")
	}
	db, err := sqldb.Open(ctx, cfg)
	if err != nil {
		return err
	}
	return errors.Join(db.Reopen(ctx), db.Close()) //nolint:contextcheck // closing has no context
}
