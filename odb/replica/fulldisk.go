package replica

import (
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"
	"github.com/ncruces/go-sqlite3"

	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/internal/lowdisk"
)

// recoverSpace frees disk space before a replica opens on a disk that is nearly full. Without free space, the
// replica could not even log the acknowledgements that delete stored messages, and would stay full. It returns
// an error only if a database file cannot be opened afterwards.
func (s *Store) recoverSpace(ctx context.Context) error {
	logPath := filepath.Join(s.cfg.Folder, logFile)
	if !lowdisk.Of(s.cfg.Folder).Critical() || lowdisk.Size(logPath) == 0 {
		return s.forEachDatabase(lowdisk.Resume)
	}
	s.reserveFile().Release()
	temporary, _ := globIn(s.cfg.Folder, "saved.sqlite", "state*.copy", "state*-rest", "state*-own-shm", snapshotFolder+"/*.tmp") //nolint:errcheck // the patterns are valid
	for _, path := range temporary {
		_ = hostfs.RemoveAll(path)
	}
	for progress := true; ; {
		if err := s.forEachDatabase(lowdisk.Checkpoint); err != nil {
			return err
		}
		err := lowdisk.ReleaseFreePages(logPath)
		if !progress {
			return nil
		}
		var trimErr error
		progress, trimErr = s.trimLog(logPath)
		if err = errors.Join(err, trimErr); err != nil {
			s.log.DebugContext(ctx, "cannot free all of the log's space", "error", err)
		}
	}
}

// forEachDatabase calls do for the log file and each state file. It retries failed calls once,
// after visiting all files, because the call for one file can free disk space for another.
func (s *Store) forEachDatabase(do func(path string) error) error {
	paths, err := globIn(s.cfg.Folder, logFile, "state*.sqlite")
	var failed []string
	for _, path := range paths {
		if do(path) != nil {
			failed = append(failed, path)
		}
	}
	for _, path := range failed {
		err = errors.Join(err, do(path))
	}
	return err
}

// trimLog deletes the log entries that are already applied to the state file, as far as the free
// disk space permits, and reports whether it deleted any.
func (s *Store) trimLog(logPath string) (progress bool, err error) {
	ls, err := openLogStore(logPath, newStopper(func() {}))
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, ls.close()) }()
	// The newest entries remain, because a member that lags slightly may have no space for a snapshot.
	retained, err := ls.countNewestWithin(lowdisk.Of(s.cfg.Folder).Reserve / 8)
	if err != nil {
		return false, err
	}
	position, err := s.snapshotSavedState(ls)
	position = min(position, ls.last+1-retained)
	// Deleting needs a little space too, so the steps start small.
	for step := uint64(1); err == nil && ls.first > 0 && ls.first < position; step *= 2 {
		if err = ls.DeleteRange(ls.first, min(ls.first+step, position)-1); err == nil {
			progress, err = true, ls.db.Exec(`PRAGMA wal_checkpoint(TRUNCATE)`)
		}
	}
	return progress, err
}

// snapshotSavedState records a snapshot without content, so that the log can be truncated. The snapshot's index
// is the last log index applied to the state database on disk. It returns the index up to which the log can be
// deleted.
func (s *Store) snapshotSavedState(ls *logStore) (uint64, error) {
	name, err := ls.Get([]byte(stateFileKey))
	if err != nil {
		return 0, err
	}
	position, err := savedPosition(filepath.Join(s.cfg.Folder, stateFile(name)))
	if err != nil {
		return 0, err
	}
	store, err := raft.NewFileSnapshotStoreWithLogger(s.cfg.Folder, 1, raftLogger(s.log))
	if err != nil {
		return 0, err
	}
	all, err := store.List()
	var meta raft.SnapshotMeta
	if len(all) > 0 {
		meta = *all[0]
	}
	if err != nil || position <= meta.Index || !ls.contains(position) {
		return min(position, meta.Index), err
	}
	if err := errors.Join(ls.fillSnapshotMeta(position, &meta), ls.stopper.stopped()); err != nil {
		return 0, err
	}
	_, addresses := raft.NewInmemTransport("") // only encodes addresses
	sink, err := store.Create(raft.SnapshotVersionMax, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex, addresses)
	if err != nil {
		return 0, err
	}
	return position, sink.Close()
}

// dropSupersededState frees disk space for restoring snapshot. If the snapshot is newer than the state database
// and the disk cannot hold both, it replaces the database with an empty one. After an error the fsm is closed.
func (f *fsm) dropSupersededState(ctx context.Context, snapshot raft.SnapshotMeta) error {
	disk := lowdisk.Of(f.folder)
	if snapshot.Size == 0 || snapshot.Index <= f.applied || snapshot.Size < disk.Free-disk.Reserve/2 {
		return nil
	}
	_ = f.close() //nolint:contextcheck // closing has no context, and the content is obsolete
	files, err := globIn(f.folder, stateFilePattern)
	for _, path := range slices.Backward(files) { // a write-ahead log must not outlast its database
		err = errors.Join(err, hostfs.Remove(path))
	}
	if err != nil {
		return err
	}
	return openFSM(ctx, f, false)
}

// savedPosition returns the last log index applied to the closed state database at path. It uses
// SQLite's exclusive locking mode, which needs no free disk space.
func savedPosition(path string) (position uint64, err error) {
	db, err := sqlite3.OpenFlags(path, sqlite3.OPEN_READWRITE)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	if err := db.Exec(`PRAGMA locking_mode = exclusive`); err != nil {
		return 0, err
	}
	query, _, err := db.Prepare(`SELECT position FROM replay_position`)
	if err != nil {
		return 0, err
	}
	if query.Step() {
		position = uint64(query.ColumnInt64(0))
	}
	return position, errors.Join(query.Err(), query.Close())
}
