package sqldb

import (
	"context"
	"database/sql"
	"math"
	"time"

	"signalbox.internal/odb"
)

const (
	// idleLock is how long a lock must have been free to be removed: whoever is taking it has
	// come to an end by then.
	idleLock = time.Hour
	// replayedLostOnce is the age at which a replayed [DB.Free] removes a lost once record. Replicas of
	// all releases must agree on it, so such records are renewed first; see [Replica.OncesToRenew].
	replayedLostOnce = 30 * 24 * time.Hour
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

// expiredOnce selects the once records that can be removed; its argument is [tx.lostOnceAge].
const expiredOnce = ` WHERE until_us < {NOW} AND (state = 'done' OR until_us < {NOW} - ?)`

// lostOnceAge returns the age in microseconds at which a lost once record is removed. Outside a replay,
// no record reaches it.
func (t *tx) lostOnceAge() int64 {
	if replayOf(t.ctx) != nil {
		return replayedLostOnce.Microseconds()
	}
	return time.Duration(math.MaxInt64).Microseconds()
}

// OncesToRenew returns the keys and holders of lost once records that a replayed [DB.Free] would remove
// within 15 days. To retain them, renew them for a millisecond, and repeat until none is returned.
func (r *Replica) OncesToRenew(ctx context.Context) ([]odb.Once, error) {
	const op = "read lost idempotency keys"
	rows, err := r.read.db.QueryContext(ctx, `SELECT name, holder FROM odb_once WHERE state = 'begun'
		AND until_us < (SELECT MAX(at_us, replay_now()) FROM replay_position) - ? LIMIT ?`, replayedLostOnce.Microseconds()/2, freeRows)
	if err != nil {
		return nil, r.dialect.typed(ctx, op, r.where, err)
	}
	defer rows.Close()
	var all []odb.Once
	for rows.Next() {
		var o odb.Once
		if err := rows.Scan(&o.Key, &o.Holder); err != nil {
			return nil, r.dialect.typed(ctx, op, r.where, err)
		}
		all = append(all, o)
	}
	return all, r.dialect.typed(ctx, op, r.where, rows.Err())
}

// spareOnces counts the once records, and those that [DB.freeOnces] would remove.
func (t *tx) spareOnces() (odb.Stored, error) {
	out := odb.Stored{What: "once"}
	var keys, answers *int64
	if err := t.one(onceCost, nil, &keys, &answers, &out.Kept); err != nil {
		return out, err
	}
	out.Bytes = sum(keys, answers) + out.Kept*rowBytes
	err := t.one(countOldOnces, []any{t.lostOnceAge()}, &out.Spare)
	return out, err
}

// freeOnces removes work whose answer need not be kept any more.
func (db *DB) freeOnces(ctx context.Context) error {
	return db.freePages(ctx, "free idempotency results", func(t *tx) (n int, err error) {
		err = t.each(oldOnces, []any{t.lostOnceAge(), freeRows}, func(rows *sql.Rows) error {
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
