package placement

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"

	"signalbox.internal/node/api"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/link"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

// ErrRunning is what [OpenStopped] returns, wrapped, while a node runs on the folder.
var ErrRunning = errors.New("a node is running in this data directory")

// Stopped is the ODB of a node that does not run, for administrators on its box.
type Stopped struct {
	place  Place
	unlock func() error
}

// OpenStopped takes the folder of a node that does not run, so that none starts
// meanwhile. It opens no database. Close lets go of the folder.
func OpenStopped(cfg config.Config, log *slog.Logger) (*Stopped, error) {
	if !config.Exists(cfg.Dir) {
		return nil, fmt.Errorf("%s contains no node", cfg.Dir)
	}
	unlock, err := datadir.Lock(cfg.Dir)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRunning, err)
	}
	keyring, err := security.OpenKeyring(filepath.Join(cfg.Dir, datadir.SecretKeys))
	if err != nil {
		return nil, errors.Join(err, unlock())
	}
	return &Stopped{unlock: unlock, place: Place{Dir: cfg.Dir, DSN: cfg.ODB, Keyring: keyring, Log: log}}, nil
}

// Close lets go of the folder.
func (s *Stopped) Close() error { return s.unlock() }

// DSN returns where the node's ODB is, after all moves. It may have a password.
func (s *Stopped) DSN(ctx context.Context) (string, error) {
	dsn := s.place.Start(ctx)
	for range link.MaxMoves {
		m := s.moved(ctx, dsn)
		if m == nil {
			return dsn, nil
		}
		next, err := s.place.arrive(ctx, m)
		if err != nil {
			return "", fmt.Errorf("follow the ODB to %s: %w", m.To, err)
		}
		if err := s.place.remember(dsn, next); err != nil {
			return "", err
		}
		dsn = next
	}
	return "", fmt.Errorf("the ODB has moved more than %d times; set odb in %s to its current address", link.MaxMoves, config.FileName)
}

// arrive puts the database into use that an ODB has moved to, and returns its DSN. A group
// is in use when its nodes are.
func (p *Place) arrive(ctx context.Context, m *odb.Moved) (string, error) {
	dsn, err := p.unseal(m.DSN)
	if err != nil || isGroup(dsn) {
		return dsn, err
	}
	db, err := p.database(ctx, dsn)
	if err != nil {
		return "", err
	}
	return dsn, errors.Join(db.Arrive(ctx, m.Copy), db.Close()) //nolint:contextcheck // closing has no context
}

// moved returns the mark of a database; nil when it has none or says nothing.
func (s *Stopped) moved(ctx context.Context, dsn string) *odb.Moved {
	if isGroup(dsn) {
		return nil // a node that was there remembers it, see Place.Start
	}
	_, open, err := sqldb.Plan(ctx, sqldb.Config{DSN: dsn, Log: s.place.Log})
	if err != nil || len(open) > 0 {
		return nil // whoever works on it finds out
	}
	db, err := sqldb.Open(ctx, sqldb.Config{DSN: dsn, Log: s.place.Log})
	if err != nil {
		return nil // as above
	}
	defer func() { _ = db.Close() }() //nolint:contextcheck // it was only read
	m, _ := errors.AsType[*odb.Moved](db.Marked(ctx))
	return m
}

// Copy moves the ODB to another database; see [sqldb.Copy]. The node starts there
// from now on.
func (s *Stopped) Copy(ctx context.Context, to string, progress func(api.CopyStep)) (api.CopiedODB, error) {
	from, err := s.DSN(ctx)
	if err != nil {
		return api.CopiedODB{}, err
	}
	c := copying{from: from, to: to, by: "a local user on the node's host", progress: progress}
	if isGroup(from) {
		group, err := s.place.alone(ctx, from)
		if err != nil {
			return api.CopiedODB{}, err
		}
		defer func() { _ = group.Close() }() //nolint:contextcheck // all is committed
		c.source = group
	}
	done, err := s.place.copy(ctx, &c)
	if err != nil {
		return done, err
	}
	if err := s.place.remember(from, c.to); err != nil {
		return done, fmt.Errorf("the ODB was copied, but its new address could not be saved; set odb in %s to that address: %w", config.FileName, err)
	}
	done.Followed = true
	return done, nil
}

// Check looks the ODB over; see [sqldb.Check].
func (s *Stopped) Check(ctx context.Context) (odb.CheckReport, error) {
	dsn, err := s.DSN(ctx)
	if err != nil {
		return odb.CheckReport{}, err
	}
	if !isGroup(dsn) {
		return Check(ctx, dsn, s.place.Log)
	}
	group, err := s.place.alone(ctx, dsn)
	if err != nil {
		return odb.CheckReport{}, err
	}
	return group.Check(ctx), group.Close() //nolint:contextcheck // closing has no context
}

// alone opens the replica of a DSN while no node runs; see [replica.OpenAlone].
func (p *Place) alone(ctx context.Context, text string) (*replica.Store, error) {
	return raftgroup.OpenStopped(ctx, p.Dir, text, p.Log)
}
