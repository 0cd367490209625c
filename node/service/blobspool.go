package service

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"signalbox.internal/odb/hostfs"
)

// DefaultSpoolSize is the default limit on the total size of a node's blobs, in bytes.
const DefaultSpoolSize = 10 << 30

const (
	maxBlobInMemory  = 256 << 10 // a larger blob moves to a file
	maxSpoolInMemory = 16 << 20  // of all blobs; beyond it, small ones move to files too
	diskCheckEvery   = 16 << 20  // bytes written to files
	spoolPattern     = "signalbox-blob-*"
)

// temporarySpool serves invokers without a data directory, such as those of tests.
var temporarySpool = &Spool{limit: DefaultSpoolSize}

// Spool stores the blobs of all calls of a node and bounds their total size.
type Spool struct {
	// DiskLow, if set before the first use, is called after every 16 MiB. Writes to files fail
	// while it reports true.
	DiskLow func() bool

	dir      string // empty means the system's temporary directory
	limit    int64
	used     atomic.Int64
	inMemory atomic.Int64
	rejected atomic.Int64
	written  atomic.Int64 // to files, since the free disk space was last found sufficient
}

// NewSpool returns a spool of at most limit bytes in dir (0 means [DefaultSpoolSize]), and removes
// the files that an earlier process left there. The directory is created when it is first needed.
func NewSpool(dir string, limit int64) *Spool {
	entries, _ := os.ReadDir(dir) // an unusable directory is reported when a blob needs it
	for _, e := range entries {
		if ours, _ := filepath.Match(spoolPattern, e.Name()); ours {
			_ = hostfs.Remove(filepath.Join(dir, e.Name())) // fails while a predecessor on Windows uses it
		}
	}
	return &Spool{dir: dir, limit: cmp.Or(limit, DefaultSpoolSize)}
}

// Limit returns the largest total size of the blobs, in bytes.
func (s *Spool) Limit() int64 { return s.limit }

// Used returns the total size of the blobs, in bytes.
func (s *Spool) Used() int64 { return s.used.Load() }

// Rejected returns how many blobs could not be stored.
func (s *Spool) Rejected() int64 { return s.rejected.Load() }

func (s *Spool) full() *Error {
	s.rejected.Add(1)
	return Errorf(http.StatusInsufficientStorage, CodeSpoolFull,
		"the node's space for blobs (%d bytes) is full; try again later, or raise spool_size in node.toml", s.limit)
}

func (s *Spool) failed(err error) *Error {
	s.rejected.Add(1)
	reason := err
	if in, ok := errors.AsType[*fs.PathError](err); ok { // callers do not see the node's paths
		reason = in.Err
	}
	e := Errorf(http.StatusInsufficientStorage, CodeSpoolFull, "cannot store a blob: %v; check the disk of the node's data directory", reason)
	e.Cause = err
	return e
}

// checkDisk fails if writing n more bytes could leave too little disk space for the rest of the node.
func (s *Spool) checkDisk(n int) error {
	if s.DiskLow == nil || s.written.Add(int64(n)) < diskCheckEvery {
		return nil
	}
	if s.DiskLow() {
		return errors.New("the disk is almost full")
	}
	s.written.Store(0)
	return nil
}

// reserve adds n to counter unless that would exceed limit.
func reserve(counter *atomic.Int64, n, limit int64) bool {
	for {
		now := counter.Load()
		if n > limit-now {
			return false
		}
		if counter.CompareAndSwap(now, now+n) {
			return true
		}
	}
}

// spooled is the content of one blob: in memory while it is small, then in a file.
type spooled struct {
	spool *Spool

	mu       sync.RWMutex
	memory   []byte
	file     *os.File
	unlinked bool
	size     int64 // counted in spool.used
	sealed   bool
	err      error // ends writing and reading
}

// Write implements [io.Writer].
func (d *spooled) Write(p []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := int64(len(p))
	switch {
	case d.err != nil:
		return 0, d.err
	case d.sealed:
		return 0, Errorf(http.StatusInternalServerError, CodeArguments, "cannot write to a blob that is finished")
	case !reserve(&d.spool.used, n, d.spool.limit):
		d.free(d.spool.full())
		return 0, d.err
	}
	d.size += n
	if d.file == nil && d.size <= maxBlobInMemory && reserve(&d.spool.inMemory, n, maxSpoolInMemory) {
		d.memory = append(d.memory, p...)
		return len(p), nil
	}
	if err := d.writeFile(p); err != nil {
		d.free(d.spool.failed(err))
		return 0, d.err
	}
	return len(p), nil
}

func (d *spooled) writeFile(p []byte) (err error) {
	if d.file == nil {
		if d.spool.dir != "" {
			if err := os.MkdirAll(d.spool.dir, 0o700); err != nil {
				return err
			}
		}
		if d.file, err = os.CreateTemp(d.spool.dir, spoolPattern); err != nil {
			return err
		}
		d.unlinked = hostfs.Unlink(d.file)
		if _, err := d.file.Write(d.memory); err != nil {
			return err
		}
		d.dropMemory()
	}
	if err := d.spool.checkDisk(len(p)); err != nil {
		return err
	}
	_, err = d.file.Write(p)
	return err
}

// ReadAt implements [io.ReaderAt].
func (d *spooled) ReadAt(p []byte, offset int64) (int, error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	switch {
	case d.err != nil:
		return 0, d.err
	case d.file != nil:
		return d.file.ReadAt(p, offset)
	}
	return bytes.NewReader(d.memory).ReadAt(p, offset)
}

// Close implements [io.Closer].
func (d *spooled) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.err == nil {
		d.free(Errorf(http.StatusInternalServerError, CodeBlobNotFound, "the blob was released while it was in use"))
	}
	return nil
}

func (d *spooled) state() (size int64, err error) {
	d.mu.RLock()
	defer d.mu.RUnlock()
	return d.size, d.err
}

func (d *spooled) seal() (size int64, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.sealed = true
	return d.size, d.err
}

// free returns the space to the spool; err is what every later use gets.
func (d *spooled) free(err error) {
	d.err = err
	d.dropMemory()
	if d.file != nil {
		_ = d.file.Close() // the content is being discarded
		if !d.unlinked {
			_ = hostfs.Remove(d.file.Name()) // otherwise removed at the next start
		}
	}
	d.spool.used.Add(-d.size)
}

func (d *spooled) dropMemory() {
	d.spool.inMemory.Add(-int64(len(d.memory)))
	d.memory = nil
}
