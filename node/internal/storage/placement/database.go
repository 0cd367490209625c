package placement

import (
	"context"
	"errors"
	"log/slog"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// noDatabase refuses, with what to do instead, an ODB that the nodes keep themselves: their
// files are nobody else's.
func noDatabase(op, dsn, instead string) error {
	if !isGroup(dsn) {
		return nil
	}
	return odb.Errorf(odb.Invalid, op, odb.Replicated, "this ODB is replicated on the nodes: %s", instead)
}

// Check looks a database over; see [sqldb.Check].
func Check(ctx context.Context, dsn string, log *slog.Logger) (odb.CheckReport, error) {
	if err := noDatabase("check ODB", dsn, "omit --odb and run the command on a node's host"); err != nil {
		return odb.CheckReport{}, err
	}
	return sqldb.Check(ctx, sqldb.Config{DSN: dsn, Log: log})
}

// Migration says how the tables of a database are, or were.
type Migration struct {
	Schema int      `json:"schema"` // newest migration applied
	Knows  int      `json:"knows"`  // newest that this program knows
	Steps  []string `json:"steps"`  // what is between, by name
	Made   bool     `json:"made"`   // and was made
}

// Migrate brings the tables of a database up to date; with plan it only tells
// what is open.
func Migrate(ctx context.Context, dsn string, plan bool, log *slog.Logger) (Migration, error) {
	if err := noDatabase("migrate ODB", dsn, "each node migrates its own replica at startup, so no action is needed"); err != nil {
		return Migration{}, err
	}
	cfg := sqldb.Config{DSN: dsn, Log: log}
	m := Migration{Knows: sqldb.SchemaVersion(), Steps: []string{}}
	schema, steps, err := sqldb.Plan(ctx, cfg)
	fresh := odb.KindOf(err) == odb.NotFound // a file that is not there yet
	if err != nil && (plan || !fresh) {
		return m, err
	}
	m.Schema, m.Steps = schema, append(m.Steps, steps...)
	if plan || !fresh && len(steps) == 0 {
		return m, nil
	}
	db, err := sqldb.Open(ctx, cfg)
	if err != nil {
		return m, err
	}
	m.Made = true
	return m, db.Close() //nolint:contextcheck // closing has no context
}

// Reopen makes a database take changes again that was moved away.
func Reopen(ctx context.Context, dsn string, log *slog.Logger) error {
	if err := noDatabase("reopen ODB", dsn, "it cannot be reopened after a move; move the ODB back with \"signalbox odb copy --to replicated\""); err != nil {
		return err
	}
	cfg := sqldb.Config{DSN: dsn, Log: log}
	schema, _, err := sqldb.Plan(ctx, cfg) // opening would make tables, and a file
	if err != nil {
		return err
	}
	if schema < sqldb.SchemaVersion() {
		return odb.Errorf(odb.Conflict, "reopen ODB", "", "its schema does not match this release")
	}
	db, err := sqldb.Open(ctx, cfg)
	if err != nil {
		return err
	}
	return errors.Join(db.Reopen(ctx), db.Close()) //nolint:contextcheck // closing has no context
}
