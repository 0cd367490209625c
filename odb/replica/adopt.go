package replica

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqldb"
)

// Adoption is an import of another ODB into a new Raft group: it builds the folder of the group's first
// replica. The imported data is not used until [Adoption.Settle] commits the import and [Open] opens the
// folder. Members that join later receive the data from this replica.
type Adoption struct {
	cfg     Config
	address string
	staging string         // temporary folder, a sibling of the replica's folder
	content *sqldb.Replica // the staging database
	db      *sqldb.DB      // content together with its package archives
}

// stagingSuffix is the suffix of the temporary folder in which an import ([Adoption]) builds its
// database.
const stagingSuffix = ".filling"

// Adopt starts the import ([Adoption]) of another ODB into a new replica. It uses only ID, Folder, Clock
// and Log of cfg; address is the first member's address in the group. The caller must call Close.
func Adopt(ctx context.Context, cfg Config, address string) (*Adoption, error) {
	const op = "create replica group from ODB"
	if _, err := os.Stat(cfg.Folder); !errors.Is(err, os.ErrNotExist) {
		return nil, odb.Errorf(odb.Conflict, op, cfg.Folder, "the directory already contains a replica")
	}
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.Default())
	a := &Adoption{cfg: cfg, address: address, staging: cfg.Folder + stagingSuffix}
	parent := filepath.Dir(cfg.Folder)
	stale, err := fs.Glob(os.DirFS(parent), "*"+stagingSuffix) // left by a killed process
	for _, f := range stale {
		err = errors.Join(err, hostfs.RemoveAll(filepath.Join(parent, f)))
	}
	if err = errors.Join(err, atomicfile.MkdirPrivate(a.staging)); err == nil {
		a.content, err = sqldb.OpenReplica(ctx, filepath.Join(a.staging, "state.sqlite"), cfg.Clock, cfg.Log)
	}
	if err != nil {
		return nil, odb.Errorf(odb.Unavailable, op, cfg.Folder, "%w", errors.Join(err, hostfs.RemoveAll(a.staging)))
	}
	a.db = a.content.Whole(archiveDir{a.staging})
	return a, nil
}

// ODB returns the empty database to fill with [sqldb.Copy] or [sqldb.DB.Restore]. It is valid until
// [Adoption.Close].
func (a *Adoption) ODB() *sqldb.DB { return a.db }

// Settle commits the import: it creates the replica's folder from the staging database's current content
// and syncs the folder to disk.
func (a *Adoption) Settle(ctx context.Context) error {
	err := a.writeReplicaFolder(ctx)
	if err != nil {
		err = odb.Errorf(odb.Unavailable, "create replica group from ODB", a.cfg.Folder, "%w", errors.Join(err, a.Drop()))
	}
	return err
}

// initialSnapshotIndex is the log index and the term of the first snapshot of a group that was imported
// from another ODB.
const initialSnapshotIndex = 1

// writeReplicaFolder creates the replica's folder, log and snapshot from the staging database. The
// caller cleans up after an error.
func (a *Adoption) writeReplicaFolder(ctx context.Context) error {
	if err := a.content.Adopt(ctx, initialSnapshotIndex); err != nil {
		return err
	}
	if err := os.Mkdir(a.cfg.Folder, 0o700); err != nil {
		return err
	}
	if err := hostfs.RestrictNew(a.cfg.Folder); err != nil {
		return err
	}
	err := hostfs.Rename(archiveDir{a.staging}.dir(), archiveDir{a.cfg.Folder}.dir())
	if err != nil && !errors.Is(err, os.ErrNotExist) { // there may be none
		return err
	}
	if err := a.createLog(); err != nil {
		return err
	}
	if err := a.writeSnapshot(ctx); err != nil {
		return err
	}
	for _, f := range []string{archiveDir{a.cfg.Folder}.dir(), a.cfg.Folder, filepath.Dir(a.cfg.Folder)} {
		if err := atomicfile.SyncDir(f); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

// createLog creates an empty log that continues after initialSnapshotIndex.
func (a *Adoption) createLog() error {
	stop := newStopper(func() {})
	ls, err := openLogStore(filepath.Join(a.cfg.Folder, logFile), stop)
	if err != nil {
		return err
	}
	_ = ls.SetUint64([]byte("CurrentTerm"), initialSnapshotIndex) // raft's key; the stopper records any error
	return errors.Join(stop.stopped(), ls.close())
}

// writeSnapshot stores the staging database as a raft snapshot, from which the replica restores its
// state.
func (a *Adoption) writeSnapshot(ctx context.Context) error {
	to, err := raft.NewFileSnapshotStoreWithLogger(a.cfg.Folder, 1, raftLogger(a.cfg.Log))
	if err != nil {
		return err
	}
	_, encoder := raft.NewInmemTransport("") // only encodes addresses
	singleMember := raft.Configuration{Servers: []raft.Server{{ID: raft.ServerID(a.cfg.ID), Address: raft.ServerAddress(a.address)}}}
	sink, err := to.Create(1, initialSnapshotIndex, initialSnapshotIndex, singleMember, initialSnapshotIndex, encoder)
	if err != nil {
		return err
	}
	saved := fileSnapshot(filepath.Join(a.staging, "saved.sqlite"))
	defer saved.Release()
	if err := a.content.SaveTo(ctx, string(saved)); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return saved.Persist(sink)
}

// Drop undoes a committed import: it removes the replica's folder.
func (a *Adoption) Drop() error { return hostfs.RemoveAll(a.cfg.Folder) }

// Close closes and removes the staging database. The replica's folder of a committed import remains.
func (a *Adoption) Close() error { return errors.Join(a.content.Close(), hostfs.RemoveAll(a.staging)) }

// dir returns the directory that contains the archives.
func (d archiveDir) dir() string { return filepath.Join(d.folder, "packages") }

// Archive returns the package archive with the given hash. It implements [sqldb.Archives].
func (d archiveDir) Archive(hash string) ([]byte, error) { return hostfs.ReadFile(d.path(hash)) }

// KeepArchive stores a package archive under its hash. It implements [sqldb.Archives].
func (d archiveDir) KeepArchive(hash string, archive []byte) error {
	if err := d.save(hash, bytes.NewReader(archive)); err != nil {
		return fmt.Errorf("store package archive: %w", err)
	}
	return nil
}
