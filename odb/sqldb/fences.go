package sqldb

import (
	"context"

	"signalbox.internal/odb"
)

// AdvanceFences makes the next term of every lock, known or not, exceed the highest term
// of any lock by more than margin, and exceed floor. No node may be using the database.
func (db *DB) AdvanceFences(ctx context.Context, margin, floor int64) error {
	return db.change(ctx, "advance lock fences", "", func(t *tx) error {
		if err := t.seedLockFloor(); err != nil {
			return err
		}
		var highest int64
		if err := t.one(highestLock, nil, &highest); err != nil {
			return err
		}
		_, err := t.run(advanceLocks, max(floor, highest+max(0, margin)))
		return err
	})
}

// ExpireLeases makes every lease and lock available at once, and retains their terms. No node may be
// using the database.
func (db *DB) ExpireLeases(ctx context.Context) error {
	return db.change(ctx, "expire leases", "", func(t *tx) error {
		_, err := t.run(expireLeases)
		return err
	})
}

// seedLockFloor creates the row whose term is the starting point of new locks.
func (t *tx) seedLockFloor() error {
	_, known, err := t.lease(odb.LockPrefix)
	if err == nil && !known {
		_, err = t.run(seedLease, odb.LockPrefix, 0)
	}
	return err
}
