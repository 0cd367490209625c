package sqldb

import (
	"context"
	"slices"
	"strings"

	"signalbox.internal/odb"
)

var _ odb.Durable = (*DB)(nil)

// Limits of names, in characters.
const (
	maxQueueName  = 64 // also of the IDs of channels and dead letters, and of cursor keys
	maxTopicName  = 400
	maxCursorName = 200
)

// Limits of work whose size the store chooses.
const (
	maxStepRows  = 1000
	maxStepBytes = 8 << 20
)

// slots limits how many sessions of a pool queues, dead letters and cursors may use or wait
// for, so that a backlog cannot starve leases and configuration changes. nil has no limit.
type slots chan struct{}

// newSlots grants half of a pool, rounded up if it only reads.
func newSlots(p *pool, roundUp int) slots {
	return make(slots, max(1, (p.db.Stats().MaxOpenConnections+roundUp)/2))
}

func (s slots) run(ctx context.Context, op, key string, work func() error) error {
	if s == nil || replayOf(ctx) != nil {
		return work()
	}
	select {
	case s <- struct{}{}:
		defer func() { <-s }()
		return work()
	case <-ctx.Done():
		return odb.Errorf(odb.Unavailable, op, key, "%w", ctx.Err())
	}
}

// durableTx is a transaction on the tables of [odb.Durable].
type durableTx struct {
	*tx
	schema int
	now    int64 // the database's clock at its start
}

func (t *tx) durable(work func(*durableTx) error) error {
	d := &durableTx{tx: t}
	if err := t.one(beginDurable, nil, &d.schema, &d.now); err != nil {
		return err
	}
	return work(d)
}

// changeDurable is [DB.change] within the limit on sessions. It flushes deferred writes.
func (db *DB) changeDurable(ctx context.Context, op, key string, work func(*durableTx) error) error {
	return db.writeSlots.run(ctx, op, key, func() error {
		return db.change(withBriefLocks(ctx), op, key, func(t *tx) error {
			if err := t.durable(work); err != nil {
				return err
			}
			return t.flush()
		})
	})
}

// lookDurable is [DB.look] within the limit on sessions.
func (db *DB) lookDurable(ctx context.Context, op, key string, work func(*durableTx) error) error {
	return db.readSlots.run(ctx, op, key, func() error {
		return db.look(ctx, op, key, func(t *tx) error { return t.durable(work) })
	})
}

// require raises the schema number before a write to that schema's tables. The number is lower only
// while [Config.AsItIs] defers the migration, and the previous release, which may take over again,
// ignores the tables of a higher schema.
func (t *durableTx) require(schema int) {
	for t.schema < schema {
		t.schema++
		t.later(write{s: insertVersion, args: []any{int64(t.schema)}, what: "raise the schema"})
	}
}

// queue defers a statement until the transaction flushes.
func (t *durableTx) queue(s statement, args ...any) {
	t.require(durableSchema)
	t.later(write{s: s, args: args, what: "write"})
}

// insertAll defers the insertion of rows, several per statement if the database supports that.
func (t *durableTx) insertAll(one, several statement, rows [][]any) {
	for _, row := range t.insertGroups(several, rowsAtOnce, rows) {
		t.queue(one, row...)
	}
}

// insertGroups defers as many executions of an insert of size rows as possible, and returns the remaining rows.
func (t *durableTx) insertGroups(insert statement, size int, rows [][]any) (rest [][]any) {
	for t.pool.stmts[insert] != nil && len(rows) >= size {
		t.queue(insert, slices.Concat(rows[:size]...)...)
		rows = rows[size:]
	}
	return rows
}

// bytes binds an opaque value. An empty one is NULL, as it would be on Oracle.
func (t *durableTx) bytes(b []byte) any {
	if len(b) == 0 {
		b = nil
	}
	if b == nil && t.d.bytes == nil {
		return nil
	}
	return t.d.blob(b)
}

// validName reports whether every database stores and compares a name unchanged.
func validName(name string, limit int) bool {
	return name != "" && strings.TrimSpace(name) == name && textFault(name, limit) == ""
}

func checkName(faults *odb.Faults, pointer, name string, limit int) {
	if !validName(name, limit) {
		faults.Add(pointer, "%.80q is invalid; must be 1 to %d characters without leading or trailing whitespace", name, limit)
	}
}

// checkSize returns the size that a value counts for in a batch.
func checkSize(faults *odb.Faults, pointer string, value []byte, limit int) int {
	if len(value) > limit+odb.EncryptionOverhead {
		faults.Add(pointer, "is too large: %d bytes, the limit is %d", len(value), limit)
	}
	return max(0, len(value)-odb.EncryptionOverhead)
}

func checkBatch(faults *odb.Faults, items, bytes int) {
	if items > odb.MaxBatch || bytes > odb.MaxBatchBytes {
		faults.Add("", "the batch is too large: %d items with %d bytes, the limit is %d items with %d bytes", items, bytes, odb.MaxBatch, odb.MaxBatchBytes)
	}
}
