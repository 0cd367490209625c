package sqldb

import (
	"context"
	sqldriver "database/sql/driver"
	"errors"
	"net/url"
)

// SaveTo writes what the replica holds now into a new file. Replays continue meanwhile.
func (r *Replica) SaveTo(ctx context.Context, path string) error {
	conn, err := r.read.db.Conn(ctx)
	if err == nil {
		// query_only also forbids writing the target.
		if _, err = conn.ExecContext(ctx, `PRAGMA query_only = off`); err == nil {
			_, err = conn.ExecContext(ctx, `VACUUM INTO ?`, path)
		}
		_ = conn.Raw(func(any) error { return sqldriver.ErrBadConn }) // closes it instead of pooling it
	}
	return r.dialect.typed(ctx, "save replica", path, r.dialect.unwritable(path, err))
}

// SavedPosition returns the [Replica.Position] of a file that [Replica.SaveTo] wrote.
func SavedPosition(ctx context.Context, path string) (position uint64, err error) {
	db, err := sqlitePool(path, sqliteOptions{}, url.Values{"mode": {"ro"}})
	if err == nil {
		err = errors.Join(db.QueryRowContext(ctx, `SELECT position FROM replay_position`).Scan(&position), db.Close())
	}
	return position, sqliteDialect().typed(ctx, "read position", path, err)
}

// GiveBack gives free space of the file back to the system, if there is much.
func (r *Replica) GiveBack(ctx context.Context) error {
	// The checkpoint blocks replays while it waits for readers, and SaveTo can read for minutes.
	const checkpoint = `PRAGMA busy_timeout = 200; ` + truncateWAL + `; PRAGMA busy_timeout = 10000`
	r.restoreReserve(ctx)
	return r.dialect.typed(ctx, "reclaim free space", r.where, r.compact(ctx, checkpoint))
}

// Integrity returns the first fault that SQLite finds in the file, or "" if there is none.
// A thorough check also compares the indexes with the tables.
func (r *Replica) Integrity(ctx context.Context, thorough bool) (fault string, err error) {
	check := `PRAGMA quick_check(1)`
	if thorough {
		check = `PRAGMA integrity_check(1)`
	}
	err = r.read.db.QueryRowContext(ctx, check).Scan(&fault)
	if fault == "ok" {
		fault = ""
	}
	return fault, r.dialect.typed(ctx, "check replica", r.where, err)
}
