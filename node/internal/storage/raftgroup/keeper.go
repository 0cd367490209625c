package raftgroup

import (
	"context"
	"errors"
	"slices"
	"time"

	"signalbox.internal/odb/replica"
)

// followEvery is how often the leader compares the group with the list of members.
const followEvery = time.Second

// farewell is how long a node that was removed stays in the group: by the list that it reads
// there it learns that it has to stop.
const farewell = 10 * time.Second

// Run has the group follow the list of members whenever this node's replica leads, until
// ctx ends: who was let in gets a replica, who was removed loses it.
func (g *Group) Run(ctx context.Context) error {
	tick := time.NewTicker(followEvery)
	defer tick.Stop()
	g.run(true)
	told := ""
	for {
		select {
		case <-ctx.Done():
			g.run(false)
			return g.letGo(time.Time{}, true) //nolint:contextcheck // closing has no context
		case now := <-tick.C:
			if err := g.letGo(now, false); err != nil { //nolint:contextcheck // closing has no context
				g.log.DebugContext(ctx, "cannot close retired ODB replica", "error", err)
			}
		}
		o := g.open()
		if o == nil {
			continue
		}
		why := ""
		if err := g.follow(ctx, o); err != nil && ctx.Err() == nil {
			why = err.Error()
		}
		if why != told && why != "" {
			g.log.WarnContext(ctx, "cannot sync ODB Raft membership with the node list; retrying", "error", why)
		}
		told = why
	}
}

// follow makes the group what the list of members says, if this replica leads. Who is in no
// list is nobody's node, such as a witness, and stays.
func (g *Group) follow(ctx context.Context, o *opened) error {
	in, err := o.Members()
	if err != nil || !slices.ContainsFunc(in, func(m replica.Member) bool { return m.Leader && m.ID == g.cfg.ID }) {
		return err
	}
	all, err := o.ListMembers(ctx)
	if err != nil {
		return err
	}
	var errs []error
	for _, m := range all {
		isIn := slices.ContainsFunc(in, func(x replica.Member) bool { return x.ID == m.ID })
		switch {
		case m.Removed.IsZero() && !isIn:
			errs = append(errs, o.Add(ctx, m.ID, m.ID))
			g.log.InfoContext(ctx, "adding node to the ODB Raft group", "name", m.Name, "id", m.ID)
		case !m.Removed.IsZero() && isIn && g.now().Sub(m.Removed) > farewell:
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
