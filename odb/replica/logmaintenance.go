package replica

import (
	"errors"

	"github.com/ncruces/go-sqlite3"
)

// queryInt runs a query that returns one integer; mu is held.
func (ls *logStore) queryInt(query string, args ...any) (n int64, err error) {
	err = ls.run(query, func(s *sqlite3.Stmt) { n = s.ColumnInt64(0) }, args...)
	return n, err
}

// trimBeforeGap removes the entries before a gap in the log if the snapshot that ends at
// snapshotIndex covers the gap. Earlier releases left such gaps, and so does a crash just after a
// snapshot was installed.
func (ls *logStore) trimBeforeGap(snapshotIndex uint64) error {
	ls.mu.Lock()
	first := ls.first
	end, err := ls.queryInt(`SELECT COALESCE(MAX(position), 0) FROM entry e
		WHERE position < ? AND NOT EXISTS (SELECT 1 FROM entry WHERE position = e.position + 1)`, int64(snapshotIndex))
	ls.mu.Unlock()
	if err != nil || end == 0 {
		return err
	}
	return ls.DeleteRange(first, uint64(end))
}

// Limits, in bytes, for vacuuming the Raft log's SQLite file. A vacuum blocks writes, so it must be rare and
// short.
const (
	minVacuumFree = 2 << 20  // least free space that justifies a vacuum
	maxVacuumCopy = 32 << 20 // most data that a vacuum may copy
)

// shrink returns the free space of the log's file to the file system. A failure leaves the
// file intact.
func (ls *logStore) shrink() error {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	size, serr := ls.queryInt(`SELECT page_count * page_size FROM pragma_page_count, pragma_page_size`)
	free, ferr := ls.queryInt(`SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size`)
	if err := errors.Join(serr, ferr); err != nil || free < minVacuumFree || free < size/4*3 || size-free > maxVacuumCopy {
		return err
	}
	return ls.db.Exec(`PRAGMA temp_store = memory; VACUUM; PRAGMA wal_checkpoint(TRUNCATE)`)
}
