package sqldb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"path/filepath"
	"time"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/vfs"

	"signalbox.internal/odb"
	"signalbox.internal/odb/internal/lowdisk"
	"signalbox.internal/odb/internal/replace"
	"signalbox.internal/odb/internal/sqlitefile"
	"signalbox.internal/odb/sqliteuri"
)

// SalvageConfig configures the salvage of a damaged ODB.
type SalvageConfig struct {
	DryRun bool // the new ODB is built for the report, and then discarded
	// Corrupt reports whether an encrypted value is destroyed, so that its row counts as lost. It may be nil.
	Corrupt func(odb.Payload) bool
	// Finish can change the new ODB before it replaces the damaged one. It must pause the cluster if
	// the report says so. It may be nil.
	Finish func(ctx context.Context, db *DB, report *odb.SalvageReport) error
	Log    *slog.Logger // nil means slog.Default()
}

// Salvage replaces a damaged SQLite ODB with a copy of its readable rows, and retains the damaged
// files unchanged. It fails if the file is in use. An interrupted call can be repeated.
func Salvage(ctx context.Context, path string, cfg SalvageConfig) (odb.SalvageReport, error) {
	path = replace.Resolve(path)
	return replace.Run(path, cfg.DryRun, func(target string, report *odb.SalvageReport) error {
		if err := lowdisk.Resume(path); err != nil {
			return err
		}
		lock, err := lockExclusively(path)
		if err != nil {
			return err
		}
		defer lock.Close() //nolint:errcheck // nothing was written
		config := Config{DSN: "sqlite:" + target, Log: cfg.Log}
		db, err := Open(ctx, config)
		if err != nil {
			return err
		}
		s := salvager{report: report, corrupt: cfg.Corrupt}
		if err = db.Close(); err == nil { //nolint:contextcheck // closing has no context
			err = s.run(ctx, path, target)
		}
		if err != nil || report.Intact {
			return err
		}
		if db, err = Open(ctx, config); err != nil {
			return err
		}
		return errors.Join(finishSalvage(ctx, db, report, cfg), db.Close(), checkpointed(target)) //nolint:contextcheck // as above
	})
}

// checkpointed fails if closing a database has left changes in its write-ahead log, as on a full disk.
func checkpointed(path string) error {
	if lowdisk.Size(path+"-wal") > 0 {
		return errors.New("cannot complete the new file; free up disk space")
	}
	return nil
}

// ReplicaSalvage describes the work of [SalvageReplica].
type ReplicaSalvage struct {
	Source string // the damaged file; "" for an empty ODB
	Target string // the file to create
	// Archives has the packages of the damaged replica, which [SalvageConfig.Finish] can read.
	Archives Archives
	// Replay applies the rest of the log. If the copy has lost its position, applied reports whether
	// it remembers the outcome of an operation.
	Replay func(r *Replica, applied func(id string) bool) error
}

// SalvageReplica copies the readable rows of a replica's file into a new file, and fills in report.
func SalvageReplica(ctx context.Context, job ReplicaSalvage, cfg SalvageConfig, report *odb.SalvageReport) error {
	source, target := job.Source, job.Target
	log := cmp.Or(cfg.Log, slog.Default())
	r, err := OpenReplica(ctx, target, time.Now, log)
	if err != nil {
		return err
	}
	if err = r.Close(); err == nil && source != "" { //nolint:contextcheck // closing has no context
		s := salvager{report: report, corrupt: cfg.Corrupt, replica: true}
		err = s.run(ctx, source, target)
	}
	if err != nil {
		return err
	}
	if r, err = OpenReplica(ctx, target, time.Now, log); err != nil {
		return err
	}
	err = job.Replay(r, func(id string) bool {
		return r.read.db.QueryRowContext(ctx, `SELECT id FROM replay_outcome WHERE id = ?`, id).Scan(&id) == nil
	})
	if err == nil && !report.Intact {
		err = errors.Join(finishSalvage(ctx, r.Whole(job.Archives), report, cfg), r.Save(ctx))
	}
	return errors.Join(err, r.Close()) //nolint:contextcheck // as above
}

// lockExclusively takes SQLite's own lock without reading the file. Nodes on one host can share it.
func lockExclusively(path string) (*sqlite3.Conn, error) {
	conn, err := sqlite3.OpenFlags(sqliteuri.Of(path, nil), sqlite3.OPEN_READWRITE|sqlite3.OPEN_URI)
	if err != nil {
		return nil, err
	}
	handle, err := conn.FileControl("main", sqlite3.FCNTL_FILE_POINTER)
	file, ok := handle.(vfs.File)
	if !ok {
		return nil, errors.Join(errors.New("cannot lock the file"), err, conn.Close())
	}
	for _, level := range []vfs.LockLevel{vfs.LOCK_SHARED, vfs.LOCK_RESERVED, vfs.LOCK_EXCLUSIVE} {
		if err := file.Lock(level); err != nil {
			return nil, errors.Join(fmt.Errorf("the file is in use (%w); stop all nodes that share it", err), conn.Close())
		}
	}
	return conn, nil
}

// run fills an empty ODB from a damaged one.
func (s *salvager) run(ctx context.Context, source, target string) (err error) {
	if s.file, err = sqlitefile.Open(source); err != nil {
		return err
	}
	defer s.file.Close()
	const margin = 2 << 20
	if needed, free := s.file.UsedBytes()+margin, lowdisk.Of(filepath.Dir(target)).Free; free < needed {
		return fmt.Errorf("the copy needs about %d MiB, but the disk has only %d MiB free; free up disk space", needed>>20, free>>20)
	}
	// A failed copy is discarded, and a complete one is synced, so it needs no journal.
	db, err := sqlitePool(target, sqliteOptions{}, url.Values{"_pragma": {"journal_mode(off)", "synchronous(off)", "foreign_keys(off)", "cache_size(-16384)"}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(sqliteDialect().unwritable(target, err), db.Close()) }()
	if s.sql, err = db.BeginTx(ctx, nil); err != nil {
		return err
	}
	defer s.sql.Rollback()
	s.report.RecentLost = s.file.BrokenWAL()
	if err := s.copyTables(ctx); err != nil {
		return err
	}
	if err := s.repair(ctx); err != nil {
		return err
	}
	s.report.Intact = len(s.report.Tables) == 0 && sqlitefile.Intact(ctx, source)
	return s.sql.Commit()
}
