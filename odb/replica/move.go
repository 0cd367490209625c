package replica

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"

	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/sqldb"
)

var _ sqldb.Source = (*Store)(nil)

// moving holds the arguments of the replicated command that runs one step of migrating the ODB to
// another database ([Store.Move]).
type moving struct {
	Step sqldb.MoveStep
	Move sqldb.Move
}

// Move runs one step of migrating the ODB to another database, such as freezing writes. It implements
// [sqldb.Source].
func (s *Store) Move(ctx context.Context, step sqldb.MoveStep, m sqldb.Move) (string, error) {
	const op = "move"
	if step == sqldb.MoveLook {
		return linearizableRead(ctx, s, op, "", func(db *sqldb.DB) (string, error) { return db.Move(ctx, step, m) })
	}
	if step == sqldb.MoveFreeze {
		if err := s.rejectIfOutvoted(op); err != nil {
			return "", err
		}
	}
	id, err := submit[text](ctx, s, op, "", moving{step, m})
	return id.Text, err
}

// Marked checks whether a migration to another database has made the ODB read-only, and returns nil if not. The
// error wraps [odb.Frozen] during the migration, and [odb.Moved] after it. It implements [sqldb.Source].
func (s *Store) Marked(ctx context.Context) error {
	_, err := linearizableRead(ctx, s, "inspect ODB", "", func(db *sqldb.DB) (done, error) { return done{}, db.Marked(ctx) })
	return err
}

// checkMoved returns an error if the local state database is frozen for a migration to another database,
// or has been migrated. It is for the leader, which has applied all committed entries.
func (f *fsm) checkMoved(ctx context.Context) error {
	f.dbMu.RLock()
	defer f.dbMu.RUnlock()
	return f.db.Marked(ctx)
}

// HasMoved reports whether the local state records that the ODB was migrated to another database. It
// contacts no peer.
func (s *Store) HasMoved(ctx context.Context) bool {
	inst, err := s.acquire()
	if err != nil {
		return false
	}
	defer inst.release()
	_, moved := errors.AsType[*odb.Moved](inst.fsm.checkMoved(ctx))
	return moved
}

// Dump writes the whole ODB, including package archives; see [sqldb.DB.Dump].
func (s *Store) Dump(ctx context.Context, w io.Writer, progress func(sqldb.Progress)) (sum sqldb.DumpSummary, err error) {
	err = s.withStateCopy(ctx, "dump ODB", func(db *sqldb.DB) error {
		sum, err = db.Dump(ctx, w, progress)
		return err
	})
	return sum, err
}

// Checksums returns the checksums of all tables; see [sqldb.DB.Checksums].
func (s *Store) Checksums(ctx context.Context) (sums []sqldb.TableSum, err error) {
	err = s.withStateCopy(ctx, "checksum ODB", func(db *sqldb.DB) error {
		sums, err = db.Checksums(ctx)
		return err
	})
	return sums, err
}

// withStateCopy calls do on a temporary copy of the current ODB, so that a long read does not block the
// replica. opName names the operation in errors.
func (s *Store) withStateCopy(ctx context.Context, opName string, do func(db *sqldb.DB) error) (err error) {
	defer func() {
		if _, typed := errors.AsType[*odb.Error](err); err != nil && !typed {
			err = odb.Errorf(odb.Unavailable, opName, s.cfg.Folder, "%w", err)
		}
	}()
	folder, err := os.MkdirTemp(s.cfg.Folder, "read-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, hostfs.RemoveAll(folder)) }()
	path := filepath.Join(folder, "state.sqlite")
	if err := s.saveStateCopy(ctx, path); err != nil {
		return err
	}
	r, err := sqldb.OpenReplica(ctx, path, s.clock.now, s.log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }() //nolint:contextcheck // closing has no context
	return do(r.Whole(s.packages))
}

// saveStateCopy writes the current state to a file and fetches any missing archives.
func (s *Store) saveStateCopy(ctx context.Context, path string) error {
	if err := s.awaitWrites(ctx, "read ODB"); err != nil {
		return err
	}
	if err := s.rejectIfOutvoted("read ODB"); err != nil {
		return err
	}
	inst, err := s.acquire()
	if err != nil {
		return err
	}
	defer inst.release()
	inst.fsm.dbMu.RLock()
	defer inst.fsm.dbMu.RUnlock()
	all, err := inst.fsm.db.ListPackages(ctx, "")
	for _, p := range all {
		err = errors.Join(err, s.ensureArchive(ctx, p.Hash))
	}
	if err != nil {
		return err
	}
	return inst.fsm.db.SaveTo(ctx, path)
}
