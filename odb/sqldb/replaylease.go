package sqldb

import (
	"context"
	"time"

	"signalbox.internal/odb"
)

// KeptLease is a lease whose time is kept by the leader of a log, and not by this database.
type KeptLease struct {
	Lease  odb.Lease     // name, holder and term
	Length time.Duration // that it has when it begins; 0: nobody holds it
}

// KeepLease writes down, in an [Operation], who has a lease from now on, or has it still.
// Conflict when it is neither this lease nor the one of the term before, or was dropped.
func (db *DB) KeepLease(ctx context.Context, k KeptLease) error {
	const op = "store lease"
	l := k.Lease
	return db.change(ctx, op, l.Name, func(t *tx) error {
		res, err := t.sql.ExecContext(ctx, `INSERT INTO odb_lease (name, holder, term, expires_us) VALUES (?, ?, ?, replay_now() + ?)
			ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, term = excluded.term, expires_us = excluded.expires_us
			WHERE term = excluded.term - 1 OR term = excluded.term AND holder = excluded.holder
				AND EXISTS (SELECT 1 FROM replay_lease k WHERE k.name = excluded.name AND k.length_us > 0)`,
			l.Name, l.Holder, l.Term, k.Length.Microseconds())
		if err != nil {
			return err
		}
		if n, err := res.RowsAffected(); err != nil || n == 0 {
			return odb.Errorf(odb.Conflict, op, l.Name, "the lease for term %d was lost; nothing was written", l.Term)
		}
		_, err = t.sql.ExecContext(ctx, `INSERT OR REPLACE INTO replay_lease (name, length_us) VALUES (?, ?)`, l.Name, k.Length.Microseconds())
		return err
	})
}

// DropLease writes down, in an [Operation], that nobody has a lease any more, if it is
// still this one.
func (db *DB) DropLease(ctx context.Context, l odb.Lease) error {
	err := db.change(ctx, "release lease", l.Name, func(t *tx) error {
		_, err := t.sql.ExecContext(ctx, `UPDATE replay_lease SET length_us = 0 WHERE name = ?
			AND EXISTS (SELECT 1 FROM odb_lease l WHERE l.name = ? AND l.holder = ? AND l.term = ?)`, l.Name, l.Name, l.Holder, l.Term)
		return err
	})
	if err != nil {
		return err
	}
	return db.ReleaseLease(ctx, l)
}

// FreeDecided is [DB.Free] in an [Operation]: it knows that these leases are held, though their
// rows look old.
func (db *DB) FreeDecided(ctx context.Context, keep odb.Retention, running int64, held []KeptLease) (odb.Storage, error) {
	return db.freeBut(ctx, keep, running, held, decidedRuns)
}

// FreeBut is [DB.FreeDecided], but also deletes undecided runs, as every release does for the first command format.
func (db *DB) FreeBut(ctx context.Context, keep odb.Retention, running int64, held []KeptLease) (odb.Storage, error) {
	return db.freeBut(ctx, keep, running, held, allRuns)
}

func (db *DB) freeBut(ctx context.Context, keep odb.Retention, running int64, held []KeptLease, expiry runExpiry) (odb.Storage, error) {
	for _, k := range held {
		if err := db.KeepLease(ctx, k); err != nil && odb.KindOf(err) != odb.Conflict {
			return odb.Storage{}, err
		}
	}
	out, err := db.free(ctx, keep, running, expiry)
	if err != nil {
		return out, err
	}
	return out, db.change(ctx, "free leases", "", func(t *tx) error {
		_, err := t.sql.ExecContext(ctx, `DELETE FROM replay_lease WHERE name NOT IN (SELECT name FROM odb_lease)`)
		return err
	})
}

// KeptLeases returns all leases.
func (r *Replica) KeptLeases(ctx context.Context) ([]KeptLease, error) {
	const op = "read leases"
	rows, err := r.read.db.QueryContext(ctx, `SELECT l.name, l.holder, l.term, COALESCE(k.length_us, 0)
		FROM odb_lease l LEFT JOIN replay_lease k ON k.name = l.name`)
	if err != nil {
		return nil, r.dialect.typed(ctx, op, r.where, err)
	}
	defer rows.Close()
	var all []KeptLease
	for rows.Next() {
		var k KeptLease
		var length int64
		if err := rows.Scan(&k.Lease.Name, &k.Lease.Holder, &k.Lease.Term, &length); err != nil {
			return nil, r.dialect.typed(ctx, op, r.where, err)
		}
		k.Length = time.Duration(length) * time.Microsecond
		all = append(all, k)
	}
	return all, r.dialect.typed(ctx, op, r.where, rows.Err())
}

// CheckLease returns an Invalid error for a lease that cannot be, or for a time that is
// too short.
func CheckLease(op string, l odb.Lease, ttl time.Duration) error { return checkLease(op, l, ttl) }
