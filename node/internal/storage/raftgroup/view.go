package raftgroup

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb/replica"
)

// viewTTL is how long the group's status from [Group.View] is cached: the console polls often, and
// links may be slow.
const viewTTL = 2 * time.Second

// viewCache holds the last result of [Group.View].
type viewCache struct {
	mu        sync.Mutex // held while the other members are queried
	startedAt time.Time
	fetchedAt time.Time
	replica   *openReplica
	group     placementapi.ODBGroup
}

// View returns the status of the group's members, or nil if the ODB is not replicated. It returns
// within a few seconds, even without a quorum, and the result may be a few seconds old.
func (g *Group) View(ctx context.Context) *placementapi.ODBGroup {
	return g.viewSince(ctx, time.Time{})
}

// ConfirmedView is like [Group.View], but queries the members again before it reports that a majority
// does not respond, because operators are then advised to force a recovery.
func (g *Group) ConfirmedView(ctx context.Context) *placementapi.ODBGroup {
	group := g.View(ctx)
	if group == nil || group.Majority || group.AwaitingLeader {
		return group
	}
	return g.viewSince(ctx, time.Now())
}

// viewSince is View with a query that has not started before since.
func (g *Group) viewSince(ctx context.Context, since time.Time) *placementapi.ODBGroup {
	o := g.currentReplica()
	if o == nil {
		return g.openFailureView()
	}
	g.view.mu.Lock()
	defer g.view.mu.Unlock()
	if g.view.replica != o || time.Since(g.view.fetchedAt) > viewTTL || !g.view.startedAt.After(since) {
		startedAt := time.Now()
		group := g.toAPI(o.Standing(ctx))
		if ctx.Err() != nil { // an incomplete view is not cached
			return &group
		}
		g.view.replica, g.view.group = o, group
		g.view.startedAt, g.view.fetchedAt = startedAt, time.Now()
	}
	group := g.view.group
	group.Comparison = g.Comparison()
	return &group
}

// openFailureView returns a group status that shows why this node cannot open its replica. It
// returns nil if opening has not failed or the ODB is not replicated.
func (g *Group) openFailureView() *placementapi.ODBGroup {
	g.mu.RLock()
	err := g.openErr
	g.mu.RUnlock()
	if err == nil || g.cfg.InUse != nil && !g.cfg.InUse() {
		return nil
	}
	self := replica.Condition{Member: replica.Member{ID: g.cfg.ID}, Answers: true, Stopped: replica.StopFault, Error: err.Error()}
	group := g.toAPI(replica.Standing{Members: []replica.Condition{self}})
	return &group
}

// toAPI converts the status of the Raft group and its members to the API type.
func (g *Group) toAPI(s replica.Standing) placementapi.ODBGroup {
	v := placementapi.ODBGroup{Majority: s.Majority, Spare: s.Spare, Needed: []string{}, Since: s.Since, Term: int64(s.Term), Members: []placementapi.ODBMember{}}
	v.AwaitingLeader = !s.Majority && majorityResponds(s.Members)
	if s.Leader != "" {
		v.Leader = g.nodeName(s.Leader)
	}
	for _, m := range s.Members {
		shown := placementapi.ODBMember{
			Name: g.nodeName(m.ID), ID: m.ID, Votes: m.Voter, Leader: m.Leader, Answers: m.Answers, Heard: m.Heard, Behind: int64(m.Behind),
			Stopped: string(m.Stopped), Error: m.Error, Local: m.ID == g.cfg.ID,
		}
		if w, ok := replica.WitnessAt(m.Address); ok {
			shown.Witness, shown.Name = true, w.Name
		}
		if node, ok := member.Find(g.cfg.Nodes.Views(), m.ID); ok && !m.Answers {
			shown.Heard = g.lastSeen(m.Heard, node)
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
	slices.SortFunc(v.Members, func(a, b placementapi.ODBMember) int { return cmp.Compare(a.Name, b.Name) })
	return v
}

// majorityResponds reports whether the voters that respond can form a quorum without a rescue. One with a
// full disk or an outdated binary counts, because that can be corrected on its host. One with another fault,
// such as damaged files, does not: it may need a quorum to recover.
func majorityResponds(members []replica.Condition) bool {
	voters, responding := 0, 0
	for _, m := range members {
		if !m.Voter {
			continue
		}
		voters++
		if m.Answers && m.Stopped != replica.StopFault {
			responding++
		}
	}
	return responding > voters/2
}

// lastSeen corrects the replica's last contact with an unreachable node by what gossip saw. A new
// leader knows only when its own heartbeats started to fail.
func (g *Group) lastSeen(contact time.Time, node member.View) time.Time {
	if node.Heard.IsZero() {
		return time.Time{}
	}
	if heard := g.now().Add(-time.Since(node.Heard)); heard.Before(contact) {
		return heard
	}
	return contact
}

// nodeName returns the name of a node, or its ID if the name is unknown.
func (g *Group) nodeName(id string) string {
	if v, known := member.Find(g.cfg.Nodes.Views(), id); known {
		return v.Name
	}
	return id
}
