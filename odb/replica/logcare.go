package replica

import (
	"errors"

	"github.com/ncruces/go-sqlite3"
)

// number runs a query that returns one integer; mu is held.
func (j *journal) number(text string, args ...any) (n int64, err error) {
	err = j.run(text, func(s *sqlite3.Stmt) { n = s.ColumnInt64(0) }, args...)
	return n, err
}

// closeGap removes the entries before a gap that a snapshot covers. Earlier releases left such
// gaps, and so does a crash just after a snapshot was installed.
func (j *journal) closeGap(snapshot uint64) error {
	j.mu.Lock()
	first := j.first
	end, err := j.number(`SELECT COALESCE(MAX(position), 0) FROM entry e
		WHERE position < ? AND NOT EXISTS (SELECT 1 FROM entry WHERE position = e.position + 1)`, int64(snapshot)) //nolint:gosec // no log is so long
	j.mu.Unlock()
	if err != nil || end == 0 {
		return err
	}
	return j.DeleteRange(first, uint64(end)) //nolint:gosec // it is a position
}

// The log's file is rewritten when it is mostly free space. The limits, in bytes, keep the
// rewrite rare and short, because it blocks writes.
const (
	leastFreeLog  = 2 << 20
	mostCopiedLog = 32 << 20
)

// shrink returns the free space of the log's file to the file system. A failure leaves the
// file intact.
func (j *journal) shrink() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	size, serr := j.number(`SELECT page_count * page_size FROM pragma_page_count, pragma_page_size`)
	free, ferr := j.number(`SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size`)
	if err := errors.Join(serr, ferr); err != nil || free < leastFreeLog || free < size/4*3 || size-free > mostCopiedLog {
		return err
	}
	return j.db.Exec(`PRAGMA temp_store = memory; VACUUM; PRAGMA wal_checkpoint(TRUNCATE)`)
}
