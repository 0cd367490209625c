package placement

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/internal/storage/link"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

// ErrRunning is wrapped by the error of [OpenStopped] if a node is running in the data directory.
var ErrRunning = errors.New("a node is running in this data directory")

// Stopped gives administrators on a node's host access to the ODB while the node is stopped.
type Stopped struct {
	Remembering pause.Remembering // for a salvage or rescue; may be nil

	place  Place
	unlock func() error

	node, cluster string // their names
}

// OpenStopped locks the data directory of a stopped node until [Stopped.Close], so that the node
// cannot start. It opens no database.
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
	return &Stopped{unlock: unlock, node: cfg.Name, cluster: cfg.Cluster, place: Place{Dir: cfg.Dir, DSN: cfg.ODB, Keyring: keyring, Log: log}}, nil
}

// Close unlocks the data directory.
func (s *Stopped) Close() error { return s.unlock() }

// DSN returns the ODB's location after following all moves. It may contain a password. It fails beside a member
// that could not read the ODB after a migration.
func (s *Stopped) DSN(ctx context.Context) (string, error) {
	if err := level.CheckNode(ctx, s.place.Dir, s.cluster); err != nil {
		return "", err
	}
	dsn := s.place.Start(ctx)
	for range link.MaxMoves {
		m := s.movedTo(ctx, dsn)
		if m == nil {
			return dsn, nil
		}
		next, err := s.place.activate(ctx, m)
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

// activate puts the database to which the ODB has moved into use, and returns its DSN. If that database is a
// Raft group, activate only returns the DSN; the group's nodes put it into use when they run.
func (p *Place) activate(ctx context.Context, m *odb.Moved) (string, error) {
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

// movedTo returns the record in a database that says where the ODB has moved. It returns nil if the
// ODB has not moved or the database cannot be read.
func (s *Stopped) movedTo(ctx context.Context, dsn string) *odb.Moved {
	if isGroup(dsn) {
		return nil // a node that used the group has recorded the move; see Place.Start
	}
	_, pending, err := sqldb.Plan(ctx, asItIs(dsn, s.place.Log))
	if err != nil || len(pending) > 0 {
		return nil // the caller's operation reports the cause
	}
	db, err := sqldb.Open(ctx, asItIs(dsn, s.place.Log))
	if err != nil {
		return nil // as above
	}
	defer func() { _ = db.Close() }() //nolint:contextcheck // nothing was written
	m, _ := errors.AsType[*odb.Moved](db.Marked(ctx))
	return m
}

// Copy moves the ODB to the database at targetDSN, which the node uses from its next start.
func (s *Stopped) Copy(ctx context.Context, targetDSN string, progress func(placementapi.CopyStep)) (placementapi.CopiedODB, error) {
	from, err := s.DSN(ctx)
	if err != nil {
		return placementapi.CopiedODB{}, err
	}
	c := copyRequest{from: from, to: targetDSN, by: "a local user on the node's host", progress: progress}
	if isGroup(from) {
		group, err := s.place.openReplica(ctx, from)
		if err != nil {
			return placementapi.CopiedODB{}, err
		}
		defer func() { _ = group.Close() }() //nolint:contextcheck // everything is committed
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

// Check verifies the integrity of the ODB or, if it is replicated, of this node's replica.
func (s *Stopped) Check(ctx context.Context) (odb.CheckReport, error) {
	dsn, err := s.DSN(ctx)
	if err != nil {
		return odb.CheckReport{}, err
	}
	if !isGroup(dsn) {
		return Check(ctx, dsn, s.place.Log)
	}
	group, err := s.place.openReplica(ctx, dsn)
	if err != nil {
		return odb.CheckReport{}, err
	}
	return group.Check(ctx), group.Close() //nolint:contextcheck // closing has no context
}

// openReplica opens this node's replica of the replicated ODB that rawDSN names, while the node is
// stopped. It fails unless the node is the only member of the Raft group.
func (p *Place) openReplica(ctx context.Context, rawDSN string) (*replica.Store, error) {
	return raftgroup.OpenStopped(ctx, p.Dir, rawDSN, p.Log)
}
