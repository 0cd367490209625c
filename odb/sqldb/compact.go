package sqldb

import (
	"context"
	"errors"
)

// SQLite keeps the pages of what was deleted for what comes; a file is made smaller
// when it is worth it.
const (
	worthCompacting = 1 << 20 // bytes
	incremental     = 2       // PRAGMA auto_vacuum
)

const truncateWAL = "PRAGMA wal_checkpoint(TRUNCATE)"

// fileSize returns the size of SQLite's file and what of it is not in use.
func (db *DB) fileSize(ctx context.Context) (size, free int64, err error) {
	var pages, empty, page int64
	for pragma, to := range map[string]*int64{"page_count": &pages, "freelist_count": &empty, "page_size": &page} {
		err = errors.Join(err, db.read.db.QueryRowContext(ctx, "PRAGMA "+pragma).Scan(to))
	}
	return pages * page, empty * page, err
}

// compact gives free space back to the system: step by step, or for a file from
// before that was possible all at once, which makes it possible.
func (db *DB) compact(ctx context.Context, checkpoint string) error {
	size, free, err := db.fileSize(ctx)
	if err != nil || free < worthCompacting || free < size/10 {
		return err
	}
	var mode int
	if err := db.write.db.QueryRowContext(ctx, "PRAGMA auto_vacuum").Scan(&mode); err != nil {
		return err
	}
	if mode != incremental {
		for _, text := range []string{"PRAGMA auto_vacuum = incremental", "VACUUM", checkpoint} {
			if _, err := db.write.db.ExecContext(ctx, text); err != nil {
				return err
			}
		}
		return nil
	}
	for last := free + 1; free > 0 && free < last; {
		last = free
		if _, err := db.write.db.ExecContext(ctx, "PRAGMA incremental_vacuum(1000)"); err != nil {
			return err
		}
		if _, free, err = db.fileSize(ctx); err != nil {
			return err
		}
	}
	_, err = db.write.db.ExecContext(ctx, checkpoint)
	return err
}
