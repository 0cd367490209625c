package sqldb

import (
	"context"
	"database/sql"
	"time"

	"signalbox.internal/odb"
)

const (
	// idleLock is how long a lock must have been free to be removed: whoever is taking it has
	// come to an end by then.
	idleLock = time.Hour
	// lostOnce is how long work is remembered whose holder was lost.
	lostOnce = 30 * 24 * time.Hour
)

// freeLocks removes the locks that nobody has taken for a while, and remembers the highest
// term that one of them had.
func (db *DB) freeLocks(ctx context.Context) error {
	return db.freePages(ctx, "free locks", func(t *tx) (int, error) {
		var old []odb.Lease
		var highest int64
		err := t.each(oldLocks, []any{idleLock.Microseconds(), freeRows}, func(rows *sql.Rows) error {
			var l odb.Lease
			err := rows.Scan(&l.Name, &l.Term)
			old, highest = append(old, l), max(highest, l.Term)
			return err
		})
		if err != nil || len(old) == 0 {
			return 0, err
		}
		if err := t.seedLockFloor(); err != nil {
			return 0, err
		}
		if _, err := t.run(raiseLocks, highest, highest); err != nil {
			return 0, err
		}
		for _, l := range old {
			t.later(write{s: dropLock, args: []any{l.Name, l.Term, idleLock.Microseconds()}, what: "remove lock " + l.Name})
		}
		return len(old), t.flush()
	})
}

// expiredOnce selects the once records that can be removed; its argument is [lostOnce].
const expiredOnce = ` WHERE until_us < {NOW} AND (state = 'done' OR until_us < {NOW} - ?)`

// spareOnces counts the once records, and those that [DB.freeOnces] would remove.
func (t *tx) spareOnces() (odb.Stored, error) {
	out := odb.Stored{What: "once"}
	var keys, answers *int64
	if err := t.one(onceCost, nil, &keys, &answers, &out.Kept); err != nil {
		return out, err
	}
	out.Bytes = sum(keys, answers) + out.Kept*rowBytes
	err := t.one(countOldOnces, []any{lostOnce.Microseconds()}, &out.Spare)
	return out, err
}

// freeOnces removes work whose answer need not be kept any more.
func (db *DB) freeOnces(ctx context.Context) error {
	return db.freePages(ctx, "free idempotency results", func(t *tx) (n int, err error) {
		err = t.each(oldOnces, []any{lostOnce.Microseconds(), freeRows}, func(rows *sql.Rows) error {
			var key, holder string
			err := rows.Scan(&key, &holder)
			t.later(write{s: forgetOnce, args: []any{key, holder}, what: "remove idempotency key " + key})
			n++
			return err
		})
		if err != nil {
			return 0, err
		}
		return n, t.flush()
	})
}

// freePages removes up to freeRows rows a transaction, until there are fewer.
func (db *DB) freePages(ctx context.Context, op string, page func(*tx) (int, error)) error {
	for n := freeRows; n == freeRows; {
		err := db.change(ctx, op, "", func(t *tx) (err error) {
			n, err = page(t)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
