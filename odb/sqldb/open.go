package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"signalbox.internal/odb"
)

// Config says which database to open.
type Config struct {
	DSN string       // see [odb.ParseDSN]; required
	Log *slog.Logger // nil means slog.Default()
	// AsItIs reports whether migrations are forbidden; nil allows them. Open then rejects a database
	// whose tables are not up to date. If only its schema number is not, the first write after AsItIs
	// has turned false raises it.
	AsItIs func() bool
	// Clock judges the certificate of a database server, and tells the time where the database
	// is a file. nil means the clock of the system.
	Clock func() time.Time

	openerOf func(dsn odb.DSN) (*dialect, opener) // for tests: what speaks to other databases
	replica  bool                                 // see [OpenReplicaAsItIs]
}

// DB is a database that keeps an ODB. It implements [odb.Store]; any number of
// goroutines, and any number of processes on the same database, may use it.
type DB struct {
	dialect  *dialect
	write    *pool
	read     *pool
	polls    *sql.DB   // for what is asked every second; may be that of read
	sessions *sessions // nil: it has none
	where    string    // file or host, for people
	log      *slog.Logger
	closed   atomic.Bool
	deferred atomic.Pointer[migrator] // see finishMigration

	writeSlots, readSlots slots

	// Shorter in tests.
	patience  time.Duration // how long a write waits while a copy runs
	freezeFor time.Duration // how long a freeze lasts that is not renewed

	// For tests: called before each statement of a transaction.
	ran func(statement)
}

var _ odb.Store = (*DB)(nil)

// pools is what an opener of a dialect returns.
type pools struct {
	write, read *sql.DB
	poll        *sql.DB   // nil: read does that too
	sessions    *sessions // nil: there is no server
	where       string
}

func (p pools) close() error {
	errs := []error{p.write.Close(), p.read.Close()}
	if p.poll != nil {
		errs = append(errs, p.poll.Close())
	}
	return errors.Join(errs...)
}

// Open opens the database of cfg.DSN and brings its tables up to date; several
// programs may do so at once. It refuses a database whose tables are newer than
// this program knows.
func Open(ctx context.Context, cfg Config) (*DB, error) {
	dsn, err := odb.ParseDSN(cfg.DSN)
	if err != nil {
		return nil, odb.Errorf(odb.Invalid, "open ODB", "", "the DSN %w", err)
	}
	find := cfg.openerOf
	if find == nil {
		find = func(dsn odb.DSN) (*dialect, opener) { return openerOf(dsn, cfg.Clock) }
	}
	d, open := find(dsn)
	p, err := open(ctx, dsn)
	if err != nil {
		return nil, d.typed(ctx, "open ODB", dsn.Where(), d.unwritable(dsn.Where(), err))
	}
	db := &DB{patience: usualPatience, freezeFor: usualFreeze, dialect: d, where: p.where, polls: p.poll, sessions: p.sessions, log: cmp.Or(cfg.Log, slog.Default()).With("component", "odb")}
	m := &migrator{db: p.write, dialect: d, steps: steps(), log: db.log, asItIs: cfg.AsItIs, mayChangeTables: cfg.replica}
	deferred, err := m.open(ctx)
	if err != nil {
		return nil, errors.Join(d.typed(ctx, "migrate ODB", p.where, d.unwritable(p.where, err)), p.close())
	}
	if deferred {
		db.deferred.Store(m)
	}
	preparing, err := prepareLazily(ctx, p.write, d)
	if err == nil {
		db.write, err = newPool(preparing, p.write, d, true)
	}
	if err != nil {
		return nil, errors.Join(d.typed(ctx, "open ODB", p.where, err), p.close())
	}
	if db.read, err = newPool(preparing, p.read, d, false); err != nil {
		return nil, errors.Join(d.typed(ctx, "open ODB", p.where, err), db.write.close(), p.close())
	}
	db.writeSlots, db.readSlots = newSlots(db.write, 0), newSlots(db.read, 1)
	return db, nil
}

// opener opens the pools of a database.
type opener func(ctx context.Context, dsn odb.DSN) (pools, error)

// openerOf returns what speaks to the database of a DSN, by a clock; nil is the system's.
func openerOf(dsn odb.DSN, clock func() time.Time) (*dialect, opener) {
	at := func(open func(context.Context, odb.DSN, func() time.Time) (pools, error)) opener {
		return func(ctx context.Context, dsn odb.DSN) (pools, error) { return open(ctx, dsn, clock) }
	}
	switch dsn.Kind {
	case "postgres":
		return postgresDialect(), at(openPostgres)
	case "mysql":
		return mysqlDialect(), at(openMySQL)
	case "oracle":
		return oracleDialect(), at(openOracle)
	default: // ParseDSN knows no other
		if clock != nil {
			return sqliteAt(clock)
		}
		return sqliteDialect(), func(ctx context.Context, dsn odb.DSN) (pools, error) { return openSQLite(ctx, dsn.File) }
	}
}

// Close ends all use of the database; later calls are Unavailable.
func (db *DB) Close() error {
	db.closed.Store(true)
	err := errors.Join(db.read.close(), db.write.close())
	if db.polls != nil {
		err = errors.Join(err, db.polls.Close())
	}
	return db.dialect.typed(context.Background(), "close ODB", db.where, err)
}

// Info says which database this is.
func (db *DB) Info(ctx context.Context) (odb.StoreInfo, error) {
	const op = "read ODB version"
	info := odb.StoreInfo{Kind: db.dialect.name, Where: db.where}
	err := db.look(ctx, op, db.where, func(t *tx) error {
		if err := t.sql.QueryRowContext(ctx, db.dialect.version).Scan(&info.Version); err != nil {
			return err
		}
		return t.one(schemaVersion, nil, &info.Schema)
	})
	return info, err
}
