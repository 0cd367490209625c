package raftgroup

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb/replica"
)

// viewFor is how long an answer about the group counts: pages ask often, and links may be thin.
const viewFor = 2 * time.Second

// seen is the group as it was last looked at.
type seen struct {
	mu    sync.Mutex // held while the others are asked
	at    time.Time
	of    *opened
	group api.ODBGroup
}

// View tells how the nodes are that keep the ODB; nil while the ODB is
// another one. It answers within a few seconds, also without a majority, and may be as old as
// that.
func (g *Group) View(ctx context.Context) *api.ODBGroup {
	o := g.open()
	if o == nil {
		return g.unopened()
	}
	g.seen.mu.Lock()
	defer g.seen.mu.Unlock()
	if g.seen.of != o || time.Since(g.seen.at) > viewFor {
		group := g.show(o.Standing(ctx))
		if ctx.Err() != nil { // it was cut short
			return &group
		}
		g.seen.of, g.seen.at, g.seen.group = o, time.Now(), group
	}
	group := g.seen.group
	return &group
}

// unopened shows why this node cannot open its replica; nil if the ODB is of another kind.
func (g *Group) unopened() *api.ODBGroup {
	g.mu.RLock()
	why := g.failed
	g.mu.RUnlock()
	if why == nil || g.cfg.InUse != nil && !g.cfg.InUse() {
		return nil
	}
	self := replica.Condition{Member: replica.Member{ID: g.cfg.ID}, Answers: true, Stopped: replica.StopFault, Error: why.Error()}
	group := g.show(replica.Standing{Members: []replica.Condition{self}})
	return &group
}

// show says what a replica knows in the words of the API.
func (g *Group) show(s replica.Standing) api.ODBGroup {
	v := api.ODBGroup{Majority: s.Majority, Spare: s.Spare, Needed: []string{}, Since: s.Since, Term: int64(s.Term), Members: []api.ODBMember{}} //nolint:gosec // there are not so many elections
	if s.Leader != "" {
		v.Leader = g.nameOf(s.Leader)
	}
	for _, m := range s.Members {
		shown := api.ODBMember{
			Name: g.nameOf(m.ID), ID: m.ID, Votes: m.Voter, Leader: m.Leader, Answers: m.Answers, Heard: m.Heard, Behind: int64(m.Behind), //nolint:gosec // nor entries
			Stopped: string(m.Stopped), Error: m.Error, Local: m.ID == g.cfg.ID,
		}
		if w, is := replica.WitnessAt(m.Address); is {
			shown.Witness, shown.Name = true, w.Name
		}
		if shown.Leader {
			v.Leader = shown.Name
		}
		v.Members = append(v.Members, shown)
		counts := m.Voter && m.Answers && m.Stopped == replica.StopNone
		if counts && s.Majority && s.Spare == 0 {
			v.Needed = append(v.Needed, shown.Name)
		}
	}
	slices.Sort(v.Needed)
	slices.SortFunc(v.Members, func(a, b api.ODBMember) int { return cmp.Compare(a.Name, b.Name) })
	return v
}

// nameOf returns the name of a node, or its id when that is all that is known.
func (g *Group) nameOf(id string) string {
	if v, known := member.Find(g.cfg.Nodes.Views(), id); known {
		return v.Name
	}
	return id
}
