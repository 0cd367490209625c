package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb/writebehind"
)

// Replica is a SQLite database that only [Replica.Replay] changes: what replayed the
// same operations holds the same rows. Its reading methods are those of a [DB]; the
// writing ones belong into an [Operation].
type Replica struct {
	*DB
	moment *atomic.Int64 // the time of the operation at work, in microseconds
	files  *writebehind.Files
}

// Operation is one that a log tells to make.
type Operation struct {
	Position uint64    // in the log; what is not above [Replica.Position] is left out
	ID       string    // unique; one that was made within [KeptOutcomes] is not made again
	At       time.Time // the clock of whoever planned it; only [DB.StepTime] sets the time back
	// Do makes it with the methods of db, whose transactions join that of the replay when
	// they get this context. What it returns is the operation's outcome, also when it was
	// refused.
	Do func(ctx context.Context, db *DB) []byte
}

// KeptOutcomes is how long the outcome of an operation is remembered, by the time of
// the operations.
const KeptOutcomes = time.Hour

// The tables of a replica beside those of the ODB. They are no content: no dump and no
// checksum has them.
const replayTables = `
	CREATE TABLE IF NOT EXISTS replay_position (id INTEGER PRIMARY KEY CHECK (id = 1), position INTEGER NOT NULL, at_us INTEGER NOT NULL) STRICT;
	INSERT INTO replay_position (id, position, at_us) VALUES (1, 0, 0) ON CONFLICT DO NOTHING;
	CREATE TABLE IF NOT EXISTS replay_outcome (id TEXT PRIMARY KEY, at_us INTEGER NOT NULL, outcome BLOB NOT NULL) STRICT, WITHOUT ROWID;
	CREATE TABLE IF NOT EXISTS replay_lease (name TEXT PRIMARY KEY, length_us INTEGER NOT NULL) STRICT, WITHOUT ROWID;
	CREATE INDEX IF NOT EXISTS replay_outcome_age ON replay_outcome (at_us)`

// OpenReplica opens a replica's file, or makes it. clock tells the time for what is
// read; nothing that is stored depends on it. What is replayed gets to the disk some time
// later: a crash takes the newest operations.
func OpenReplica(ctx context.Context, path string, clock func() time.Time, log *slog.Logger) (*Replica, error) {
	return OpenReplicaAsItIs(ctx, path, clock, log, nil)
}

// OpenReplicaAsItIs is [OpenReplica] with [Config.AsItIs], except that it creates or migrates a file
// that is not usable as it is.
func OpenReplicaAsItIs(ctx context.Context, path string, clock func() time.Time, log *slog.Logger, asItIs func() bool) (*Replica, error) {
	if err := writebehind.Recover(path); err != nil {
		return nil, odb.Errorf(odb.Unavailable, "open replica", path, "%w", err)
	}
	r := &Replica{moment: new(atomic.Int64), files: writebehind.New("replica-" + odb.NewID())}
	d := sqliteDialect()
	d.damage.replaceable.Store(true)
	d.now = "replay_now()"
	open := func(ctx context.Context, dsn odb.DSN) (pools, error) {
		return openSQLiteWith(ctx, dsn.File, sqliteOptions{
			synchronous: "normal", // what a power cut takes is replayed
			files:       r.files.Name(),
			more:        []string{"wal_autocheckpoint(2000)"}, // some MB in memory: a page that changes often is written rarely
			prepare: func(c *sqlite3.Conn, writes bool) error {
				return c.CreateFunction("replay_now", 0, sqlite3.INNOCUOUS, func(ctx sqlite3.Context, _ ...sqlite3.Value) {
					now := clock().UnixMicro()
					if at := r.moment.Load(); writes && at != 0 {
						now = at
					}
					ctx.ResultInt64(now)
				})
			},
		})
	}
	db, err := Open(ctx, Config{DSN: "sqlite:" + path, Log: log, AsItIs: asItIs, replica: true, openerOf: func(odb.DSN) (*dialect, opener) { return d, open }})
	if err != nil {
		r.files.Close()
		return nil, err
	}
	r.DB = db
	if _, err = db.write.db.ExecContext(ctx, replayTables); err == nil {
		err = r.files.Save() // PlanReplica reads the schema from the disk
	}
	if err != nil {
		return nil, errors.Join(d.typed(ctx, "open replica", path, d.unwritable(path, err)), r.Close()) //nolint:contextcheck // it has none
	}
	return r, nil
}

// Close ends the use of the replica. All that was replayed is on the disk then.
func (r *Replica) Close() error {
	defer r.files.Close()
	return r.DB.Close()
}

// Size returns how many bytes the content takes.
func (r *Replica) Size(ctx context.Context) (int64, error) {
	size, free, err := r.fileSize(ctx)
	return size - free, r.dialect.typed(ctx, "read size", r.where, err)
}

// Save returns when all that was replayed is on the disk.
func (r *Replica) Save(ctx context.Context) error {
	err := r.files.Save()
	return r.dialect.typed(ctx, "save replica", r.where, r.dialect.unwritable(r.where, err))
}

// Position returns where in the log the replica is, and the time of that operation.
func (r *Replica) Position(ctx context.Context) (position uint64, at time.Time, err error) {
	var n, us int64
	err = r.read.db.QueryRowContext(ctx, `SELECT position, at_us FROM replay_position`).Scan(&n, &us)
	return uint64(n), moment(us), r.dialect.typed(ctx, "read position", r.where, err)
}

// Replay makes operations in their order, all in one transaction, and returns their
// outcomes; of those that are not above the position the one that is remembered. One that the data refuse has
// changed nothing and is an outcome like any other. An error is one of this machine, such
// as a full disk: then nothing of all this happened. One call at a time.
func (r *Replica) Replay(ctx context.Context, operations []Operation) ([][]byte, error) {
	const op = "replay operations"
	r.finishMigration(ctx)
	t, err := r.write.db.BeginTx(ctx, nil)
	if err != nil {
		return nil, r.dialect.typed(ctx, op, r.where, r.dialect.unwritable(r.where, err))
	}
	defer t.Rollback() //nolint:errcheck // after a commit it does nothing
	p := &replay{db: r.DB, sql: t, moment: r.moment}
	defer r.moment.Store(0)
	outcomes, err := p.all(ctx, operations)
	if err == nil {
		err = t.Commit()
	}
	if r.dialect.damage.tolerates(err) && !usesTombstones(ctx) {
		_ = t.Rollback()
		return r.Replay(withTombstones(ctx), operations)
	}
	if err != nil {
		return nil, r.dialect.typed(ctx, op, r.where, r.dialect.unwritable(r.where, err))
	}
	return outcomes, nil
}

// replay is a transaction that others join.
type replay struct {
	db     *DB
	sql    *sql.Tx
	moment *atomic.Int64
	seed   string // of the ids of the operation at work
	ids    int    // that were made of it
	fault  error  // of this machine: nothing goes on after it
}

func (p *replay) all(ctx context.Context, operations []Operation) ([][]byte, error) {
	var position, last int64
	if err := p.sql.QueryRowContext(ctx, `SELECT position, at_us FROM replay_position`).Scan(&position, &last); err != nil {
		return nil, err
	}
	outcomes := make([][]byte, len(operations))
	for i, o := range operations {
		var err error
		if int64(o.Position) <= position {
			if outcomes[i], _, err = p.recall(ctx, o.ID, last); err != nil {
				return nil, err
			}
			continue
		}
		position, last = int64(o.Position), max(last+1, o.At.UnixMicro())
		p.moment.Store(last)
		if outcomes[i], err = p.once(ctx, o, last); err != nil {
			return nil, fmt.Errorf("operation %d: %w", o.Position, err)
		}
		last = p.moment.Load() // see DB.StepTime
	}
	if _, err := p.sql.ExecContext(ctx, `DELETE FROM replay_outcome WHERE at_us < ?`, last-KeptOutcomes.Microseconds()); err != nil {
		return nil, err
	}
	_, err := p.sql.ExecContext(ctx, `UPDATE replay_position SET position = ?, at_us = ?`, position, last)
	return outcomes, err
}

// once makes an operation, unless that was done: then it returns what came of it.
func (p *replay) once(ctx context.Context, o Operation, at int64) ([]byte, error) {
	outcome, made, err := p.recall(ctx, o.ID, at)
	if made || err != nil {
		return outcome, err
	}
	p.seed, p.ids = o.ID, 0
	outcome = o.Do(context.WithValue(ctx, replayKey{}, p), p.db)
	if p.fault != nil {
		return nil, p.fault
	}
	_, err = p.sql.ExecContext(ctx, `INSERT OR REPLACE INTO replay_outcome (id, at_us, outcome) VALUES (?, ?, ?)`, o.ID, p.moment.Load(), append([]byte{}, outcome...))
	return outcome, err
}

// recall returns what came of an operation that was made not long before at.
func (p *replay) recall(ctx context.Context, id string, at int64) (outcome []byte, made bool, err error) {
	err = p.sql.QueryRowContext(ctx, `SELECT outcome FROM replay_outcome WHERE id = ? AND at_us >= ?`, id, at-KeptOutcomes.Microseconds()).Scan(&outcome)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, false, nil
	}
	return outcome, err == nil, err
}

type replayKey struct{}

// replayOf returns the replay that an operation belongs to; nil for any other call.
func replayOf(ctx context.Context) *replay {
	p, _ := ctx.Value(replayKey{}).(*replay)
	return p
}

// attempt runs work as a transaction within that of the replay.
func (p *replay) attempt(ctx context.Context, work func(*tx) error) error {
	if p.fault != nil {
		return p.fault
	}
	if _, err := p.sql.ExecContext(ctx, `SAVEPOINT attempt`); err != nil {
		p.fault = err
		return err
	}
	err := work(&tx{ctx: ctx, sql: p.sql, pool: p.db.write, d: p.db.dialect, ran: p.db.ran})
	if p.ofMachine(ctx, err) {
		p.fault = err
		return err
	}
	end := `RELEASE attempt`
	if err != nil {
		end = `ROLLBACK TO attempt; RELEASE attempt`
	}
	if _, eerr := p.sql.ExecContext(ctx, end); eerr != nil {
		p.fault = eerr
		return eerr
	}
	return err
}

// ofMachine reports whether an error would not meet every replica: it says nothing about
// the operation.
func (p *replay) ofMachine(ctx context.Context, err error) bool {
	if err == nil {
		return false
	}
	switch p.db.dialect.classOf(err) {
	case classRetry, classAway, classTurned, classFull, classForeign:
		return true
	case classOther, classUnique, classInUse, classText:
	}
	return ctx.Err() != nil || errors.Is(err, sqlite3.NOMEM) || errors.Is(err, sqlite3.INTERRUPT) || errors.Is(err, sql.ErrConnDone) || errors.Is(err, sql.ErrTxDone)
}

// newID makes an id. In a replay each replica makes the same one.
func newID(ctx context.Context) string {
	p := replayOf(ctx)
	if p == nil {
		return odb.NewID()
	}
	p.ids++
	return odb.DerivedID(instant(p.moment.Load()), p.seed, p.ids)
}
