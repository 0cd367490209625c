package clusterview

import (
	"context"
	"sync"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/statusapi"
)

// Status tells in short how the cluster is.
func (c *Cluster) Status(ctx context.Context) statusapi.Status {
	now := c.cfg.Condition()
	s := statusapi.Status{Cluster: c.cfg.Name, Revision: now.Revision, Version: c.cfg.Self.Version, Problems: len(now.Problems)}
	s.Leader, s.Term = c.cfg.Leader()
	s.Redis = c.cfg.Redis()
	s.Floating = c.floating()
	s.ODB, s.Level = c.odbState(ctx, now.Revision)
	var asked sync.WaitGroup
	asked.Go(func() {
		hellos := c.hellos(ctx)
		for _, r := range hellos {
			s.Files = append(s.Files, r.Answer.Files...)
		}
		nodes, problems, level := count(hellos, s.Revision)
		s.Nodes, s.Problems, s.Level = nodes, s.Problems+problems, s.Level && level
	})
	asked.Go(func() { s.ODBGroup = c.cfg.ODB.Group(ctx) })
	asked.Go(func() { s.LastTick = c.cfg.LastTick(ctx) })
	asked.Go(func() { s.ConnectionsDown = down(c.allConnections(ctx)) })
	asked.Go(func() { s.ChannelsIdle = c.idleChannels(ctx) })
	s.Requests = c.requests(ctx)
	asked.Wait()
	if s.ODB.State != "up" && s.ODB.State != "read-only" {
		return s
	}
	warnings := c.cfg.ODB.Warnings(ctx)
	s.Warnings, s.Notices = warnings.Texts(), warnings
	var err error
	if s.LastChange, err = c.lastChange(ctx); err != nil {
		c.cfg.Log.WarnContext(ctx, "cannot read last change", "error", err)
	}
	if s.LastBackup, err = c.cfg.ODB.LastBackup(ctx); err != nil {
		c.cfg.Log.WarnContext(ctx, "cannot read last backup", "error", err)
	}
	return s
}

// count counts nodes by state and what the others could not put into force, and
// tells whether all that are up run a revision.
func count(all []peer.Reply[hello], revision int64) (n statusapi.NodeCounts, problems int, level bool) {
	level = true
	for _, r := range all {
		v := r.Node
		if !v.Local && (v.State == cluster.Up || v.Gossips && v.State == cluster.Unknown) { // a slow node still has to catch up
			level = level && v.Meta.Revision >= revision
		}
		switch v.State {
		case cluster.Up:
			n.Up++
			if !v.Local {
				problems += v.Meta.Problems
			}
		case cluster.Down:
			n.Down++
		default:
			n.Unknown++
		}
	}
	return n, problems, level
}
