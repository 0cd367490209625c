package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"regexp"
	"sync"

	"signalbox.internal/odb"
)

// beforeCursorKeys sorts before every key. Unlike the empty string, it is not NULL on Oracle.
const beforeCursorKeys = "-"

var cursorKey = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[a-z0-9_]{1,64}$`) })

// CheckCursor returns an Invalid error for entries that no store accepts.
func CheckCursor(name string, entries []odb.CursorEntry) error {
	var faults odb.Faults
	checkName(&faults, "/name", name, maxCursorName)
	bytes := 0
	for _, e := range entries {
		if !cursorKey().MatchString(e.Key) {
			faults.Add("/key", "%.80q is invalid; must be 1 to 64 lowercase letters, digits and underscores", e.Key)
		}
		bytes += checkSize(&faults, "/value", e.Value, odb.MaxCursorValue)
		if len(faults) > 0 {
			break
		}
	}
	checkBatch(&faults, len(entries), bytes)
	return faults.Err("write cursor", name)
}

// WriteCursor implements [odb.Cursors]. The lease stays locked until the write commits. Its
// expiry does not matter, because no other holder can have written before the term changes.
func (db *DB) WriteCursor(ctx context.Context, name string, fence odb.Lease, entries []odb.CursorEntry) error {
	const op = "write cursor"
	if err := CheckCursor(name, entries); err != nil {
		return err
	}
	if len(entries) == 1 && db.tryUpsertEntry(ctx, name, fence, entries[0]) {
		return nil
	}
	return db.changeDurable(ctx, op, name, func(t *durableTx) error {
		if err := t.checkFence(op, name, fence); err != nil {
			return err
		}
		for _, e := range entries {
			t.putCursorEntry(name, e)
		}
		return nil
	})
}

// tryUpsertEntry stores an entry with one statement instead of a transaction of six, because an integration does so
// before each request. If it returns false, the transaction must follow: that waits, retries or reports the cause.
func (db *DB) tryUpsertEntry(ctx context.Context, name string, fence odb.Lease, e odb.CursorEntry) (stored bool) {
	upsert := db.write.stmts[upsertFencedEntry]
	if upsert == nil || len(e.Value) == 0 || replayOf(ctx) != nil || db.usable(ctx) != nil {
		return false
	}
	db.finishMigration(ctx)
	var changed int64
	err := db.writeSlots.run(ctx, "write cursor", name, func() error {
		result, err := upsert.ExecContext(ctx, name, e.Key, e.Value, fence.Name, fence.Holder, fence.Term, durableSchema)
		if err == nil {
			changed, err = result.RowsAffected()
		}
		return err
	})
	return err == nil && changed == 1
}

// putCursorEntry replaces or deletes an entry. An upsert leaves the index unchanged, so it writes fewer pages.
func (t *durableTx) putCursorEntry(name string, e odb.CursorEntry) {
	if len(e.Value) > 0 && t.pool.stmts[upsertCursorEntry] != nil {
		t.queue(upsertCursorEntry, name, e.Key, t.now, t.bytes(e.Value))
		return
	}
	t.queue(deleteCursorEntry, name, e.Key)
	if len(e.Value) > 0 {
		t.queue(insertCursorEntry, name, e.Key, t.now, t.bytes(e.Value))
	}
}

// ReadCursor implements [odb.Cursors].
func (db *DB) ReadCursor(ctx context.Context, name, after string, limit int) (entries []odb.CursorEntry, err error) {
	if !validName(name, maxCursorName) {
		return nil, nil
	}
	const op = "read cursor"
	size := pageSize(limit, max(limit, 1))
	needsSettings := after != "" && db.dialect.replan != nil
	if !needsSettings && replayOf(ctx) == nil {
		return db.queryCursor(ctx, op, name, after, size)
	}
	err = db.lookDurable(ctx, op, name, func(t *durableTx) error {
		entries, err = t.readCursor(name, after, size)
		return err
	})
	return entries, err
}

// queryCursor reads a page without a transaction, because every node polls some small cursors, and each message of an
// integration reads one entry. On PostgreSQL, a page after the first needs [postgresDurableSettings], or it could sort
// the rest of a large cursor.
func (db *DB) queryCursor(ctx context.Context, op, name, after string, limit int64) (entries []odb.CursorEntry, err error) {
	err = db.readSlots.run(ctx, op, name, func() error {
		err := db.query(ctx, readCursor, []any{name, cmp.Or(after, beforeCursorKeys), limit}, func(rows *sql.Rows) (err error) {
			entries = nil
			for err == nil && rows.Next() {
				entries, err = appendCursorEntry(entries, rows)
			}
			return err
		})
		return db.dialect.typed(ctx, op, name, err)
	})
	return entries, err
}

func (t *durableTx) readCursor(name, after string, limit int64) (entries []odb.CursorEntry, err error) {
	err = t.each(readCursor, []any{name, cmp.Or(after, beforeCursorKeys), limit}, func(rows *sql.Rows) (err error) {
		entries, err = appendCursorEntry(entries, rows)
		return err
	})
	return entries, err
}

func appendCursorEntry(entries []odb.CursorEntry, rows *sql.Rows) ([]odb.CursorEntry, error) {
	var e odb.CursorEntry
	err := rows.Scan(&e.Key, &e.Value)
	return append(entries, e), err
}

// CursorNames implements [odb.Cursors].
func (db *DB) CursorNames(ctx context.Context) (names []string, err error) {
	err = db.lookDurable(ctx, "list cursors", "", func(t *durableTx) error {
		names, err = t.cursorNames()
		return err
	})
	return names, err
}

// cursorNames skips from name to name, so its cost does not depend on the number of entries.
func (t *durableTx) cursorNames() (names []string, err error) {
	var name sql.NullString
	for err = t.one(firstCursor, nil, &name); err == nil && name.Valid; err = t.one(nextCursor, []any{name.String}, &name) {
		names = append(names, name.String)
	}
	return names, err
}

// DeleteCursor implements [odb.Cursors].
func (db *DB) DeleteCursor(ctx context.Context, name string) error {
	if !validName(name, maxCursorName) {
		return nil
	}
	return db.changeDurable(ctx, "delete cursor", name, func(t *durableTx) error {
		t.queue(deleteCursor, name)
		return nil
	})
}
