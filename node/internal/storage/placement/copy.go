package placement

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

// copyRequest describes a copy of the ODB to another database.
type copyRequest struct {
	from     string       // the source DSN
	source   sqldb.Source // the open source database; if nil, [Place.copy] opens the source DSN
	to       string       // the target DSN; [Place.copy] replaces it with the one that nodes use
	by       string       // who requested the copy
	progress func(placementapi.CopyStep)
}

// copy moves the ODB by copying it to the database c.to. It then replaces c.to with the DSN that nodes use to
// open that database.
func (p *Place) copy(ctx context.Context, c *copyRequest) (placementapi.CopiedODB, error) {
	const op = "copy ODB"
	c.to = p.absolute(c.to)
	target, err := odb.ParseDSN(c.to)
	switch {
	case err != nil:
		return placementapi.CopiedODB{}, odb.Errorf(odb.Invalid, op, "", "the DSN of the new database %w", err)
	case isGroup(c.from) && isGroup(c.to):
		return placementapi.CopiedODB{}, odb.Errorf(odb.Invalid, op, odb.Replicated, "the ODB is already replicated")
	case address(c.from) == address(c.to):
		return placementapi.CopiedODB{}, odb.Errorf(odb.Invalid, op, target.Where(), "the ODB is already at this location")
	case target.Group != "":
		return placementapi.CopiedODB{}, odb.Errorf(odb.Invalid, op, target.String(), "the group name is assigned automatically; specify only %s", odb.Replicated)
	}
	if c.source == nil {
		source, err := sqldb.Open(ctx, sqldb.Config{DSN: c.from, Clock: p.Clock, Log: p.Log})
		if err != nil {
			return placementapi.CopiedODB{}, err
		}
		defer func() { _ = source.Close() }() //nolint:contextcheck // everything is committed
		c.source = source
	}
	cfg := sqldb.CopyConfig{
		From: c.source, Target: target, DSN: c.to, Seal: p.seal, By: c.by,
		Progress: func(phase sqldb.CopyPhase, at sqldb.Progress) {
			c.progress(placementapi.CopyStep{Phase: string(phase), Table: at.Table, Rows: at.Rows})
		},
	}
	if target.Kind == odb.Replicated {
		return p.copyToGroup(ctx, c, cfg)
	}
	cfg.To, err = sqldb.Open(ctx, sqldb.Config{DSN: c.to, Clock: p.Clock, Log: p.Log})
	if err != nil {
		if odb.KindOf(err) == odb.Unavailable { // would be mistaken for an outage of the current ODB
			err = odb.Errorf(odb.Invalid, op, target.Where(), "the new database cannot be opened: %w", errors.Unwrap(err))
		}
		return placementapi.CopiedODB{}, err
	}
	defer func() { _ = cfg.To.Close() }() //nolint:contextcheck // everything is committed
	return runCopy(ctx, c, cfg)
}

// copyToGroup copies the ODB into a new Raft group on this node. The other nodes get their
// replicas when they follow the move.
func (p *Place) copyToGroup(ctx context.Context, c *copyRequest, cfg sqldb.CopyConfig) (done placementapi.CopiedODB, err error) {
	identity, err := cluster.OpenIdentity(filepath.Join(p.Dir, datadir.Keys))
	if err != nil {
		return done, err
	}
	cfg.Target.Group = strings.ToLower(rand.Text())
	c.to = cfg.Target.String()
	cfg.DSN = c.to
	group, err := replica.Adopt(ctx, replica.Config{ID: identity.ID(), Folder: raftgroup.ReplicaDir(p.Dir, cfg.Target.Group), Clock: p.Clock, Log: p.Log}, identity.ID())
	if err != nil {
		return done, err
	}
	defer func() { _ = group.Close() }() //nolint:contextcheck // everything is committed
	cfg.To, cfg.Settle, cfg.Drop = group.ODB(), group.Settle, group.Drop
	if done, err = runCopy(ctx, c, cfg); err == nil {
		p.removeUnusedGroups(ctx, cfg.Target.Group)
	}
	return done, err
}

// removeUnusedGroups deletes the Raft group directories left by ODB copies that were interrupted in
// their last step. Those groups were never used, and can no longer be used now that the ODB has
// moved to currentGroup.
func (p *Place) removeUnusedGroups(ctx context.Context, currentGroup string) {
	all, err := fs.Glob(os.DirFS(p.Dir), raftgroup.ReplicaDir("", "*"))
	for _, name := range all {
		f := filepath.Join(p.Dir, name)
		used, _ := fs.Glob(os.DirFS(f), "state*") //nolint:errcheck // the pattern is valid
		if len(used) == 0 && f != raftgroup.ReplicaDir(p.Dir, currentGroup) {
			err = errors.Join(err, hostfs.RemoveAll(f))
		}
	}
	if err != nil {
		p.Log.WarnContext(ctx, "cannot remove files left over from ODB copy", "error", err)
	}
}

// runCopy runs [sqldb.Copy] and converts its result to the API type.
func runCopy(ctx context.Context, c *copyRequest, cfg sqldb.CopyConfig) (placementapi.CopiedODB, error) {
	res, err := sqldb.Copy(ctx, cfg)
	if err != nil {
		return placementapi.CopiedODB{}, err
	}
	done := placementapi.CopiedODB{ID: res.ID, From: address(c.from), To: cfg.Target.String(), Revision: res.Sum.Revision, Rows: res.Sum.Rows, FrozenMS: res.Frozen.Milliseconds()}
	for _, s := range res.Sum.Tables {
		done.Tables = append(done.Tables, placementapi.TableSum(s))
	}
	return done, nil
}

// isGroup reports whether a DSN refers to the replicated ODB, which is a Raft group.
func isGroup(rawDSN string) bool {
	dsn, err := odb.ParseDSN(rawDSN)
	return err == nil && dsn.Kind == odb.Replicated
}
