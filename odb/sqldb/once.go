package sqldb

import (
	"context"
	"strings"
	"time"

	"signalbox.internal/odb"
)

// maxStoredAnswer holds the largest answer after its caller has encrypted it and encoded it in Base64.
const maxStoredAnswer = odb.MaxOnceAnswer * 3 / 2

// BeginOnce gives work to a holder unless it was done or somebody is at it; see [odb.Onces].
func (db *DB) BeginOnce(ctx context.Context, key, holder string, ttl time.Duration, again bool) (odb.Once, error) {
	const op = "begin once"
	if err := checkOnce(op, odb.Once{Key: key, Holder: holder}, ttl); err != nil {
		return odb.Once{}, err
	}
	var o odb.Once
	err := db.change(ctx, op, key, func(t *tx) error {
		if err := t.hold(holdOnce, key); err != nil {
			return err
		}
		claim := func() (there bool, err error) {
			if _, err := t.run(takeOnce, holder, ttl.Microseconds(), key, flag(again)); err != nil {
				return false, err
			}
			return t.once(key, &o)
		}
		there, err := claim()
		if err == nil && again && o.State == odb.OnceLost && o.Holder != holder {
			there, err = claim() // the earlier claim expired between the update and the read
		}
		if err != nil || there {
			return err
		}
		if _, err := t.run(insertOnce, key, holder, ttl.Microseconds()); err != nil {
			return err
		}
		_, err = t.once(key, &o)
		return err
	})
	return o, err
}

// once reads work and reports whether anybody has begun it.
func (t *tx) once(key string, o *odb.Once) (bool, error) {
	found, err := t.onceRows(readOnce, key)
	if err != nil || len(found) == 0 {
		return false, err
	}
	*o = found[0].Once
	return true, nil
}

func checkOnce(op string, o odb.Once, ttl time.Duration) error {
	var faults odb.Faults
	if o.Key == "" || strings.TrimSpace(o.Key) != o.Key || textFault(o.Key, odb.MaxOnceKey) != "" {
		faults.Add("/key", "%.250q is invalid; must be a string of at most %d characters without leading or trailing whitespace", o.Key, odb.MaxOnceKey)
	}
	if o.Holder == "" || textFault(o.Holder, maxLeaseHolder) != "" {
		faults.Add("/holder", "%.250q is invalid; must be a string of at most %d characters", o.Holder, maxLeaseHolder)
	}
	if ttl < time.Millisecond {
		faults.Add("/ttl", "must be at least 1ms, got %s", ttl)
	}
	if len(o.Answer) > maxStoredAnswer {
		faults.Add("/answer", "is too large: %d bytes, the limit is %d", len(o.Answer), maxStoredAnswer)
	}
	return faults.Err(op, o.Key)
}

// RenewOnce tells that the holder is still at it; see [odb.Onces].
func (db *DB) RenewOnce(ctx context.Context, o odb.Once, ttl time.Duration) error {
	const op = "renew once"
	if err := checkOnce(op, odb.Once{Key: o.Key, Holder: o.Holder}, ttl); err != nil {
		return err
	}
	return db.ofHolder(ctx, op, o, renewOnce, ttl.Microseconds(), o.Key, o.Holder)
}

// EndOnce notes that the work was done; see [odb.Onces].
func (db *DB) EndOnce(ctx context.Context, o odb.Once, keep time.Duration) error {
	const op = "end once"
	if err := checkOnce(op, o, keep); err != nil {
		return err
	}
	var answer any
	if len(o.Answer) > 0 {
		answer = db.dialect.long(string(o.Answer))
	}
	return db.ofHolder(ctx, op, o, endOnce, answer, keep.Microseconds(), o.Key, o.Holder)
}

// ofHolder runs a statement that changes the row while it is the holder's.
func (db *DB) ofHolder(ctx context.Context, op string, o odb.Once, s statement, args ...any) error {
	return db.change(ctx, op, o.Key, func(t *tx) error {
		if err := t.hold(holdOnce, o.Key); err != nil {
			return err
		}
		n, err := t.run(s, args...)
		if err != nil || n == 1 {
			return err
		}
		return odb.Errorf(odb.Conflict, op, o.Key, "another caller has since claimed the key")
	})
}

// DropOnce forgets work that was not done; see [odb.Onces].
func (db *DB) DropOnce(ctx context.Context, o odb.Once) error {
	return db.change(ctx, "drop once", o.Key, func(t *tx) error {
		if err := t.hold(holdOnce, o.Key); err != nil {
			return err
		}
		_, err := t.run(dropOnce, o.Key, o.Holder)
		return err
	})
}
