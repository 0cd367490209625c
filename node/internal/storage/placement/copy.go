package placement

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

// copying is a copy of the ODB to another place, for somebody.
type copying struct {
	from     string       // its DSN
	source   sqldb.Source // nil: the database of from
	to       string       // as it was written; then where the nodes will find it
	by       string       //
	progress func(api.CopyStep)
}

// copy moves an ODB to another place, and makes c.to the DSN by which nodes open it.
func (p *Place) copy(ctx context.Context, c *copying) (api.CopiedODB, error) {
	const op = "copy ODB"
	c.to = p.absolute(c.to)
	target, err := odb.ParseDSN(c.to)
	switch {
	case err != nil:
		return api.CopiedODB{}, odb.Errorf(odb.Invalid, op, "", "the DSN of the new database %w", err)
	case isGroup(c.from) && isGroup(c.to):
		return api.CopiedODB{}, odb.Errorf(odb.Invalid, op, odb.Replicated, "the ODB is already replicated")
	case address(c.from) == address(c.to):
		return api.CopiedODB{}, odb.Errorf(odb.Invalid, op, target.Where(), "the ODB is already at this location")
	case target.Group != "":
		return api.CopiedODB{}, odb.Errorf(odb.Invalid, op, target.String(), "the group name is assigned automatically; specify only %s", odb.Replicated)
	}
	if c.source == nil {
		source, err := sqldb.Open(ctx, sqldb.Config{DSN: c.from, Clock: p.Clock, Log: p.Log})
		if err != nil {
			return api.CopiedODB{}, err
		}
		defer func() { _ = source.Close() }() //nolint:contextcheck // all is committed
		c.source = source
	}
	cfg := sqldb.CopyConfig{
		From: c.source, Target: target, DSN: c.to, Seal: p.seal, By: c.by,
		Progress: func(phase sqldb.CopyPhase, at sqldb.Progress) {
			c.progress(api.CopyStep{Phase: string(phase), Table: at.Table, Rows: at.Rows})
		},
	}
	if target.Kind == odb.Replicated {
		return p.copyToGroup(ctx, c, cfg)
	}
	cfg.To, err = sqldb.Open(ctx, sqldb.Config{DSN: c.to, Clock: p.Clock, Log: p.Log})
	if err != nil {
		if odb.KindOf(err) == odb.Unavailable { // said of the other one, not of ours
			err = odb.Errorf(odb.Invalid, op, target.Where(), "the new database cannot be opened: %w", errors.Unwrap(err))
		}
		return api.CopiedODB{}, err
	}
	defer func() { _ = cfg.To.Close() }() //nolint:contextcheck // all is committed
	return copied(ctx, c, cfg)
}

// copyToGroup has this node begin a group with the ODB. The others get replicas of it when
// they follow.
func (p *Place) copyToGroup(ctx context.Context, c *copying, cfg sqldb.CopyConfig) (done api.CopiedODB, err error) {
	identity, err := cluster.OpenIdentity(filepath.Join(p.Dir, datadir.Keys))
	if err != nil {
		return done, err
	}
	cfg.Target.Group = strings.ToLower(rand.Text())
	c.to = cfg.Target.String()
	cfg.DSN = c.to
	group, err := replica.Adopt(ctx, replica.Config{ID: identity.ID(), Folder: raftgroup.Folder(p.Dir, cfg.Target.Group), Clock: p.Clock, Log: p.Log}, identity.ID())
	if err != nil {
		return done, err
	}
	defer func() { _ = group.Close() }() //nolint:contextcheck // all is committed
	cfg.To, cfg.Settle, cfg.Drop = group.ODB(), group.Settle, group.Drop
	if done, err = copied(ctx, c, cfg); err == nil {
		p.tidy(ctx, cfg.Target.Group)
	}
	return done, err
}

// tidy removes what copies have left that were broken off at their very end: groups that
// never were in use. Now that the ODB was moved to another one, none of them will be.
func (p *Place) tidy(ctx context.Context, group string) {
	all, err := filepath.Glob(raftgroup.Folder(p.Dir, "*"))
	for _, f := range all {
		used, _ := filepath.Glob(filepath.Join(f, "state*")) //nolint:errcheck // the pattern is good
		if len(used) == 0 && f != raftgroup.Folder(p.Dir, group) {
			err = errors.Join(err, os.RemoveAll(f))
		}
	}
	if err != nil {
		p.Log.WarnContext(ctx, "cannot remove files left over from ODB copy", "error", err)
	}
}

func copied(ctx context.Context, c *copying, cfg sqldb.CopyConfig) (api.CopiedODB, error) {
	res, err := sqldb.Copy(ctx, cfg)
	if err != nil {
		return api.CopiedODB{}, err
	}
	done := api.CopiedODB{ID: res.ID, From: address(c.from), To: cfg.Target.String(), Revision: res.Sum.Revision, Rows: res.Sum.Rows, FrozenMS: res.Frozen.Milliseconds()}
	for _, s := range res.Sum.Tables {
		done.Tables = append(done.Tables, api.TableSum(s))
	}
	return done, nil
}

// isGroup reports whether the nodes keep the ODB of a DSN themselves.
func isGroup(text string) bool {
	dsn, err := odb.ParseDSN(text)
	return err == nil && dsn.Kind == odb.Replicated
}
