package replica

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

var _ sqldb.Source = (*Store)(nil)

// moving has a step of a copy that moves the ODB away.
type moving struct {
	Step sqldb.MoveStep
	Move sqldb.Move
}

// Move implements [sqldb.Source].
func (s *Store) Move(ctx context.Context, step sqldb.MoveStep, m sqldb.Move) (string, error) {
	const op = "move"
	if step == sqldb.MoveLook {
		return read(ctx, s, op, "", func(db *sqldb.DB) (string, error) { return db.Move(ctx, step, m) })
	}
	id, err := ask[text](ctx, s, op, "", moving{step, m})
	return id.Text, err
}

// Marked implements [sqldb.Source].
func (s *Store) Marked(ctx context.Context) error {
	_, err := read(ctx, s, "inspect ODB", "", func(db *sqldb.DB) (done, error) { return done{}, db.Marked(ctx) })
	return err
}

// marked is Marked for the leader, which has made all that is committed.
func (m *machine) marked(ctx context.Context) error {
	m.using.RLock()
	defer m.using.RUnlock()
	return m.db.Marked(ctx)
}

// HasMoved reports whether this replica knows that the ODB was moved away. It asks no other.
func (s *Store) HasMoved(ctx context.Context) bool {
	l, err := s.enter()
	if err != nil {
		return false
	}
	defer l.leave()
	_, moved := errors.AsType[*odb.Moved](l.machine.marked(ctx))
	return moved
}

// Dump writes the whole ODB out, with the archives of its packages; see [sqldb.DB.Dump].
func (s *Store) Dump(ctx context.Context, w io.Writer, progress func(sqldb.Progress)) (sum sqldb.DumpSummary, err error) {
	err = s.saved(ctx, "dump ODB", func(db *sqldb.DB) error {
		sum, err = db.Dump(ctx, w, progress)
		return err
	})
	return sum, err
}

// Checksums returns the sums of all tables; see [sqldb.DB.Checksums].
func (s *Store) Checksums(ctx context.Context) (sums []sqldb.TableSum, err error) {
	err = s.saved(ctx, "checksum ODB", func(db *sqldb.DB) error {
		sums, err = db.Checksums(ctx)
		return err
	})
	return sums, err
}

// saved has do read the whole ODB as it is now, in a file of its own: that may take long,
// and the replica goes on.
func (s *Store) saved(ctx context.Context, op string, do func(db *sqldb.DB) error) (err error) {
	defer func() {
		if _, typed := errors.AsType[*odb.Error](err); err != nil && !typed {
			err = odb.Errorf(odb.Unavailable, op, s.cfg.Folder, "%w", err)
		}
	}()
	folder, err := os.MkdirTemp(s.cfg.Folder, "read-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	path := filepath.Join(folder, "state.sqlite")
	if err := s.save(ctx, path); err != nil {
		return err
	}
	r, err := sqldb.OpenReplica(ctx, path, s.clock.now, s.log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }() //nolint:contextcheck // closing has no context
	return do(r.Whole(s.packages))
}

// save writes the state as it is now into a file, and sees to it that all archives are here.
func (s *Store) save(ctx context.Context, path string) error {
	if _, err := read(ctx, s, "read ODB", "", func(*sqldb.DB) (done, error) { return done{}, nil }); err != nil {
		return err
	}
	l, err := s.enter()
	if err != nil {
		return err
	}
	defer l.leave()
	l.machine.using.RLock()
	defer l.machine.using.RUnlock()
	all, err := l.machine.db.ListPackages(ctx, "")
	for _, p := range all {
		err = errors.Join(err, s.fetch(ctx, p.Hash))
	}
	if err != nil {
		return err
	}
	return l.machine.db.SaveTo(ctx, path)
}
