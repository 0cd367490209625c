package embedded

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

// StatsKeyPrefix starts the keys of statistics, whose most recent writes may be lost.
const StatsKeyPrefix = "stats:"

// DiskFull reports whether writes are rejected with [ErrDiskFull].
func (d *Data) DiskFull() bool { return d.file != nil && d.file.reserve.full.Load() }

// trackWrite accounts for a write after it was added to the log's buffer.
func (d *Data) trackWrite(commands [][]string, confirmed bool) {
	if d.file == nil {
		return
	}
	if key := commands[0][1]; confirmed && key != termKey && !strings.HasPrefix(key, StatsKeyPrefix) {
		d.file.unsaved.Add(1)
	}
	if d.file.reserve.addPending(loggedSize(commands...)) {
		notify(d.syncNow)
	}
}

// persistOrSpill is [logFile.persist], but stores in the reserve what the log cannot store.
func (l *logFile) persistOrSpill(ctx context.Context, d *Data) error {
	bytes, writes := l.reserve.pendingBytes(), l.unsaved.Load()
	err := l.persist(ctx, d)
	if l.isBehind() {
		l.reserve.suspend(outOfSpace(err))
		// A copy-on-write file system needs free space even to overwrite the reserve.
		if outOfSpace(l.spill()) && l.reserve.release(int64(len(l.unsynced))) {
			err = l.persist(ctx, d)
		}
	}
	if !l.hasGap && l.spilled == len(l.unsynced) {
		l.unsaved.Add(-writes)
	}
	if !l.isBehind() {
		l.reserve.resume(bytes)
	}
	if l.reserve.pendingBytes() > 0 { // a write can be counted after the sync that stored it
		l.buffer.wake()
	}
	if d.DiskFull() {
		return cmp.Or(err, errNoReserve)
	}
	return err
}

// isBehind reports whether the file lacks writes, as opposed to a compaction having failed.
func (l *logFile) isBehind() bool { return l.needsRewrite || len(l.unsynced) > 0 }

// spill copies the unsynced frames to the reserve.
func (l *logFile) spill() error {
	if l.spilled == len(l.unsynced) {
		return nil
	}
	err := l.reserve.store(l.unsynced[l.spilled:])
	if err == nil {
		l.spilled = len(l.unsynced)
	}
	return err
}

// loadSpilled replays the records in the reserve that continue the loaded log, and queues them for it.
func (l *logFile) loadSpilled(d *Data) error {
	f, err := os.Open(l.reserve.path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // it is only read
	info, err := f.Stat()
	if err != nil {
		return err
	}
	l.reserve.size = info.Size()
	for from, offset := bufio.NewReader(f), int64(0); ; {
		r, size, err := readFrame(from)
		if errors.Is(err, io.EOF) || errors.Is(err, errTorn) {
			return nil
		}
		if err != nil {
			return err
		}
		offset += size
		last := d.Position()
		if r.Number < last.Number || r.Number == last.Number && r.timeMS == l.loadedTimeMS {
			continue // the log has it
		}
		if r.Number != last.Number+1 || r.Term < last.Term {
			return nil // it belongs to another log
		}
		if d.apply(r); l.damaged {
			d.lastTerm.Store(0) // as in load
		}
		l.unsynced = appendFrame(l.unsynced, r)
		l.spilled, l.reserve.used, l.reserve.pending = len(l.unsynced), offset, offset
	}
}

// finish stores the remaining writes and closes the log. It fails if confirmed writes are not on disk.
func (l *logFile) finish(ctx context.Context, d *Data) error {
	err := errors.Join(l.persistOrSpill(ctx, d), l.close())
	l.reserve.suspend(d.DiskFull())
	if err == nil || errors.Is(err, errNoReserve) {
		return nil
	}
	writes := l.unsaved.Load()
	if writes == 0 {
		l.log.WarnContext(ctx, "cannot update the log of the embedded Redis; no confirmed write is lost", "file", l.path, "error", err)
		return nil
	}
	// Also logged, because a restart or an upgrade continues despite the error.
	l.log.ErrorContext(ctx, "cannot save confirmed writes of the embedded Redis", "file", l.path, "writes", writes, "error", err)
	return fmt.Errorf("save the embedded Redis: %w; confirmed writes (%d) are lost unless another node has them; repair the disk", err, writes)
}
