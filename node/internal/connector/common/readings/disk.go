package readings

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/odb/hostfs"
)

var errReserve = errors.New("the remaining disk space is reserved for the ODB; free some")

// diskState is the part of a [Buffer] that concerns its file.
type diskState struct {
	file      *file // nil unless it is open
	diskErr   error // suspends writing until the next maintenance
	lastRow   int64 // never decreases, even if the file is replaced
	cursor    int64 // all rows up to it are taken
	takenRows map[int64]bool
	settled   []int64 // taken rows that are yet to be deleted
}

func (b *Buffer) path() string { return filepath.Join(b.store.dir, b.id+fileSuffix) }

// open opens the file if it exists or create is set, and reports whether it is open.
func (b *Buffer) open(create bool) bool {
	if b.file != nil || b.store.dir == "" {
		return b.file != nil
	}
	if _, err := os.Stat(b.path() + damagedSuffix); err == nil {
		b.diskErr = b.salvage() // an earlier attempt has not finished
		return b.file != nil
	}
	if info, err := os.Stat(b.path()); errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 {
		if !b.history.Stored.IsZero() {
			b.addGap(Gap{From: b.history.Stored, To: b.store.now(), Cause: causeDamage}, false)
			b.history.Stored = time.Time{}
		}
		if !create {
			return false
		}
	}
	if b.check(b.openFile()) && b.history.Cause == causeCrash && b.producers == 0 {
		b.history.Polled = instant.Latest(b.history.Polled, b.file.newest)
	}
	return b.file != nil
}

func (b *Buffer) openFile() error {
	keys, err := b.store.keyring()
	if err != nil {
		return err
	}
	if b.file, err = openFile(b.path(), keys, b.id); err == nil {
		b.lastRow = max(b.lastRow, b.file.lastRow)
	}
	return err
}

// check reports whether an operation on the file has succeeded. It replaces a damaged file.
func (b *Buffer) check(err error) bool {
	if err == nil {
		return true
	}
	if isDamage(err) {
		b.closeFile()
		if err = hostfs.Rename(b.path(), b.path()+damagedSuffix); err == nil {
			err = b.salvage()
		}
		signal(b.arrived)
	}
	b.diskErr = err
	return false
}

// salvage copies what is readable from the damaged file into a new one, and records the rest as a gap.
func (b *Buffer) salvage() error {
	if err := removeFile(b.path()); err != nil {
		return err
	}
	if err := b.openFile(); err != nil {
		return err
	}
	gap := Gap{From: b.history.Stored, To: b.store.now(), Cause: causeDamage}
	err := b.file.salvage(b.path()+damagedSuffix, &gap)
	if err == nil {
		err = removeFile(b.path() + damagedSuffix)
	}
	if err != nil {
		b.closeFile()
		return err
	}
	b.lastRow = max(b.lastRow, b.file.lastRow)
	b.addGap(gap, false)
	return nil
}

func (b *Buffer) closeFile() {
	if b.file == nil {
		return
	}
	if err := b.file.close(); err != nil {
		b.log().Warn("cannot close the buffer file", "error", err)
	}
	b.history.Stored, b.file = b.file.oldest, nil
}

// flush moves the readings in memory to the file.
func (b *Buffer) flush() {
	if len(b.memory) == 0 || !b.open(true) {
		return
	}
	need := int64(b.memoryBytes + len(b.memory)*rowOverhead)
	// With twice the reserve, a service can still publish the backlog to a topic.
	if disk := b.store.space(b.store.dir); disk.Total() > 0 && disk.Free-need < 2*disk.Reserve() && b.file.unused() < need {
		b.diskErr = errReserve
		return
	}
	if !b.check(b.file.insert(b.lastRow+1, b.memory)) {
		return
	}
	for _, r := range b.memory {
		b.lastRow++
		r.row = b.lastRow
		if r.taken {
			b.takenRows[r.row] = true
		}
	}
	b.memory, b.memoryBytes = nil, 0
}

// scanFile calls yield for the file's readings that are not taken, and reports whether it has reached the end.
func (b *Buffer) scanFile(yield func(*record) bool) (more bool) {
	if b.file == nil || b.file.rows == 0 {
		return true
	}
	more = true
	damaged := false
	err := b.file.scan(b.cursor, func(r *record, intact bool) bool {
		switch {
		case b.takenRows[r.row]:
		case intact:
			more, damaged = yield(r), false
		default:
			b.addGap(Gap{From: r.at, To: r.at, Readings: 1, Cause: causeDamage}, damaged)
			b.takenRows[r.row], b.settled, damaged = true, append(b.settled, r.row), true
		}
		return more
	})
	return b.check(err) && more
}

func (b *Buffer) deleteSettled() {
	if len(b.settled) == 0 || b.file == nil || !b.check(b.file.delete(b.settled)) {
		return
	}
	for _, row := range b.settled {
		delete(b.takenRows, row)
	}
	b.settled = nil
	signal(b.removed)
}

// retryDisk repeats the operations that have failed, and returns unused space to the file system.
func (b *Buffer) retryDisk() {
	b.diskErr = nil
	b.open(false)
	if b.deleteSettled(); usesDisk(b.spec) {
		b.flush()
	}
	if b.file != nil {
		b.check(b.file.shrink())
	}
	b.addOverflow(false)
	signal(b.arrived)
}
