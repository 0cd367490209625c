package sqldb

import (
	"context"
	"database/sql"
	"strings"
	"time"
)

// orphanAge is how long the cursor of a deleted channel is retained, for a rollback.
const orphanAge = 30 * 24 * time.Hour

// prunable is what the next [DB.PruneDurable] removes.
type prunable struct {
	ids             int   // number of expired deduplication IDs
	until           int64 // the latest of their expiry times
	queues, cursors []string
}

func (p prunable) count() int { return p.ids + len(p.queues) + len(p.cursors) }

// Prunable returns how much [DB.PruneDurable] would remove.
func (db *DB) Prunable(ctx context.Context) (n int, err error) {
	err = db.lookDurable(ctx, "find expired message data", "", func(t *durableTx) error {
		p, err := t.prunable()
		n = p.count()
		return err
	})
	return n, err
}

// PruneDurable implements [odb.Durable].
func (db *DB) PruneDurable(ctx context.Context) (int, error) {
	n, err := db.Prunable(ctx)
	if err != nil || n == 0 {
		return 0, err
	}
	err = db.changeDurable(ctx, "remove expired message data", "", func(t *durableTx) error {
		p, err := t.prunable()
		n = p.count()
		for _, name := range p.queues {
			t.queue(deleteQueue, name)
		}
		for _, name := range p.cursors {
			t.queue(deleteCursor, name)
		}
		if p.ids > 0 {
			t.queue(deleteExpiredIDs, p.until)
		}
		return err
	})
	return n, err
}

func (t *durableTx) prunable() (p prunable, err error) {
	err = t.each(expiredMessageIDs, []any{t.now, int64(maxStepRows)}, func(rows *sql.Rows) error {
		p.ids++
		return rows.Scan(&p.until)
	})
	if err != nil || p.ids == maxStepRows { // orphans can wait for the last batch
		return p, err
	}
	if p.queues, err = t.orphanedQueues(); err != nil {
		return p, err
	}
	p.cursors, err = t.orphanedCursors()
	return p, err
}

// orphanedQueues returns the empty queues of channels that were deleted long ago.
func (t *durableTx) orphanedQueues() (old []string, err error) {
	var names []string
	err = t.each(orphanedQueues, nil, func(rows *sql.Rows) error {
		names = append(names, "")
		return rows.Scan(&names[len(names)-1])
	})
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		var deleted sql.NullInt64
		if err := t.one(channelLastChanged, []any{name}, &deleted); err != nil {
			return nil, err
		}
		if deleted.Valid && t.longAgo(deleted.Int64) {
			old = append(old, name)
		}
	}
	return old, nil
}

// orphanedCursors returns the cursors of definitions that were deleted long ago. If the history no
// longer has the deletion, the last write counts. Their names are channel/ID, arrival/ID or oauth/ID.
func (t *durableTx) orphanedCursors() (old []string, err error) {
	names, err := t.cursorNames()
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		kind, id, _ := strings.Cut(name, "/")
		if kind != "channel" && kind != "arrival" && kind != "oauth" || id == "" {
			continue
		}
		var skip any
		exists, err := t.has(readDefinition, []any{id}, &skip, &skip, &skip, &skip, &skip)
		if err != nil {
			return nil, err
		}
		if exists {
			continue
		}
		var deleted, written sql.NullInt64
		if err := t.one(channelLastChanged, []any{id}, &deleted); err != nil {
			return nil, err
		}
		if err := t.one(cursorLastWritten, []any{name}, &written); err != nil {
			return nil, err
		}
		if t.longAgo(max(deleted.Int64, written.Int64)) {
			old = append(old, name)
		}
	}
	return old, nil
}

func (t *durableTx) longAgo(at int64) bool { return at < t.now-orphanAge.Microseconds() }
