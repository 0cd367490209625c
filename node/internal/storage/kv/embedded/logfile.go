package embedded

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/hostfs"
)

const (
	// syncInterval is the interval between syncs. Including the sync itself, a change is on disk
	// within a second.
	syncInterval = 800 * time.Millisecond
	// minRetryDelay and maxRetryDelay bound the backoff after a failed disk write.
	minRetryDelay, maxRetryDelay = time.Second, 5 * time.Minute
	// maxFullDelay limits how long writes are still rejected after space was freed.
	maxFullDelay = 5 * time.Second
	// rewriteGrowthMargin delays the compaction of small logs. A log is compacted when it exceeds twice its
	// size after the last rewrite plus this many bytes.
	rewriteGrowthMargin = 8 << 20
	// compactionRetry is the delay after a compaction has run out of space. Appending continues.
	compactionRetry = time.Minute
	// magic starts each file and identifies its format.
	magic = "signalbox redis 1\n"
)

var (
	// anyVersionMagic matches the file header of every format version.
	anyVersionMagic = regexp.MustCompile(`^signalbox redis \d+\n?$`)
	// errReplaced is why the log file is rewritten after a follower has installed a snapshot.
	errReplaced = errors.New("the data was replaced by a snapshot from another node")
)

// logFile persists the data as an append-only log, and rewrites the log as a snapshot when it has
// grown too large. Only one goroutine writes the file.
type logFile struct {
	path         string
	log          *slog.Logger
	f            *os.File     // nil if there is no file to append to
	buffer       *frameBuffer // frames waiting to be written
	unsynced     []byte       // frames taken from buffer but not yet synced
	spilled      int          // bytes of unsynced that are in the reserve
	hasGap       bool         // frames were dropped, so only a rewrite can store later ones
	loadedTimeMS int64        // of the last record that load read
	size         int64        // bytes on disk
	baseSize     int64        // size after the last rewrite
	needsRewrite bool         // the file is missing writes
	rewrittenAt  time.Time    // of the last attempt to rewrite it
	rewriteErr   error        // of that attempt

	shards    atomic.Pointer[[shardCount]*shard] // the shards whose changes it records
	reserve   *reserve                           // space for the writes that the file lacks
	unsaved   atomic.Int64                       // confirmed writes that are in neither the file nor the reserve
	attempted chan struct{}                      // signals each write attempt

	mu           sync.Mutex
	writeErr     error    // why the last write attempt failed
	damaged      bool     // the file at path is damaged
	damagedPaths []string // paths of the preserved damaged files
}

// load replays the log into d and truncates a torn last write. A damaged file is loaded up to the
// damage and is not modified.
func (l *logFile) load(d *Data) error {
	l.findDamaged()
	f, err := os.OpenFile(l.path, os.O_RDWR, 0)
	readOnly := err != nil && !errors.Is(err, os.ErrNotExist)
	if readOnly {
		f, err = os.Open(l.path)
	}
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("open the Redis data: %w", err)
	}
	if err := l.read(d, f); err != nil {
		return errors.Join(fmt.Errorf("read the Redis data in %s: %w; move the file away to start without it", l.path, err), f.Close())
	}
	if l.damaged {
		l.log.Error("the log of the embedded Redis is damaged; the records after the damage are not loaded", "file", l.path, "offset", l.size)
		d.lastTerm.Store(0) // any intact replica is better, whatever position the loaded records claim
	}
	if readOnly || l.damaged || hostfs.Truncate(f, l.size) != nil {
		return f.Close() // it is rewritten once the disk is writable
	}
	l.f = f
	return nil
}

// read replays the records of f into d. It sets l.size to the length of the valid part, and sets
// l.damaged if the file is corrupt.
func (l *logFile) read(d *Data, f *os.File) error {
	from := bufio.NewReaderSize(f, 1<<20)
	head := make([]byte, len(magic))
	n, err := io.ReadFull(from, head)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return err
	}
	if l.damaged = string(head[:n]) != magic; l.damaged && anyVersionMagic.Match(head[:n]) && n == len(magic) {
		return errors.New("it was written by a different release")
	}
	l.size = int64(n)
	snapshot := true // every file starts with a complete snapshot, which ends with a position
	defer func() {
		if snapshot { // its records carry the final write number, but keys are missing
			d.lastSeq.Store(0)
		}
	}()
	for {
		r, size, err := readFrame(from)
		switch {
		case errors.Is(err, io.EOF):
			l.damaged = l.damaged || snapshot
			return nil
		case errors.Is(err, errTorn):
			interrupted, err := isInterruptedWrite(io.NewSectionReader(f, l.size, math.MaxInt64-l.size))
			if l.damaged = l.damaged || snapshot || !interrupted; !l.damaged {
				l.log.Warn("the last write to the log of the embedded Redis was interrupted and is discarded", "file", l.path, "offset", l.size)
			}
			return err
		case err != nil:
			return err
		}
		d.apply(r)
		l.size, l.loadedTimeMS = l.size+size, r.timeMS
		snapshot = snapshot && len(r.commands) > 0
	}
}

// run persists writes until ctx ends, and then flushes the remainder.
func (l *logFile) run(ctx context.Context, d *Data) error {
	var last time.Time
	var pause time.Duration
	if !l.isBehind() {
		l.reserve.resume(0)
	}
	if l.isBehind() || d.DiskFull() {
		l.buffer.wake()
	}
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-d.syncNow:
		case <-l.buffer.ready:
			wait := time.NewTimer(max(pause, syncInterval-time.Since(last)))
			select {
			case <-ctx.Done():
			case <-d.syncNow:
			case <-wait.C:
			}
			wait.Stop()
		}
		last = time.Now()
		err := l.persistOrSpill(ctx, d)
		if ctx.Err() != nil || errors.Is(err, errReplaced) {
			continue
		}
		if pause = l.recordResult(err, pause); pause > 0 {
			l.buffer.wake()
		}
		notify(l.attempted)
	}
	return l.finish(context.WithoutCancel(ctx), d)
}

// persist brings the file up to date, rewriting it if necessary.
func (l *logFile) persist(ctx context.Context, d *Data) error {
	err := l.flush()
	if l.shards.Load() != d.currentShards() {
		l.scheduleRewrite()
	}
	if !l.needsRewrite && (l.f == nil || l.size <= 2*l.baseSize+rewriteGrowthMargin) {
		return err
	}
	if l.needsRewrite || !outOfSpace(l.rewriteErr) || time.Since(l.rewrittenAt) >= compactionRetry {
		l.rewriteErr, l.rewrittenAt = l.rewrite(ctx, d), time.Now()
	}
	return l.rewriteErr
}

// isPersisting reports whether the file contains the given shards and the last write to it
// succeeded. It returns true if l is nil, which means that persistence is disabled.
func (l *logFile) isPersisting(shards *[shardCount]*shard) bool {
	if l == nil {
		return true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.writeErr == nil && !l.reserve.full.Load() && l.shards.Load() == shards
}

// waitUntilPersisting waits until [logFile.isPersisting] is true for shards, or until timeout has
// passed.
func (l *logFile) waitUntilPersisting(shards *[shardCount]*shard, timeout time.Duration) {
	limit := time.NewTimer(timeout)
	defer limit.Stop()
	for !l.isPersisting(shards) {
		select {
		case <-limit.C:
			return
		case <-l.attempted:
		}
	}
}

// recordResult stores the result of a write attempt and returns the delay before a retry, which grows
// from lastDelay. It returns 0 after a success.
func (l *logFile) recordResult(err error, lastDelay time.Duration) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if (l.writeErr == nil) != (err == nil) {
		l.log.Warn("embedded Redis disk write status changed", "file", l.path, "error", err)
	}
	l.writeErr = err
	if err == nil {
		return 0
	}
	delay := backoff.Policy{First: minRetryDelay, Max: maxRetryDelay}.Next(lastDelay)
	if l.reserve.full.Load() || outOfSpace(err) {
		return min(delay, maxFullDelay)
	}
	return delay
}

// flush writes and syncs the buffered frames.
func (l *logFile) flush() error {
	frames, complete := l.buffer.take()
	l.unsynced = append(l.unsynced, frames...)
	if !complete || len(l.unsynced) > l.buffer.limit || l.hasGap {
		l.scheduleRewrite()
	}
	if len(l.unsynced) == 0 {
		return nil
	}
	if l.f == nil {
		l.needsRewrite = true
		return nil
	}
	_, err := l.f.WriteAt(l.unsynced, l.size)
	if err == nil {
		err = l.f.Sync()
	}
	if err != nil {
		return fmt.Errorf("write the Redis data: %w", err)
	}
	l.size += int64(len(l.unsynced))
	l.unsynced, l.spilled = nil, 0
	return nil
}

// scheduleRewrite stops appending to a log file that is missing writes, and marks it for a rewrite.
// The file stays on disk until the rewrite.
func (l *logFile) scheduleRewrite() {
	_ = l.close()
	l.unsynced, l.spilled, l.needsRewrite, l.hasGap = nil, 0, true, true
}

func (l *logFile) close() error {
	if l.f == nil {
		return nil
	}
	f := l.f
	l.f = nil
	return f.Close()
}

// rewrite replaces the log with a snapshot, which needs as much disk space as the data. The old
// log continues to receive writes until the new one is complete.
func (l *logFile) rewrite(ctx context.Context, d *Data) (err error) {
	path := l.path + ".new"
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR|os.O_TRUNC, 0o600)
	if err != nil {
		return fmt.Errorf("rewrite the Redis data file: %w", err)
	}
	next := &logFile{path: l.path, log: l.log, f: f, buffer: newFrameBuffer(d.bufferLimit())}
	defer func() {
		if err != nil {
			d.unsubscribe(next.buffer)
			err = errors.Join(fmt.Errorf("rewrite the Redis data file: %w", err), next.close(), hostfs.Remove(path))
		}
	}()
	next.unsynced = []byte(magic)
	shards := d.currentShards()
	for _, s := range shards {
		s.subscribe(next.buffer, d.now, d.Position())
		if err := errors.Join(next.flush(), ctx.Err()); err != nil {
			return err
		}
		if !l.needsRewrite {
			_ = l.flush() // best effort: the old log is about to be replaced
		}
	}
	if d.appendHeartbeat(next.buffer, false); d.currentShards() != shards {
		return errReplaced
	}
	if err := next.flush(); err != nil {
		return err
	}
	if next.needsRewrite {
		return errors.New("the disk cannot keep up with the writes")
	}
	if err := l.setAsideIfDamaged(d.cfg.Now()); err != nil {
		return err
	}
	if err := next.close(); err != nil {
		return err
	}
	if err := l.replaceWith(path); err != nil {
		return err
	}
	_ = atomicfile.SyncDir(filepath.Dir(l.path)) // the old file is gone, so the new one must be used in any case
	d.unsubscribe(l.buffer)
	l.buffer, l.unsynced, l.needsRewrite, l.size, l.baseSize = next.buffer, nil, false, next.size, next.size
	l.spilled, l.hasGap = 0, false
	l.shards.Store(shards)
	return nil
}

// replaceWith renames a closed file to l.path and opens it. It closes the old log first, as Windows
// requires, and continues with it if the rename fails.
func (l *logFile) replaceWith(path string) error {
	appending := l.f != nil
	_ = l.close()
	err := hostfs.Rename(path, l.path)
	if err == nil || appending {
		// Without an open file, the next flush schedules another rewrite.
		_ = hostfs.Retry(func() (err error) {
			l.f, err = os.OpenFile(l.path, os.O_RDWR, 0)
			return err
		})
	}
	return err
}

// DiskError returns the error that prevents writes from reaching the disk. It returns nil if writes
// succeed or persistence is disabled.
func (d *Data) DiskError() error {
	if d.file == nil {
		return nil
	}
	d.file.mu.Lock()
	defer d.file.mu.Unlock()
	return d.file.writeErr
}
