package replica

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/internal/lowdisk"
	"signalbox.internal/odb/sqldb"
)

// snapshotStore is a [raft.SnapshotStore]. If the stored snapshot is empty or unreadable, it serves
// a temporary copy of the state database instead. Concurrent transfers and retries share that copy.
type snapshotStore struct {
	*raft.FileSnapshotStore
	fsm *fsm

	mu         sync.Mutex        // held while the state is copied
	path       string            // of the copy; empty: there is none
	meta       raft.SnapshotMeta // of the copy
	lastOpened time.Time         // of the copy
}

// Open opens the newest snapshot, the only one that is retained.
func (s *snapshotStore) Open(string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	return s.openNewest()
}

// openNewest opens the newest snapshot, or a copy of the state that is at least as new.
func (s *snapshotStore) openNewest() (*raft.SnapshotMeta, io.ReadCloser, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	all, err := s.List()
	if err != nil {
		return nil, nil, err
	}
	if len(all) == 0 {
		return nil, nil, errors.New("no snapshot exists")
	}
	if all[0].Size > 0 {
		if meta, r, err := s.FileSnapshotStore.Open(all[0].ID); err == nil { // else the state replaces it
			return meta, r, nil
		}
	}
	s.fsm.copyUsers.Add(1)
	f, err := s.openCopy(*all[0])
	if err != nil {
		s.fsm.copyUsers.Add(-1)
		return nil, nil, fmt.Errorf("copy the state: %w", err)
	}
	meta := s.meta
	return &meta, &copyReader{f, s.fsm}, nil
}

// openCopy opens a copy of the state database, and creates one if the existing copy is missing or older than
// the snapshot that meta describes; mu is held.
func (s *snapshotStore) openCopy(meta raft.SnapshotMeta) (*os.File, error) {
	s.lastOpened = time.Now()
	if s.path != "" && s.meta.Index >= meta.Index {
		if f, err := hostfs.Open(s.path); err == nil {
			return f, nil
		}
	}
	s.removeCopy()
	s.path = filepath.Join(s.fsm.folder, fmt.Sprintf("state-%d.copy", time.Now().UnixNano()))
	if err := s.fsm.copyTo(s.path, &meta); err != nil {
		s.removeCopy()
		return nil, err
	}
	s.meta = meta
	return hostfs.Open(s.path)
}

// dropCopy removes the copy of the state database if no transfer uses it and it has not been opened
// for at least minIdle.
func (s *snapshotStore) dropCopy(minIdle time.Duration) {
	if !s.mu.TryLock() {
		return
	}
	defer s.mu.Unlock()
	if s.fsm.copyUsers.Load() == 0 && time.Since(s.lastOpened) >= minIdle {
		s.removeCopy()
	}
}

// removeCopy deletes the copy of the state database, if there is one; mu is held.
func (s *snapshotStore) removeCopy() {
	if s.path != "" {
		_ = hostfs.Remove(s.path) // otherwise the next start does
		s.path = ""
	}
}

// copyReader reads a [snapshotStore]'s copy of the state database, which counts as in use until
// Close.
type copyReader struct {
	*os.File
	fsm *fsm
}

// Close releases the copy.
func (c *copyReader) Close() error {
	defer c.fsm.copyUsers.Add(-1)
	return c.File.Close()
}

// copyTo copies the state while writes continue, and updates a snapshot's metadata to
// describe the copy.
func (f *fsm) copyTo(path string, meta *raft.SnapshotMeta) error {
	ctx, cancel := f.stopper.context()
	defer cancel()
	size, err := f.size(ctx)
	if err != nil {
		return err
	}
	if disk := lowdisk.Of(f.folder); size > disk.Free-disk.Reserve/4 { // a full disk would stop the leader
		return fmt.Errorf("the copy needs %d bytes, but the disk has only %d free; free up space or let the backlog drain", size, disk.Free)
	}
	f.dbMu.RLock()
	err = f.db.SaveTo(ctx, path)
	f.dbMu.RUnlock()
	if err != nil {
		return err
	}
	at, err := sqldb.SavedPosition(ctx, path)
	switch {
	case err != nil:
		return err
	case at < meta.Index:
		return fmt.Errorf("%w: the state ends at entry %d, before the snapshot at %d", errMissingOrCorrupt, at, meta.Index)
	case at > meta.Index:
		if err := f.logStore.fillSnapshotMeta(at, meta); err != nil {
			return err
		}
	}
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	meta.Size = info.Size()
	return f.stopper.stopped() // after a stop the log store returns placeholder entries
}
