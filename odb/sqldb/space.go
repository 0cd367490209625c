package sqldb

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"signalbox.internal/odb"
	"signalbox.internal/odb/internal/lowdisk"
	"signalbox.internal/odb/sqldb/volume"
)

var _ odb.DiskGuard = (*DB)(nil)

func ballastOf(path string) lowdisk.Ballast { return lowdisk.Ballast(path + "-reserve") }

func (db *DB) isFile() bool { return db.dialect.name == "sqlite" }

func (db *DB) disk() lowdisk.Disk { return lowdisk.Of(filepath.Dir(db.where)) }

func (db *DB) lowOnDisk() bool { return db.isFile() && db.disk().Low() }

// cannotErase reports whether overwriting this many bytes would let the write-ahead log, which does
// not shrink, occupy a large part of the free space.
func (db *DB) cannotErase(bytes int64) bool {
	if !db.isFile() {
		return false
	}
	disk := db.disk()
	return disk.Free-disk.Reserve < 8*bytes
}

// CheckSpace implements [odb.DiskGuard]. The disks of a database server are unknown.
func (db *DB) CheckSpace(ctx context.Context, bytes int64) error {
	if !db.isFile() {
		return nil
	}
	disk := db.disk()
	ballastOf(db.where).Ensure(disk)
	needed := 2*bytes + disk.Reserve // in the write-ahead log and in the file
	if disk.Free >= needed+lowdisk.Size(db.where+"-wal") {
		return nil
	}
	unused, err := db.unusedBytes(ctx)
	if err != nil || disk.Free+unused >= needed {
		return db.dialect.typed(ctx, "check disk space", db.where, err)
	}
	return &odb.Error{Kind: odb.Conflict, Err: &odb.LowDisk{Where: filepath.Dir(db.where)}}
}

// unusedBytes returns how much the content can grow before the file must. It is negative while the
// write-ahead log has pages for which the file has yet to grow.
func (db *DB) unusedBytes(ctx context.Context) (int64, error) {
	size, free, err := db.fileSize(ctx)
	return lowdisk.Size(db.where) - (size - free), err
}

// Usage returns the unused bytes in the replica's file, which can be negative until the next
// checkpoint, and the bytes of its undelivered messages.
func (r *Replica) Usage(ctx context.Context) (unused, backlog int64, err error) {
	states, err := r.QueueStates(ctx)
	if err != nil {
		return 0, 0, err
	}
	for _, s := range states {
		backlog += s.Bytes
	}
	unused, err = r.unusedBytes(ctx)
	return unused, backlog, r.dialect.typed(ctx, "read size", r.where, err)
}

// recoverFile prepares a closed database for use on a disk that may be full.
func recoverFile(path string) error {
	const smallestBacklog = 1 << 20 // draining a smaller file would not free a useful amount
	err := lowdisk.Resume(path)
	if err == nil && volume.Tight(filepath.Dir(path)) && !ballastOf(path).Release() && lowdisk.Size(path) >= smallestBacklog {
		err = lowdisk.Checkpoint(path)
	}
	if err == nil {
		return nil
	}
	if why := volume.Why(path, err); why != "" {
		err = &odb.Unwritable{Why: why, Err: err}
	}
	return unavailable(err)
}

// makeSpace reports whether a transaction that failed on a full disk is worth another attempt. The
// database releases its ballast and restarts its write-ahead log, so that its messages can drain.
func (db *DB) makeSpace(ctx context.Context, err error) bool {
	// The driver reports most writes to a full disk as I/O errors.
	if c := db.dialect.classOf(err); c != classFull && c != classAway || !db.lowOnDisk() || replayOf(ctx) != nil {
		return false
	}
	released := ballastOf(db.where).Release()
	if released {
		db.log.WarnContext(ctx, "disk is full; released the ODB's reserve file so that stored messages can be delivered", "file", ballastOf(db.where))
	}
	return db.restartWAL(ctx) == nil || released
}

// restartWAL lets the next transaction reuse the log's space. Truncating the log instead would let
// other programs take that space. It uses a reading connection, because opening one that writes
// already needs space in the log.
func (db *DB) restartWAL(ctx context.Context) error {
	conn, err := db.read.db.Conn(ctx)
	if err != nil {
		return err
	}
	_, err = conn.ExecContext(ctx, `PRAGMA busy_timeout = 200; PRAGMA wal_checkpoint(RESTART)`)
	_, restored := conn.ExecContext(context.WithoutCancel(ctx), `PRAGMA busy_timeout = 10000`)
	return errors.Join(err, restored, conn.Close())
}

// restoreReserve shrinks the file while the disk's reserve is in use, in steps that fit into the
// remaining space. It does a bounded amount of work, and a failure changes nothing.
func (db *DB) restoreReserve(ctx context.Context) {
	const steps, leastFree, bytesPerPage = 32, 64 << 10, 8 << 10 // a step's log needs at most half of the space
	if replayOf(ctx) != nil {
		return
	}
	for step, before := 0, int64(-1); step < steps && db.lowOnDisk(); step++ {
		_, free, err := db.fileSize(ctx)
		if err != nil || free < leastFree || free == before || db.restartWAL(ctx) != nil {
			return
		}
		before = free
		pages := min(max(db.disk().Free/bytesPerPage, 8), 1000)
		if _, err = db.write.db.ExecContext(ctx, fmt.Sprintf("PRAGMA incremental_vacuum(%d)", pages)); err != nil || db.restartWAL(ctx) != nil {
			return
		}
	}
}

// tooLargeForDisk reports whether a smaller transaction might succeed where this one failed.
func (db *DB) tooLargeForDisk(ctx context.Context, err error) bool {
	_, unwritable := errors.AsType[*odb.Unwritable](err)
	return unwritable && replayOf(ctx) == nil && db.lowOnDisk()
}
