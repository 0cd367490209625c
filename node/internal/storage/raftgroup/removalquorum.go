package raftgroup

import (
	"context"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/replica"
)

// PrepareRemoval returns nil once the group retains its quorum without a node, which exits as soon as it is
// removed. It waits for earlier removals, and returns a Conflict if unreachable voters would be needed.
func (g *Group) PrepareRemoval(ctx context.Context, id string) error {
	const op = "remove node"
	o := g.currentReplica()
	if o == nil {
		return nil
	}
	for deadline := time.Now().Add(removalGrace + 5*syncInterval); ; {
		members, err := o.ListMembers(ctx)
		if err != nil {
			return err
		}
		needed, leaving, down := g.votesWithout(id, o.Standing(ctx).Members, members)
		switch {
		case !needed:
			return nil
		case len(leaving) > 0:
			g.dropExited(ctx, o, leaving)
		case len(down) > 0:
			return odb.Errorf(odb.Conflict, op, g.nodeName(id), "the ODB would lose its quorum; first start or remove the unavailable members: %s", strings.Join(down, ", "))
		default:
			return o.demote(ctx, id)
		}
		if time.Now().After(deadline) || !backoff.Sleep(ctx, syncInterval/4) {
			return odb.Errorf(odb.Conflict, op, g.nodeName(id), "the ODB would lose its quorum, because a removed node has not left the Raft group yet; retry in a minute")
		}
	}
}

// votesWithout reports whether the quorum needs the vote of id. It also returns the replicas of removed
// nodes, and the names of the other voters that are unavailable.
func (g *Group) votesWithout(id string, replicas []replica.Condition, members []odb.Member) (needed bool, leaving []replica.Condition, down []string) {
	voters, remaining := 0, 0
	for _, r := range replicas {
		if r.Voter {
			voters++
		}
		switch {
		case r.ID == id:
			needed = r.Voter && r.Answers
		case slices.ContainsFunc(members, func(m odb.Member) bool { return m.ID == r.ID && !m.Removed.IsZero() }):
			leaving = append(leaving, r)
		case !r.Voter:
		case r.Answers && r.Stopped == replica.StopNone:
			remaining++
		default:
			name := g.nodeName(r.ID)
			if w, ok := replica.WitnessAt(r.Address); ok {
				name = "witness " + w.Name
			}
			down = append(down, name)
		}
	}
	return needed && remaining <= voters/2, leaving, down
}

// dropExited ends the [removalGrace] of the removed nodes that no longer respond.
func (g *Group) dropExited(ctx context.Context, o *openReplica, leaving []replica.Condition) {
	for _, r := range leaving {
		if r.Answers {
			continue
		}
		if err := o.Remove(ctx, r.ID); err != nil {
			g.log.DebugContext(ctx, "cannot remove node from the ODB Raft group; retrying", "id", r.ID, "error", err)
		}
	}
}

// demote transfers a node's vote and leadership. It remains a non-voter, so that it can read its removal.
func (o *openReplica) demote(ctx context.Context, id string) error {
	if err := o.Remove(ctx, id); err != nil && odb.KindOf(err) != odb.NotFound {
		return err
	}
	return o.Add(ctx, id, id)
}
