package raftgroup

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/cluster"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

const rescue = "rescue ODB"

// Rescue has the ODB go on with what this node has, when a majority of the others is gone
// for good; see [replica.Store.Alone]. A dry run only says what would come of it. It is a
// Conflict while there is a majority, or when another node that answers has more.
func (g *Group) Rescue(ctx context.Context, dry bool) (api.RescuedODB, error) {
	o := g.open()
	if o == nil {
		return api.RescuedODB{}, odb.Errorf(odb.NotFound, rescue, "", "this cluster does not use a replicated ODB, or this node cannot open its replica; see the node's status for the cause")
	}
	done, err := goOn(ctx, o.Store, g.cfg.ID, g.nameOf, dry)
	g.seen.mu.Lock()
	defer g.seen.mu.Unlock()
	g.seen.of = nil // it is another group now
	return done, err
}

// RescueStopped is [Group.Rescue] for a node that does not run, in its folder. It cannot ask
// whether the others are there.
func RescueStopped(ctx context.Context, dir, dsn string, dry bool, log *slog.Logger) (done api.RescuedODB, err error) {
	at, err := odb.ParseDSN(dsn)
	if err != nil {
		return done, err
	}
	if at.Kind != odb.Replicated {
		return done, odb.Errorf(odb.NotFound, rescue, "", "this cluster does not use a replicated ODB")
	}
	identity, err := cluster.OpenIdentity(filepath.Join(dir, datadir.Keys))
	if err != nil {
		return done, err
	}
	s, err := replica.OpenStopped(ctx, replica.Config{ID: identity.ID(), Folder: Folder(dir, at.Group), Log: log})
	if err != nil {
		return done, err
	}
	defer func() { err = errors.Join(err, s.Close()) }() //nolint:contextcheck // closing has no context
	names := map[string]string{}
	all, err := s.Known(ctx)
	for _, m := range all {
		names[m.ID] = m.Name
	}
	if err != nil {
		return done, err
	}
	return goOn(ctx, s, identity.ID(), func(id string) string { return cmp.Or(names[id], id) }, dry)
}

func goOn(ctx context.Context, s *replica.Store, self string, name func(id string) string, dry bool) (api.RescuedODB, error) {
	now := s.Standing(ctx)
	done := api.RescuedODB{Node: name(self), Lost: []string{}, Follow: []string{}}
	others := func(m replica.Condition) bool { return m.Voter && m.ID != self }
	if len(now.Members) == 1 && now.Members[0].Stopped != replica.StopNone {
		return done, odb.Errorf(odb.Conflict, rescue, done.Node, "this node has no usable replica: %s", now.Members[0].Error)
	}
	if now.Majority || !slices.ContainsFunc(now.Members, others) { // who votes alone leads in a moment
		return done, odb.Errorf(odb.Conflict, rescue, done.Node, "the ODB has a quorum, so no rescue is needed")
	}
	called := func(m replica.Condition) string {
		if w, is := replica.WitnessAt(m.Address); is {
			return w.Name
		}
		return name(m.ID)
	}
	var fuller []string
	behind := false
	for _, m := range now.Members {
		switch {
		case m.ID == self:
			done.Newest, behind = m.Newest, !m.Fullest
		case !m.Answers:
			done.Lost = append(done.Lost, called(m))
		default:
			done.Follow = append(done.Follow, called(m))
			if _, witness := replica.WitnessAt(m.Address); m.Fullest && !witness {
				fuller = append(fuller, called(m))
			}
		}
	}
	if behind && len(fuller) > 0 {
		return done, odb.Errorf(odb.Conflict, rescue, done.Node, "%s has newer changes than this node; rescue the ODB there", strings.Join(fuller, " or "))
	}
	if dry {
		return done, nil
	}
	var err error
	if done.Saved, err = s.Alone(ctx, self); err != nil {
		return done, err
	}
	for _, m := range now.Members { // the list of nodes brings the others back
		if _, is := replica.WitnessAt(m.Address); is {
			err = errors.Join(err, s.Add(ctx, m.ID, m.Address))
		}
	}
	return done, err
}
