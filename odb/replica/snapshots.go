package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/internal/lowdisk"
)

// defaultMaxCopySize is the size, in bytes, of the largest state database that is copied into a snapshot.
// Frequent copies of a larger database would wear out the disk, so its snapshot only records the log position
// up to which the database has been flushed.
const defaultMaxCopySize = 2 << 20

// Snapshot implements [raft.FSM]. A small state database is saved to a separate file, which raft
// persists while writes continue. A large database is only flushed, and the snapshot is empty.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	f.applyMu.Lock()
	defer f.applyMu.Unlock()
	if err := f.stopper.stopped(); err != nil {
		return nil, err
	}
	if f.copyUsers.Load() > 0 { // the receiver needs the entries after its copy; raft retries
		return nil, errors.New("a snapshot transfer is in progress")
	}
	size, err := f.db.Size(context.Background())
	if err != nil {
		return nil, err
	}
	if size > f.maxCopySize || lowdisk.Of(f.folder).Low() {
		return emptySnapshot{}, f.db.Save(context.Background())
	}
	path := filepath.Join(f.folder, "saved.sqlite")
	if err := hostfs.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	return fileSnapshot(path), f.db.SaveTo(context.Background(), path)
}

// fileSnapshot is a [raft.FSMSnapshot] backed by the file at this path.
type fileSnapshot string

// Persist copies the file.
func (s fileSnapshot) Persist(sink raft.SnapshotSink) error {
	f, err := os.Open(string(s))
	if err == nil {
		_, err = io.Copy(sink, f)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// Release removes the file.
func (s fileSnapshot) Release() { _ = hostfs.Remove(string(s)) } // otherwise the next snapshot does

// emptySnapshot is a [raft.FSMSnapshot] without content; the state's own file has the data.
type emptySnapshot struct{}

// Persist leaves the snapshot empty.
func (emptySnapshot) Persist(sink raft.SnapshotSink) error { return sink.Close() }

// Release does nothing.
func (emptySnapshot) Release() {}

// fillSnapshotMeta sets meta to a log position and its term. It also updates the membership if the
// log has a newer one at that position.
func (ls *logStore) fillSnapshotMeta(position uint64, meta *raft.SnapshotMeta) error {
	var last raft.Log
	if err := ls.GetLog(position, &last); err != nil {
		return fmt.Errorf("read entry %d of the log: %w", position, err)
	}
	meta.Index, meta.Term = position, last.Term
	ls.mu.Lock()
	defer ls.mu.Unlock()
	return ls.run(`SELECT position, data FROM entry WHERE type = ? AND position <= ? ORDER BY position DESC LIMIT 1`, func(s *sqlite3.Stmt) {
		if at := uint64(s.ColumnInt64(0)); at > meta.ConfigurationIndex {
			meta.ConfigurationIndex, meta.Configuration = at, raft.DecodeConfiguration(s.ColumnBlob(1, nil))
		}
	}, int64(raft.LogConfiguration), int64(position))
}
