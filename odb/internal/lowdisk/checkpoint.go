package lowdisk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/syserr"
)

// Suffixes of the files that belong to a database.
const (
	walSuffix     = "-wal"
	journalSuffix = "-journal"
	mergingSuffix = "-merging" // the write-ahead log during a [Checkpoint]
)

// Checkpoint moves the write-ahead log of a closed database into the database without needing free
// space. SQLite's own checkpoint needs space for a second copy of the new pages, so on a full disk
// it never succeeds, and no further transaction fits into the log.
//
// It does nothing if the database is in use or the system does not support it. After a crash or an
// error, SQLite cannot open the database until [Resume] has succeeded.
func Checkpoint(path string) error {
	if err := Resume(path); err != nil {
		return err
	}
	db, err := openExclusive(path)
	if err != nil {
		return nil
	}
	defer db.Close()                 //nolint:errcheck // every write is synced
	_ = hostfs.Remove(path + "-shm") // SQLite rebuilds this index
	_ = detach(db)
	if !interrupted(path) { // as above
		return nil
	}
	return merge(db)
}

// Resume completes an interrupted [Checkpoint]. It must precede every opening of the database.
func Resume(path string) error {
	if !interrupted(path) {
		return nil
	}
	db, err := openExclusive(path)
	if err != nil {
		return fmt.Errorf("resume the checkpoint of %s: %w", path, err)
	}
	defer db.Close() //nolint:errcheck // every write is synced
	return merge(db)
}

// interrupted ignores a link at the merging name, which only means that [detach] has not finished.
func interrupted(path string) bool {
	info, err := os.Lstat(path + mergingSuffix)
	return err == nil && info.Mode().IsRegular() || isBlocked(path)
}

// isBlocked reports whether a symbolic link has replaced the log. SQLite does not follow it, which
// keeps earlier releases from using a half-written database.
func isBlocked(path string) bool {
	target, err := os.Readlink(path + walSuffix)
	return err == nil && target == filepath.Base(path)+mergingSuffix
}

func openExclusive(path string) (*os.File, error) {
	if target, err := os.Readlink(path); err == nil { // SQLite has the log next to the target
		return nil, fmt.Errorf("%s is a symbolic link to %s", path, target)
	}
	db, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	if err := lock(db); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}

// detach cuts the log after its last commit, gives the database its final length, and replaces the
// log with a link. Until that last step, both remain valid for SQLite.
func detach(db *os.File) error {
	path := db.Name()
	f, err := os.OpenFile(path+walSuffix, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // every write is synced
	w, err := readWAL(f)
	if err != nil {
		return err
	}
	frames, pages, err := w.committed()
	if err != nil {
		return err
	}
	// SQLite would first roll back a journal, and discards the log of an empty database.
	if size, err := pageSizeOf(db); err != nil || size != w.pageSize || Size(path+journalSuffix) > 0 {
		return fmt.Errorf("the write-ahead log does not apply to %s as it is", path)
	}
	// The hole after the end only tests that the file system supports holes.
	if err := errors.Join(w.Truncate(w.offset(frames)), punch(f, w.offset(frames), 1), w.Sync()); err != nil || frames == 0 {
		return err
	}
	if err := errors.Join(db.Truncate(pages*w.pageSize), db.Sync()); err != nil {
		return err
	}
	// The exchange is atomic: without a log and a link, SQLite would open the database as it is.
	link := path + mergingSuffix
	_ = hostfs.Remove(link) // left by a crash
	if err := os.Symlink(filepath.Base(link), link); err != nil {
		return err
	}
	if err := exchange(path+walSuffix, link); err != nil {
		return errors.Join(err, hostfs.Remove(link))
	}
	return nil
}

// merge applies a detached log, if it still exists, and deletes it and the link.
func merge(db *os.File) error {
	path := db.Name()
	_ = os.Symlink(filepath.Base(path)+mergingSuffix, path+walSuffix) // a copy of the folder can lack it
	if !isBlocked(path) {
		return fmt.Errorf("checkpoint %s: cannot merge %s, because %s is not a link to it, so the database may have changed since; restore a backup",
			path, path+mergingSuffix, path+walSuffix)
	}
	f, err := os.OpenFile(path+mergingSuffix, os.O_RDWR, 0)
	if err == nil {
		defer f.Close() //nolint:errcheck // every write is synced
		if err = syncDir(path); err == nil {
			err = copyPages(db, f)
		}
		if err == nil {
			err = errors.Join(hostfs.Remove(f.Name()), syncDir(path))
		}
	} else if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	if err == nil {
		err = errors.Join(hostfs.Remove(path+walSuffix), syncDir(path))
	}
	if err != nil {
		return fmt.Errorf("checkpoint %s on a full disk: %w", path, err)
	}
	return nil
}

func syncDir(path string) error {
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// copyPages writes the newest version of each page into the database. Each pass writes what fits
// and then releases those frames, which frees the space for the next pass.
func copyPages(db, log *os.File) error {
	w, err := readWAL(log)
	if err != nil {
		return err
	}
	pages, err := w.pageNumbers()
	if err != nil {
		return err
	}
	info, err := db.Stat()
	if err != nil {
		return err
	}
	// Older versions go first, so that none can outlive the newest one and replace it after a crash.
	done := obsoleteFrames(pages, info.Size()/w.pageSize)
	for {
		if err := w.release(pages, done); err != nil || !slices.ContainsFunc(pages, func(page int64) bool { return page != 0 }) {
			return err
		}
		if done, err = w.copyFitting(db, pages); err != nil {
			return err
		}
	}
}

// obsoleteFrames returns the frames whose page has a newer version or lies beyond the last page.
func obsoleteFrames(pages []int64, last int64) (frames []int) {
	seen := map[int64]bool{}
	for n, page := range slices.Backward(pages) {
		if seen[page] || page > last {
			frames = append(frames, n)
		}
		seen[page] = true
	}
	return frames
}

// copyFitting durably writes pages until the disk is full, at least one, and returns their frames.
func (w *wal) copyFitting(db *os.File, pages []int64) (frames []int, err error) {
	data := make([]byte, w.pageSize)
	for n, page := range pages {
		if page == 0 {
			continue
		}
		if _, err := w.ReadAt(data, w.offset(int64(n))+frameHeaderSize); err != nil {
			return nil, err
		}
		if _, err = db.WriteAt(data, (page-1)*w.pageSize); err == nil {
			frames = append(frames, n)
		} else if !syserr.Is(err, syserr.DiskFull) {
			return nil, err
		} else if len(frames) > 0 { // trying all others in each pass would take quadratic time
			break
		}
	}
	if len(frames) == 0 {
		return nil, err
	}
	return frames, db.Sync()
}

// release sets the page number of frames to 0, in pages and in the file, and frees their space.
// The marks are synced first, because a crash can leave a hole half punched.
func (w *wal) release(pages []int64, frames []int) error {
	for _, n := range frames {
		if pages[n] == 0 {
			continue
		}
		pages[n] = 0
		if _, err := w.WriteAt(make([]byte, 4), w.offset(int64(n))); err != nil {
			return err
		}
	}
	if err := w.Sync(); err != nil {
		return err
	}
	var released []int64
	for n, page := range pages {
		if page == 0 {
			released = append(released, int64(n))
		}
	}
	// The second sync makes the blocks available on file systems with a journal.
	return errors.Join(punchAll(w.File, released, w.offset), w.Sync())
}

// punchAll frees the space of records, given their sorted numbers and where each starts.
func punchAll(f *os.File, records []int64, offset func(int64) int64) error {
	for len(records) > 0 {
		n := 1
		for n < len(records) && records[n] == records[n-1]+1 {
			n++
		}
		start := offset(records[0])
		if err := punch(f, start, offset(records[n-1]+1)-start); err != nil {
			return err
		}
		records = records[n:]
	}
	return nil
}
