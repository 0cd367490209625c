package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"

	"signalbox.internal/odb"
)

// migrator brings the tables of a database up to date. A journal (odb_schema)
// has a row for each step that was done. Where DDL can be rolled back, all open
// steps are one transaction; elsewhere each step is followed by its journal row,
// so that a migrator that died is resumed by the next.
type migrator struct {
	db      *sql.DB
	dialect *dialect
	steps   []step
	log     *slog.Logger
	asItIs  func() bool // see Config.AsItIs
	// mayChangeTables limits asItIs to a database that is usable as it is.
	mayChangeTables bool

	// For tests: after is called after a step and its journal row, cut between
	// the two; unlocked leaves the lock out of stepwise.
	after, cut func(version int) error
	unlocked   bool
}

// What migrators run besides the steps.
const (
	insertLock = `INSERT INTO odb_schema (version, name, at_us) VALUES (0, 'lock', {NOW})`
	takeLock   = `UPDATE odb_schema SET at_us = {NOW} WHERE version = 0`
	insertStep = `INSERT INTO odb_schema (version, name, at_us) VALUES (?, ?, {NOW})`
)

// session is what a step runs on: a transaction, or a connection.
type session interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// open runs the pending migrations, as far as asItIs permits. It reports whether any are deferred.
// A database that is up to date is not written to, because its disk may be full.
func (m *migrator) open(ctx context.Context) (deferred bool, err error) {
	j, err := readJournal(ctx, m.db, m.dialect)
	if err != nil {
		return false, m.run(ctx) // it retries, and explains an unfit server
	}
	pending, err := j.pending(m.steps)
	switch {
	case err != nil || len(pending) == 0:
		return false, err
	case m.asItIs == nil || !m.asItIs():
		return false, m.run(ctx)
	case !changesTables(pending):
		return true, nil
	case m.mayChangeTables:
		return false, m.run(ctx)
	}
	return false, &odb.Error{Kind: odb.Conflict, Err: &odb.Unmigrated{At: j.schema, Wanted: len(m.steps)}}
}

// finishMigration runs the migrations that [Open] deferred, once [Config.AsItIs] permits it.
// The caller must not be in a transaction.
func (db *DB) finishMigration(ctx context.Context) {
	m := db.deferred.Load()
	if m == nil || m.asItIs() || !db.deferred.CompareAndSwap(m, nil) {
		return
	}
	if err := m.run(ctx); err != nil {
		db.log.WarnContext(ctx, "cannot record the new schema; the ODB remains usable, and the next start retries", "error", err)
	}
}

func (m *migrator) run(ctx context.Context) error {
	err := m.fit(ctx)
	if err != nil {
		return err
	}
	for attempt := range maxAttempts {
		if attempt > 0 && pause(ctx, attempt) != nil {
			break
		}
		err = m.once(ctx)
		// Where DDL waits for that of another transaction, it fails once that has
		// committed; then there is a journal to be found.
		late := err != nil && m.dialect.ddlInTx && (m.dialect.exists(err) || m.dialect.classOf(err) == classUnique)
		if !late && m.dialect.classOf(err) != classRetry {
			break
		}
	}
	return err
}

// fit refuses a server on which the first step would be left half done.
func (m *migrator) fit(ctx context.Context) error {
	if m.dialect.unfit == "" {
		return nil
	}
	var why string
	if err := m.db.QueryRowContext(ctx, m.dialect.unfit).Scan(&why); err != nil {
		return fmt.Errorf("check server settings: %w", err)
	}
	if why != "" {
		return &odb.Error{Kind: odb.Unavailable, Err: errors.New(why)}
	}
	return nil
}

func (m *migrator) once(ctx context.Context) error {
	if m.dialect.ddlInTx {
		return m.inTx(ctx)
	}
	return m.stepwise(ctx)
}

// inTx makes all open steps in the transaction that also holds the lock.
func (m *migrator) inTx(ctx context.Context) error {
	tx, err := m.db.BeginTx(ctx, m.dialect.write)
	if err != nil {
		return fmt.Errorf("begin: %w", err)
	}
	defer tx.Rollback() //nolint:errcheck // after a commit it does nothing
	if err := m.journal(ctx, tx); err != nil {
		return err
	}
	if err := m.lock(ctx, tx); err != nil {
		return err
	}
	if err := m.missing(ctx, tx); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return fmt.Errorf("commit: %w", err)
	}
	return nil
}

// stepwise holds the lock in a session of its own: the implicit commit of DDL
// does not free it, and a migrator that dies gives it back with its session.
func (m *migrator) stepwise(ctx context.Context) error {
	if err := m.journal(ctx, m.db); err != nil {
		return err
	}
	if m.unlocked {
		return m.missing(ctx, m.db)
	}
	tx, err := m.db.BeginTx(ctx, m.dialect.write)
	if err != nil {
		return fmt.Errorf("begin: %w", err)
	}
	defer tx.Rollback() //nolint:errcheck // it only held the lock
	if err := m.lock(ctx, tx); err != nil {
		return err
	}
	return m.missing(ctx, m.db)
}

// journal makes the journal and its row 0, the lock, unless they are there.
func (m *migrator) journal(ctx context.Context, s session) error {
	// Asked first, because a failed statement ends a transaction on PostgreSQL.
	there, err := m.dialect.hasJournal(ctx, s)
	if there || err != nil {
		return err
	}
	if _, err := s.ExecContext(ctx, m.dialect.expand(journalTable)); err != nil && (m.dialect.ddlInTx || !m.dialect.exists(err)) {
		return fmt.Errorf("create migration journal: %w", err)
	}
	_, err = s.ExecContext(ctx, m.dialect.expand(insertLock))
	if err != nil && (m.dialect.ddlInTx || m.dialect.classOf(err) != classUnique) {
		return fmt.Errorf("create migration lock: %w", err)
	}
	return nil
}

func (m *migrator) lock(ctx context.Context, s session) error {
	if _, err := s.ExecContext(ctx, m.dialect.expand(takeLock)); err != nil {
		return fmt.Errorf("lock: %w", err)
	}
	return nil
}

// missing makes the steps that the journal does not have.
func (m *migrator) missing(ctx context.Context, s session) error {
	var j journalRows
	if err := j.read(ctx, s, m.dialect); err != nil {
		return err
	}
	pending, err := j.pending(m.steps)
	if err != nil || len(pending) == 0 {
		return err
	}
	for i, next := range pending {
		if err := m.step(ctx, s, next, !changesTables(pending[:i])); err != nil {
			return fmt.Errorf("step %d (%s): %w", next.schema, next.name, err)
		}
	}
	m.log.InfoContext(ctx, "database migrated", "from", j.schema, "to", len(m.steps))
	return nil
}

// step makes one step and journals it. The first open statement may have been run
// by a migrator that died before it could journal it.
func (m *migrator) step(ctx context.Context, s session, next migration, first bool) error {
	if next.text != "" {
		_, err := s.ExecContext(ctx, m.dialect.expand(next.text))
		if resumed := first && m.alreadyDone(err); err != nil && !resumed {
			return err
		}
	}
	if err := hook(m.cut, next.row); err != nil {
		return err
	}
	_, err := s.ExecContext(ctx, m.dialect.expand(insertStep), next.row, next.name)
	if next.text == "" && m.alreadyDone(err) { // by a running node; see durableTx.require
		err = nil
	}
	return errors.Join(err, hook(m.after, next.row))
}

// alreadyDone reports whether a statement outside a transaction failed because its result exists.
func (m *migrator) alreadyDone(err error) bool {
	return err != nil && !m.dialect.ddlInTx && (m.dialect.exists(err) || m.dialect.classOf(err) == classUnique)
}

func hook(f func(int) error, version int) error {
	if f == nil {
		return nil
	}
	return f(version)
}

// hasJournal reports whether migrators have been in a database.
func (d *dialect) hasJournal(ctx context.Context, s session) (bool, error) {
	var n int
	err := s.QueryRowContext(ctx, d.journalThere).Scan(&n)
	if err != nil && d.absent != nil && d.absent(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("check for existing tables: %w", err)
	}
	return n > 0, nil
}

// Plan returns the schema that a database is at and the names of the migrations
// that [Open] would make. It changes nothing. With [Config.AsItIs], there are none
// if the database is usable as it is.
func Plan(ctx context.Context, cfg Config) (schema int, open []string, err error) {
	const op = planOp
	dsn, err := odb.ParseDSN(cfg.DSN)
	if err != nil {
		return 0, nil, odb.Errorf(odb.Invalid, op, "", "the DSN %w", err)
	}
	if _, serr := os.Stat(dsn.File); dsn.Kind == "sqlite" && serr != nil {
		return 0, nil, odb.Errorf(odb.NotFound, op, dsn.Where(), "%w", serr)
	}
	d, opener := openerOf(dsn, cfg.Clock)
	p, err := opener(ctx, dsn)
	if err != nil {
		return 0, nil, d.typed(ctx, op, dsn.Where(), err)
	}
	defer func() { err = errors.Join(err, p.close()) }()
	j, err := readJournal(ctx, p.read, d)
	if err != nil {
		return 0, nil, err
	}
	open, err = j.plan(dsn.Where(), cfg.AsItIs != nil && cfg.AsItIs())
	return j.schema, open, err
}

const planOp = "plan migrations"

func (j *journalRows) plan(where string, asItIs bool) (names []string, err error) {
	pending, err := j.pending(steps())
	if err != nil {
		return nil, odb.Errorf(odb.Conflict, planOp, where, "%w", err)
	}
	if asItIs && !changesTables(pending) {
		return nil, nil
	}
	for _, m := range pending {
		names = append(names, m.name)
	}
	return names, nil
}
