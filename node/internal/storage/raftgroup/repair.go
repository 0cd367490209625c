package raftgroup

import (
	"context"
	"errors"
	"slices"
	"strings"

	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

const opRepair = "repair replica"

// RepairReplica implements databaseadmin.Replicas. It compares the replicas first, so that it never acts on an
// outdated result, and again afterwards, which ends the member's restrictions.
func (g *Group) RepairReplica(ctx context.Context, name string) (placementapi.RepairedODB, error) {
	o := g.currentReplica()
	if o == nil {
		return placementapi.RepairedODB{}, odb.Errorf(odb.NotFound, opRepair, name, "this cluster does not use a replicated ODB, or this node cannot open its replica")
	}
	members, err := o.Members()
	if err != nil {
		return placementapi.RepairedODB{}, err
	}
	i := slices.IndexFunc(members, func(m replica.Member) bool { return m.ID == name || g.memberName(o, m.ID) == name })
	if i < 0 {
		return placementapi.RepairedODB{}, odb.Errorf(odb.NotFound, opRepair, name, `no node or witness has this name; "signalbox odb group" lists them`)
	}
	id := members[i].ID
	done := placementapi.RepairedODB{Node: g.memberName(o, id)}
	done.Tables, err = g.outvotedTables(ctx, o, id, done.Node)
	if err != nil {
		return done, err
	}
	done.Saved, err = o.comparer.Repair(ctx, id)
	if err != nil {
		return done, renamed(err, id, done.Node)
	}
	v, err := g.compare(ctx, o)
	if err != nil || !slices.Contains(v.Majority, id) {
		return done, odb.Errorf(odb.Conflict, opRepair, done.Node,
			`it was replaced and its previous files are in %s, but no comparison has confirmed the new copy yet; run "signalbox odb check"`, done.Saved)
	}
	return done, nil
}

// outvotedTables compares the replicas and returns the tables in which a member differs from the majority.
// It returns a Conflict if the member needs no repair, or if no majority can supply one.
func (g *Group) outvotedTables(ctx context.Context, o *openReplica, id, name string) ([]string, error) {
	v, err := g.compare(ctx, o)
	if err != nil {
		return nil, err
	}
	d, differs := v.Difference(id)
	switch {
	case slices.Contains(v.Missing, id):
		return nil, odb.Errorf(odb.Conflict, opRepair, name, "it did not take part in the comparison; start it unless a repair of it is already running, and try again when it is in sync")
	case !differs:
		return nil, odb.Errorf(odb.Conflict, opRepair, name, "the comparison found no difference in it; nothing was changed")
	case !d.Outvoted:
		return nil, odb.Errorf(odb.Conflict, opRepair, name, "it differs from others in %s, but %s", strings.Join(d.Tables, ", "), NoMajorityAdvice)
	}
	return d.Tables, nil
}

// renamed makes an error about a member show its name instead of its ID.
func renamed(err error, id, name string) error {
	if e, ok := errors.AsType[*odb.Error](err); ok && e.Key == id {
		e.Key = name
	}
	return err
}
