package replica

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/hashicorp/raft"
	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/odb/internal/lowdisk"
)

// Raft's own limits count entries, but an entry that carries messages can be megabytes long. These
// additional limits are in bytes.
const (
	// maxAppendBytes limits the total size of the entries in one AppendEntries request. The first
	// entry is always sent.
	maxAppendBytes = 256 << 10
	// minLinkRate is the slowest supported link speed, in bytes per second. A large request gets
	// the extra time that it needs at this speed.
	minLinkRate = 16 << 10
	// snapshotAfterBytes is how much the log grows before a snapshot is taken. It also bounds what raft
	// reads into memory after a restart.
	snapshotAfterBytes = 32 << 20
)

// limitBatch returns the leading entries that fit into maxAppendBytes, and always includes the
// first entry.
func limitBatch(entries []*raft.Log) []*raft.Log {
	size := 0
	for i, e := range entries {
		if size += len(e.Data); i > 0 && size > maxAppendBytes {
			return entries[:i]
		}
	}
	return entries
}

// scaledDeadlineConn extends its deadline in proportion to large writes. With a fixed timeout, one
// large entry could block the log forever on a slow link.
type scaledDeadlineConn struct {
	net.Conn
	deadline time.Time
}

func (c *scaledDeadlineConn) SetDeadline(t time.Time) error {
	c.deadline = t
	return c.Conn.SetDeadline(t)
}

func (c *scaledDeadlineConn) Write(p []byte) (int, error) {
	if extra := time.Duration(len(p)/minLinkRate) * time.Second; extra > 0 && !c.deadline.IsZero() {
		if err := c.SetDeadline(c.deadline.Add(extra)); err != nil {
			return 0, err
		}
	}
	return c.Conn.Write(p)
}

// usedBytes returns the number of bytes that the log occupies.
func (ls *logStore) usedBytes() (int64, error) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	return ls.queryInt(`SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size`)
}

// countNewestWithin returns how many of the newest entries fit into size bytes. The result is
// between 1 and [trailingLogs].
func (ls *logStore) countNewestWithin(size int64) (n uint64, err error) {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	err = ls.run(`SELECT length(data) FROM entry ORDER BY position DESC LIMIT ?`, func(s *sqlite3.Stmt) {
		if size -= s.ColumnInt64(0); size >= 0 {
			n++
		}
	}, int64(trailingLogs))
	return max(n, 1), err
}

// fileSizes holds the sizes that [Store.maintain] last measured for an instance.
type fileSizes struct {
	logSize   int64 // after the last compaction
	stateSize int64 // at the last attempt to shrink
}

// compactLog takes a snapshot, which truncates the log, when the log has grown by maxGrowth bytes. It retains
// recent entries, up to half the size of the state database, so that lagging members can catch up without
// fetching that database. When disk space is low, it compacts sooner and retains fewer entries.
func (inst *instance) compactLog(ctx context.Context, maxGrowth int64) error {
	const leastGrowth = 512 << 10
	share := lowdisk.Of(inst.fsm.folder).Free / 4
	maxGrowth = min(maxGrowth, max(share, leastGrowth))
	used, err := inst.logStore.usedBytes()
	if err != nil || used < maxGrowth {
		inst.sizes.logSize = min(inst.sizes.logSize, used)
		return err
	}
	state, err := inst.fsm.size(ctx)
	retained := max(maxGrowth/4, min(state/2, share))
	if inst.sizes.logSize = min(inst.sizes.logSize, used); err != nil || used < min(inst.sizes.logSize, retained)+maxGrowth {
		return err
	}
	entries, err := inst.logStore.countNewestWithin(retained)
	if err == nil {
		err = inst.snapshotRetaining(entries)
	}
	if err == nil {
		inst.sizes.logSize, err = inst.logStore.usedBytes()
	}
	return err
}

// snapshotRetaining takes a snapshot and truncates the log to its newest entries.
func (inst *instance) snapshotRetaining(entries uint64) error {
	inst.snapshotMu.Lock()
	defer inst.snapshotMu.Unlock()
	config := inst.raft.ReloadableConfig()
	usual := config
	config.TrailingLogs = entries
	if err := inst.raft.ReloadConfig(config); err != nil {
		return err
	}
	return errors.Join(inst.raft.Snapshot().Error(), inst.raft.ReloadConfig(usual))
}

// shrinkUnlessDraining shrinks the state file unless a message backlog is still draining, because
// shrinking would move messages that are about to be deleted. When disk space is low, it shrinks
// the file regardless.
func (inst *instance) shrinkUnlessDraining(ctx context.Context) error {
	const draining = 1 << 20 // bytes since the last call
	before := inst.sizes.stateSize
	size, err := inst.fsm.size(ctx)
	inst.sizes.stateSize = size
	if err != nil || before-size > draining && !lowdisk.Of(inst.fsm.folder).Low() {
		return err
	}
	return inst.fsm.shrink(ctx)
}

// size returns the size of the state database, in bytes.
func (f *fsm) size(ctx context.Context) (int64, error) {
	f.dbMu.RLock()
	defer f.dbMu.RUnlock()
	return f.db.Size(ctx)
}
