package embedded

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/syserr"
)

const (
	reserveSuffix = ".reserve"
	// reserveSize is the reserve's normal size, and the step by which it grows.
	reserveSize = 2 << 20
	// deleteMargin is the part of the reserve that commands with the effect [Grows] cannot claim.
	deleteMargin = reserveSize / 4
	// maxPending is the backlog at which writes wait for the disk, so that the log's buffer does not overflow.
	maxPending = minBufferLimit / 2
)

// ErrDiskFull rejects a write that could not be stored. Callers treat it like the memory limit.
const ErrDiskFull = Error("OOM the disk of the embedded Redis is full; free at least 4 MiB")

var errNoReserve = errors.New("the disk is full; free at least 4 MiB")

// reserve is a file with allocated space for every write that is confirmed but not yet in the log.
// If the log cannot grow, their frames overwrite the start of the file, followed by an empty header.
type reserve struct {
	path string
	full atomic.Bool // the disk has no space for the log or the reserve
	used int64       // bytes of stored frames; only the log's goroutine accesses it

	mu       sync.Mutex
	synced   sync.Cond // signals the end of a sync
	size     int64     // of the file
	claimed  int64     // bytes of the commands that are running
	pending  int64     // bytes of the writes that the log lacks
	draining bool      // the log is being written, so pending will fall
	failing  bool      // the file cannot grow for another reason than space
}

func newReserve(logPath string) *reserve {
	r := &reserve{path: logPath + reserveSuffix}
	r.synced.L = &r.mu
	return r
}

// loggedSize returns an upper bound of the bytes that commands add to the log.
func loggedSize(commands ...[]string) int64 {
	const frameOverhead, lengthSize = 48, 5
	size := int64(frameOverhead)
	for _, command := range commands {
		for _, arg := range command {
			size += int64(len(arg)) + lengthSize
		}
	}
	return size
}

// claim allocates space for a command until [reserve.unclaim], or returns false if the disk is full.
// It can wait for a sync, so the caller must not hold a shard's lock.
func (r *reserve) claim(effect Effect, bytes int64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for r.draining && r.pending > 0 && r.pending+r.claimed+bytes > maxPending {
		r.synced.Wait()
	}
	need := r.pending + r.claimed + bytes
	if effect == Grows {
		need += deleteMargin
	}
	if r.full.Load() && (effect == Grows || need > r.size) || !r.grow(need) {
		return false
	}
	r.claimed += bytes
	return true
}

func (r *reserve) unclaim(bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.claimed -= bytes
}

// addPending counts a write that is in the log's buffer, and reports whether to sync at once.
// It allocates space for a follower's writes, which have no claim.
func (r *reserve) addPending(bytes int64) (syncNow bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pending += bytes; !r.full.Load() && !r.grow(r.pending) {
		r.full.Store(true)
	}
	return r.draining && r.pending > reserveSize/2
}

func (r *reserve) pendingBytes() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.pending
}

// grow extends the file to at least need bytes. It returns false only if the disk is too full;
// other errors are left to the next write of the log. The caller holds r.mu.
func (r *reserve) grow(need int64) bool {
	if need <= r.size || r.failing || !r.draining && r.size >= minBufferLimit { // a failing log buffers no more
		return true
	}
	extra := (need+reserveSize-1)/reserveSize*reserveSize - r.size
	if disk := diskspace.Of(filepath.Dir(r.path)); disk.Total() > 0 && disk.Free < extra+reserveSize {
		return false // the reserve must not fill the disk itself
	}
	f, err := os.OpenFile(r.path, os.O_CREATE|os.O_WRONLY, 0o600)
	if err == nil {
		filler := make([]byte, extra)
		_, _ = rand.Read(filler[min(extra, frameHeaderSize):]) // a file system could compress zeros
		_, err = f.WriteAt(filler, r.size)
		err = errors.Join(err, f.Close())
	}
	if err == nil {
		r.size += extra
	}
	r.failing = err != nil && !outOfSpace(err)
	return !outOfSpace(err)
}

// resume records that the log has stored that many pending bytes, which include the frames in the reserve.
func (r *reserve) resume(stored int64) {
	if r.used > 0 {
		r.used = 0
		_ = r.store(nil) // loading skips the frames that the log has
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.size = 0 // the file may have been deleted
	if info, err := os.Stat(r.path); err == nil {
		r.size = info.Size()
	}
	if r.size > reserveSize && r.pending+r.claimed < reserveSize/2 && hostfs.Retry(func() error { return os.Truncate(r.path, reserveSize) }) == nil {
		r.size = reserveSize
	}
	r.pending -= stored
	r.draining, r.failing = true, false
	r.full.Store(!r.grow(max(reserveSize, r.pending)))
	r.synced.Broadcast()
}

// suspend records that the log is not being written, so that no command waits for it.
func (r *reserve) suspend(full bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.draining = false
	r.full.Store(full)
	r.synced.Broadcast()
}

// store appends frames to those in the file, and syncs it.
func (r *reserve) store(frames []byte) error {
	f, err := os.OpenFile(r.path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	content := make([]byte, len(frames)+frameHeaderSize)
	copy(content, frames)
	r.mu.Lock()
	if _, err = f.WriteAt(content, r.used); err == nil {
		r.size = max(r.size, r.used+int64(len(content)))
	}
	r.mu.Unlock()
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	_ = atomicfile.SyncDir(filepath.Dir(r.path))
	r.used += int64(len(frames))
	return nil
}

// release deletes the file if it has no frames and would free at least need bytes.
func (r *reserve) release(need int64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.used > 0 || need > r.size || hostfs.Remove(r.path) != nil {
		return false
	}
	r.size = 0
	return true
}

func outOfSpace(err error) bool {
	return syserr.Is(err, syserr.DiskFull) || syserr.Is(err, syserr.QuotaExceeded)
}
