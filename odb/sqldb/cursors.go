package sqldb

import (
	"context"
	"database/sql"
	"regexp"
	"sync"

	"signalbox.internal/odb"
)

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
	return db.changeDurable(ctx, op, name, func(t *durableTx) error {
		if err := t.checkFence(op, name, fence); err != nil {
			return err
		}
		for _, e := range entries {
			t.queue(deleteCursorEntry, name, e.Key)
			if len(e.Value) > 0 {
				t.queue(insertCursorEntry, name, e.Key, t.now, t.bytes(e.Value))
			}
		}
		return t.adding()
	})
}

// ReadCursor implements [odb.Cursors].
func (db *DB) ReadCursor(ctx context.Context, name, after string, limit int) (entries []odb.CursorEntry, err error) {
	if !validName(name, maxCursorName) {
		return nil, nil
	}
	err = db.lookDurable(ctx, "read cursor", name, func(t *durableTx) error {
		entries, err = t.readCursor(name, after, pageSize(limit, max(limit, 1)))
		return err
	})
	return entries, err
}

func (t *durableTx) readCursor(name, after string, limit int64) (entries []odb.CursorEntry, err error) {
	if after == "" {
		after = "-" // sorts before every key, and is not NULL on Oracle
	}
	err = t.each(readCursor, []any{name, after, limit}, func(rows *sql.Rows) error {
		var e odb.CursorEntry
		err := rows.Scan(&e.Key, &e.Value)
		entries = append(entries, e)
		return err
	})
	return entries, err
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
