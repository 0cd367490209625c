package sqldb

import (
	"context"
	"database/sql"
	"maps"
	"slices"
	"time"

	"signalbox.internal/odb"
)

// expiredWorkflowRuns returns the versions, by key, of one batch of runs that finished more than age ago.
func (t *durableTx) expiredWorkflowRuns(age time.Duration, limit int) (map[string]int64, error) {
	versions := map[string]int64{}
	size, count := budget{left: maxStepBytes}, budget{left: 2 * maxStepRows}
	return versions, t.each(expiredWorkflowRuns, []any{t.now - age.Microseconds(), int64(limit)}, func(rows *sql.Rows) error {
		var key string
		var version, events, bytes int64
		err := rows.Scan(&key, &version, &events, &bytes)
		if size.admits(bytes) && count.admits(events) {
			versions[key] = version
		}
		return err
	})
}

// HasExpiredWorkflowRuns reports whether [DB.PruneWorkflowRuns] would delete anything.
func (db *DB) HasExpiredWorkflowRuns(ctx context.Context, age time.Duration) (found bool, err error) {
	err = db.lookDurable(ctx, "find expired workflow runs", "", func(t *durableTx) error {
		versions, err := t.expiredWorkflowRuns(age, 1)
		found = len(versions) > 0
		return err
	})
	return found, err
}

// PruneWorkflowRuns implements [odb.Workflows]. On a full disk it deletes a smaller batch.
func (db *DB) PruneWorkflowRuns(ctx context.Context, age time.Duration) (int, error) {
	if found, err := db.HasExpiredWorkflowRuns(ctx, age); err != nil || !found {
		return 0, err
	}
	for limit := 256; ; limit /= 2 {
		n, err := db.pruneWorkflowRuns(ctx, age, limit)
		if err == nil {
			db.restoreReserve(ctx)
			return n, nil
		}
		if limit == 1 || !db.tooLargeForDisk(ctx, err) {
			return 0, err
		}
	}
}

func (db *DB) pruneWorkflowRuns(ctx context.Context, age time.Duration, limit int) (n int, err error) {
	err = db.changeDurable(ctx, "remove expired workflow runs", "", func(t *durableTx) error {
		versions, err := t.expiredWorkflowRuns(age, limit)
		if err != nil {
			return err
		}
		keys := slices.Sorted(maps.Keys(versions))
		locked, err := t.lockWorkflowRuns(keys)
		if err != nil {
			return err
		}
		keys = slices.DeleteFunc(keys, func(key string) bool { return locked[key].version != versions[key] })
		for _, key := range keys {
			t.queue(deleteWorkflowEvents, key, bodyPosition)
			t.queue(deleteWorkflowRun, key)
		}
		n = len(keys)
		return t.flushRemovals(replayOf(ctx) != nil || db.cannotErase(maxStepBytes))
	})
	return n, err
}

// addWorkflowPackages adds the hashes of the packages that unfinished runs execute.
func (t *tx) addWorkflowPackages(needed map[string]bool) error {
	return t.each(workflowPackages, nil, func(rows *sql.Rows) error {
		var state, hash string
		err := rows.Scan(&state, &hash)
		needed[hash] = true
		return err
	})
}

// workflowUsage returns the usage of runs and their events.
func (t *durableTx) workflowUsage(keep odb.Retention) (odb.Stored, error) {
	const runRowBytes = 500 // with its index entries
	out, before := odb.Stored{What: "workflow runs"}, int64(0)
	if keep.RunDays > 0 {
		before = t.now - int64(keep.RunDays)*(24*time.Hour).Microseconds()
	}
	err := t.one(workflowCost, []any{before}, &out.Kept, &out.Spare, &out.Bytes)
	out.Bytes += out.Kept * runRowBytes
	return out, err
}
