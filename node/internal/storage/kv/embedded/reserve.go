package embedded

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"time"

	"signalbox.internal/node/internal/platform/diskspace"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/syserr"
)

// Writes are confirmed before they reach the disk. A reserve file holds space for those that are
// pending when the disk turns out to be full.
const (
	reserveSuffix = ".reserve"
	reserveSize   = 2 << 20
	// minFreeSpace is required to create the reserve, so that it never fills the disk itself.
	minFreeSpace = 2 * reserveSize
	// maxFullDelay limits how long writes are still rejected after space was freed.
	maxFullDelay = 5 * time.Second
)

// ErrDiskFull rejects a write that could not be stored. Callers treat it like the memory limit.
const ErrDiskFull = Error("OOM the disk of the embedded Redis is full; free at least 4 MiB")

var errNoReserve = errors.New("the disk is full; free at least 4 MiB")

// cannotStore reports whether neither the disk nor a follower could store a write. It measures the
// free space only for what the reserve does not cover.
func (d *Data) cannotStore(command []string) bool {
	if d.file == nil {
		return false
	}
	need := d.file.pending.Load() + loggedSize(command)
	return (d.file.full.Load() || need > reserveSize/2 && d.file.lacksSpace(need)) && len(d.RequiredNodes()) == 0
}

// loggedSize estimates how many bytes commands add to the log.
func loggedSize(commands ...[]string) int64 {
	size := int64(32) // the frame's header, position and time
	for _, command := range commands {
		for _, arg := range command {
			size += int64(len(arg)) + 1
		}
	}
	return size
}

func (l *logFile) lacksSpace(bytes int64) bool {
	disk := diskspace.Of(filepath.Dir(l.path))
	return disk.Total() > 0 && disk.Free < bytes
}

// persistWithReserve is [logFile.persist], using the reserve if the disk is full.
func (l *logFile) persistWithReserve(ctx context.Context, d *Data) error {
	defer l.pending.Add(-l.pending.Load()) // afterwards, they are stored or the error is known
	err := l.persist(ctx, d)
	if outOfSpace(err) && l.isBehind() {
		l.full.Store(true)
		if hostfs.Remove(l.path+reserveSuffix) == nil {
			err = l.persist(ctx, d)
		}
	}
	if l.full.Load() && !l.isBehind() {
		l.ensureReserve()
	}
	if l.full.Load() {
		return cmp.Or(err, errNoReserve)
	}
	return err
}

// isBehind reports whether the file lacks writes, as opposed to a compaction having failed.
func (l *logFile) isBehind() bool { return l.needsRewrite || len(l.unsynced) > 0 }

// ensureReserve creates the reserve unless it exists, and records whether the disk is too full for that.
// Other errors are left to the next write of the log.
func (l *logFile) ensureReserve() {
	path := l.path + reserveSuffix
	if info, err := os.Stat(path); err == nil && info.Size() == reserveSize {
		l.full.Store(false)
		return
	}
	if l.lacksSpace(minFreeSpace) {
		l.full.Store(true)
		return
	}
	content := make([]byte, reserveSize)
	_, _ = rand.Read(content) // a file system could compress zeros
	err := os.WriteFile(path, content, 0o600)
	if err != nil {
		_ = hostfs.Remove(path)
	}
	l.full.Store(outOfSpace(err))
}

func outOfSpace(err error) bool {
	return syserr.Is(err, syserr.DiskFull) || syserr.Is(err, syserr.QuotaExceeded)
}
