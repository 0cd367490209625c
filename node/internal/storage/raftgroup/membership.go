package raftgroup

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/odb/replica"
)

// syncInterval is how often the leader compares the group with the member list.
const syncInterval = time.Second

// removalGrace is how long a removed node stays in the group, so that it can read its removal from
// the member list and stop.
const removalGrace = 10 * time.Second

// Run synchronizes Raft membership with the cluster's member list and compares the replicas while this
// node's replica is the leader, and closes retired replicas. It returns when ctx is done, or with
// the error of [Group.CheckRemoval].
func (g *Group) Run(ctx context.Context) error {
	work, ctx := errgroup.WithContext(ctx)
	work.Go(func() error { return g.watchRemoval(ctx) })
	work.Go(func() error { return g.notifyRemoved(ctx) })
	work.Go(func() error { return g.maintain(ctx) })
	if !g.cfg.Witness {
		work.Go(func() error { g.compareWhenDue(ctx); return nil })
		work.Go(func() error { g.watchOutvoted(ctx); return nil })
	}
	return work.Wait()
}

func (g *Group) maintain(ctx context.Context) error {
	tick := time.NewTicker(syncInterval)
	defer tick.Stop()
	g.setRunning(true)
	lastLogged := ""
	for {
		select {
		case <-ctx.Done():
			g.setRunning(false)
			return g.closeRetired(time.Time{}, true) //nolint:contextcheck // closing has no context
		case now := <-tick.C:
			if err := g.closeRetired(now, false); err != nil { //nolint:contextcheck // closing has no context
				g.log.DebugContext(ctx, "cannot close retired ODB replica", "error", err)
			}
		}
		o := g.currentReplica()
		if o == nil {
			continue
		}
		reason := ""
		if err := g.syncMembers(ctx, o); err != nil && ctx.Err() == nil {
			reason = err.Error()
		}
		if reason != lastLogged && reason != "" {
			g.log.WarnContext(ctx, "cannot sync ODB Raft membership with the node list; retrying", "error", reason)
		}
		lastLogged = reason
	}
}

// syncMembers adds newly joined nodes to the Raft group and removes evicted nodes, if this replica
// is the leader. It does not remove replicas that are absent from the member list, such as
// witnesses.
func (g *Group) syncMembers(ctx context.Context, o *openReplica) error {
	if !g.rescuing.TryRLock() { // no node may see the group without its witnesses
		return nil
	}
	defer g.rescuing.RUnlock()
	replicas, err := o.Members()
	if err != nil || !slices.ContainsFunc(replicas, func(m replica.Member) bool { return m.Leader && m.ID == g.cfg.ID }) {
		return err
	}
	all, err := o.ListMembers(ctx)
	if err != nil {
		return err
	}
	var errs []error
	for _, m := range all {
		inGroup := slices.ContainsFunc(replicas, func(x replica.Member) bool { return x.ID == m.ID })
		switch {
		case m.Removed.IsZero() && !inGroup:
			errs = append(errs, o.Add(ctx, m.ID, m.ID))
			g.log.InfoContext(ctx, "adding node to the ODB Raft group", "name", m.Name, "id", m.ID)
		case !m.Removed.IsZero() && inGroup && g.now().Sub(m.Removed) > removalGrace:
			errs = append(errs, o.Remove(ctx, m.ID))
			g.log.InfoContext(ctx, "removing node from the ODB Raft group", "name", m.Name, "id", m.ID)
		}
	}
	return errors.Join(errs...)
}

func (g *Group) now() time.Time {
	if g.cfg.Clock == nil {
		return time.Now()
	}
	return g.cfg.Clock()
}
