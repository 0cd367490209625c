package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"signalbox.internal/odb"
)

// How much is removed in one transaction, so that changes get in between.
const (
	freeRows      = 500
	freeRevisions = 5000
	freePackages  = 20
)

// Free removes what a retention lets go; see [odb.Past]. Several may do it at once:
// where a log begins is moved by one of them, and what is before it is removed by
// any, also after one that died.
func (db *DB) Free(ctx context.Context, keep odb.Retention, running int64) (odb.Storage, error) {
	return db.free(ctx, keep, running, decidedRuns)
}

func (db *DB) free(ctx context.Context, keep odb.Retention, running int64, expiry runExpiry) (odb.Storage, error) {
	const op = "free storage"
	if err := keep.Validate(); err != nil {
		return odb.Storage{}, err
	}
	var s spare
	var out odb.Storage
	err := db.look(ctx, op, db.where, func(t *tx) (err error) {
		s, out, err = t.spare(keep, running, expiry)
		return err
	})
	if err != nil {
		return out, err
	}
	if err := errors.Join(db.freeHistory(ctx, s), db.freeAudit(ctx, s), db.freeRuns(ctx, s.toRuns, expiry), db.freeLocks(ctx), db.freeOnces(ctx)); err != nil {
		return out, err
	}
	if err := db.freePackages(ctx, keep, &out.Stored[0]); err != nil {
		return out, err
	}
	if db.dialect.name == "sqlite" && replayOf(ctx) == nil {
		db.restoreReserve(ctx)
		if err := db.compact(ctx, truncateWAL); err != nil && !db.lowOnDisk() { // compacting needs space itself
			return out, db.dialect.typed(ctx, "reclaim free space", db.where, err)
		}
	}
	left, err := db.Storage(ctx, keep, running)
	for i := range left.Stored {
		left.Stored[i].Spare, left.Stored[i].SpareBytes = out.Stored[i].Spare, out.Stored[i].SpareBytes
	}
	return left, err
}

// moveStart moves the begin of a log, unless somebody else has.
func (db *DB) moveStart(ctx context.Context, name string, from, to odb.LogStart) error {
	return db.change(ctx, "advance the start of log "+name, "", func(t *tx) error {
		removed := from.Removed + to.Seq - from.Seq
		n, err := t.run(moveLogStart, to.Seq, nullable(to.Hash), removed, name, from.Seq)
		if err != nil || n == 1 {
			return err
		}
		now, err := t.logStart(name)
		if err != nil {
			return err
		}
		if now.Seq != from.Seq || from.Seq > 0 {
			return odb.Errorf(odb.Conflict, "free storage", name, "another node is already freeing storage")
		}
		_, err = t.run(insertLogStart, name, to.Seq, nullable(to.Hash), removed)
		return err
	})
}

// freeHistory checks the revisions that go, moves the begin of the log behind them
// and removes them but for the last change of each definition that was there: with
// these, the state at every revision from the new begin on can be told.
func (db *DB) freeHistory(ctx context.Context, s spare) error {
	if s.toChanges > s.changes.Seq {
		chain := odb.Chain{Revision: s.changes.Seq, Hash: s.changes.Hash}
		for chain.Revision < s.toChanges {
			revs, err := db.History(ctx, odb.HistoryQuery{After: chain.Revision, Before: s.toChanges + 1, Limit: 100, Oldest: true})
			if err != nil {
				return err
			}
			if len(revs) == 0 {
				return odb.Errorf(odb.Invalid, "free storage", "", "revision %d is missing from the change log; no revisions were removed", chain.Revision+1)
			}
			for _, r := range revs {
				if err := chain.Add(r); err != nil {
					return fmt.Errorf("no revisions were removed from the change log: %w", err)
				}
			}
		}
		if err := db.moveStart(ctx, logChanges, s.changes, odb.LogStart{Seq: chain.Revision, Hash: chain.Hash}); err != nil {
			return err
		}
		s.changes.Seq = chain.Revision
	}
	if s.changes.Seq == 0 {
		return nil
	}
	return db.sweepHistory(ctx, s.changes.Seq)
}

// sweepHistory removes what is behind the begin of the change log and not needed.
func (db *DB) sweepHistory(ctx context.Context, start int64) error {
	type span struct {
		id   string
		last int64
	}
	var old []span
	err := db.look(ctx, "read change log", "", func(t *tx) error {
		return t.each(loggedSpans, []any{start}, func(rows *sql.Rows) error {
			var x span
			var n int64
			err := rows.Scan(&x.id, &x.last, &n)
			if n > 1 {
				old = append(old, x)
			}
			return err
		})
	})
	for len(old) > 0 && err == nil {
		part := old[:min(freeRows, len(old))]
		old = old[len(part):]
		err = db.change(ctx, "free change log", "", func(t *tx) error {
			for _, x := range part {
				if _, err := t.run(dropChanges, x.id, x.last); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err != nil {
		return err
	}
	// Only now: before, what was there earlier would be the last.
	if err := db.change(ctx, "free change log", "", func(t *tx) error { _, err := t.run(dropDeleted, start); return err }); err != nil {
		return err
	}
	for from := int64(0); from < start && err == nil; from += freeRevisions {
		to := min(from+freeRevisions, start)
		err = db.change(ctx, "free change log", "", func(t *tx) error {
			_, err := t.run(dropChangeSets, from, to, from, to)
			return err
		})
	}
	return err
}

// freeAudit checks the entries that go, moves the begin of the log behind them and
// removes them.
func (db *DB) freeAudit(ctx context.Context, s spare) error {
	chain := odb.AuditChecker{Head: odb.AuditHead{Seq: s.audit.Seq, Hash: s.audit.Hash}}
	for chain.Head.Seq < s.toAudit {
		entries, err := db.ReadAudit(ctx, chain.Head.Seq, int(min(maxAudit, s.toAudit-chain.Head.Seq)))
		if err != nil {
			return err
		}
		for _, e := range entries {
			chain.Add(e)
		}
		if len(entries) == 0 || chain.Fault != nil {
			return odb.Errorf(odb.Invalid, "free storage", "", "the audit log fails verification after entry %d; no entries were removed", chain.Head.Seq)
		}
	}
	if chain.Head.Seq > s.audit.Seq {
		if err := db.moveStart(ctx, logAudit, s.audit, odb.LogStart{Seq: chain.Head.Seq, Hash: chain.Head.Hash}); err != nil {
			return err
		}
	}
	for start := chain.Head.Seq; ; {
		var first *int64
		err := db.change(ctx, "free audit log", "", func(t *tx) error {
			if err := t.one(firstAudit, nil, &first); err != nil || first == nil || *first > start {
				return err
			}
			_, err := t.run(dropAudit, min(*first+freeRevisions, start))
			return err
		})
		if err != nil || first == nil || *first > start {
			return err
		}
	}
}

// freeRuns removes runs that ended before a time. Those planned long ago may have been
// made up for since.
func (db *DB) freeRuns(ctx context.Context, before int64, expiry runExpiry) error {
	for left := before != 0; left; {
		err := db.change(ctx, "free runs", "", func(t *tx) error {
			var ids []string
			err := t.each(oldRuns, []any{before, before, int(expiry), freeRows}, func(rows *sql.Rows) error {
				var id string
				err := rows.Scan(&id)
				ids = append(ids, id)
				return err
			})
			if err != nil {
				return err
			}
			left = len(ids) == freeRows
			t.laterAll(dropRuns, ids, "remove runs")
			return t.flush()
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// freePackages removes the packages that nothing needs, a few at a time. It locks
// the revision, so that none of them comes into force meanwhile.
func (db *DB) freePackages(ctx context.Context, keep odb.Retention, out *odb.Stored) error {
	out.Spare, out.SpareBytes = 0, 0
	for {
		var gone []odb.Package
		err := db.change(ctx, "free packages", "", func(t *tx) error {
			gone = nil
			if _, err := t.run(lockRevision); err != nil {
				return err
			}
			start, err := t.logStart(logChanges)
			if err != nil {
				return err
			}
			s := spare{toChanges: start.Seq}
			if _, err := t.sparePackages(&s, keep); err != nil {
				return err
			}
			gone = s.packages[:min(freePackages, len(s.packages))]
			for _, p := range gone {
				if _, err := t.run(dropPackage, p.Hash); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil || len(gone) == 0 {
			return err
		}
		for _, p := range gone {
			out.Spare++
			out.SpareBytes += p.Size
		}
	}
}
