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
	asItIs  bool // no step is made

	additions []step // see durableSteps; they are made even with asItIs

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

func (m *migrator) run(ctx context.Context) error {
	// A database that is up to date is not written to: it may have no room.
	if at, err := appliedSchema(ctx, m.db, m.dialect); err == nil && at >= len(m.steps) && at <= m.newest() && len(m.steps) > 0 {
		if done, err := additionsDone(ctx, m.db, m.dialect); err != nil || done >= len(m.additions) {
			return err
		}
	} else if err == nil && m.asItIs {
		return &odb.Error{Kind: odb.Conflict, Err: &odb.Unmigrated{At: at, Wanted: len(m.steps)}}
	}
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

// newest returns the highest schema that the migrator accepts.
func (m *migrator) newest() int {
	if len(m.additions) > 0 {
		return max(len(m.steps), workflowSchema)
	}
	return len(m.steps)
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
	var done int
	if err := s.QueryRowContext(ctx, m.dialect.statement(schemaVersion)).Scan(&done); err != nil {
		return fmt.Errorf("read journal: %w", err)
	}
	if done > m.newest() {
		return &odb.Error{Kind: odb.Conflict, Err: &odb.SchemaTooNew{At: done, Supported: m.newest()}}
	}
	for v := done + 1; v <= len(m.steps); v++ {
		if err := m.step(ctx, s, m.steps[v-1], v, v == done+1); err != nil {
			return fmt.Errorf("step %d (%s): %w", v, m.steps[v-1].name, err)
		}
	}
	if done < len(m.steps) {
		m.log.InfoContext(ctx, "database migrated", "from", done, "to", len(m.steps))
	}
	return m.add(ctx, s)
}

// step makes one step and journals it. The first open step may have been made
// by a migrator that died before it could journal it.
func (m *migrator) step(ctx context.Context, s session, st step, version int, first bool) error {
	_, err := s.ExecContext(ctx, m.dialect.expand(st.text))
	resumed := err != nil && first && !m.dialect.ddlInTx &&
		(m.dialect.exists(err) || m.dialect.classOf(err) == classUnique)
	if err != nil && !resumed {
		return err
	}
	if err := hook(m.cut, version); err != nil {
		return err
	}
	_, err = s.ExecContext(ctx, m.dialect.expand(insertStep), version, st.name)
	return errors.Join(err, hook(m.after, version))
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

// appliedSchema returns the newest migration of a database that may have no tables.
func appliedSchema(ctx context.Context, db *sql.DB, d *dialect) (int, error) {
	var version int
	there, err := d.hasJournal(ctx, db)
	if !there || err != nil {
		return 0, d.typed(ctx, "read schema", "", err)
	}
	err = db.QueryRowContext(ctx, d.statement(schemaVersion)).Scan(&version)
	return version, d.typed(ctx, "read schema", "", err)
}

// Plan returns the schema that a database is at and the names of the migrations
// that [Open] would make. It changes nothing.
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
	if schema, err = appliedSchema(ctx, p.read, d); err != nil {
		return 0, nil, err
	}
	if open, err = stepsAfter(schema, dsn.Where()); err != nil {
		return schema, nil, err
	}
	added := 0
	if schema > 0 {
		added, err = additionsDone(ctx, p.read, d)
	}
	for _, s := range additiveSteps()[min(added, len(additiveSteps())):] {
		open = append(open, s.name)
	}
	return schema, open, d.typed(ctx, op, dsn.Where(), err)
}

const planOp = "plan migrations"

// stepsAfter returns the names of the migrations that follow a schema.
func stepsAfter(schema int, where string) (open []string, err error) {
	if schema > MaxSchemaVersion() {
		return nil, odb.Errorf(odb.Conflict, planOp, where, "%w", &odb.SchemaTooNew{At: schema, Supported: MaxSchemaVersion()})
	}
	for _, s := range steps()[min(schema, SchemaVersion()):] {
		open = append(open, s.name)
	}
	return open, nil
}
