package messagelog

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

const gonePath = "/messages/gone"

// enrolledByRestore is the [odb.Member.By] of a node that was restored from a backup.
const enrolledByRestore = "restore"

// AddGone adds the lost logs that could have had messages of q's node and period. It does not wait
// again for the nodes that are already missing.
func (l *Log) AddGone(ctx context.Context, q messageapi.MessageQuery, c *api.Coverage) {
	q = messageapi.MessageQuery{Node: q.Node, From: q.From, To: q.To}
	if r := l.rules.Load(); r != nil {
		q.From = instant.Latest(q.From, l.cfg.Now().Add(-r.retention.maxAge))
	}
	if l.cfg.Members != nil {
		c.Gone = logsOfFormerMembers(l.cfg.Members(), q)
	}
	ctx, cancel := context.WithTimeout(ctx, PeerTimeout)
	defer cancel()
	own := func(ctx context.Context) ([]api.GoneLog, error) { return l.localGone(ctx, q) }
	ask := func(ctx context.Context, v member.View) (gone []api.GoneLog, err error) {
		if !slices.Contains(c.Missing, v.Name) {
			err = l.cfg.Nodes.Ask(ctx, v, gonePath, q, &gone)
		}
		return gone, err
	}
	for _, r := range peer.Each(ctx, l.cfg.Nodes, own, ask) {
		c.Gone = append(c.Gone, r.Answer...)
		if r.Err != nil {
			AddMissing(c, r.Node.Name)
		}
	}
	slices.SortFunc(c.Gone, func(a, b api.GoneLog) int { return cmp.Or(cmp.Compare(a.Node, b.Node), a.Until.Compare(b.Until)) })
}

// localGone returns the period of this node's lost segments, for each reason.
func (l *Log) localGone(_ context.Context, q messageapi.MessageQuery) ([]api.GoneLog, error) {
	byReason := map[string]api.GoneLog{}
	for _, e := range l.store.goneSegments() {
		g := api.GoneLog{Node: l.cfg.Node, From: timeOfID(e.First), Until: timeOfID(e.Last), Reason: e.Gone}
		other := byReason[g.Reason]
		if affects(g, l.cfg.ID, q) {
			g.From, g.Until = instant.Earliest(g.From, other.From), instant.Latest(g.Until, other.Until)
			byReason[g.Reason] = g
		}
	}
	return slices.Collect(maps.Values(byReason)), nil
}

func affects(g api.GoneLog, nodeID string, q messageapi.MessageQuery) bool {
	return (q.Node == "" || q.Node == g.Node || q.Node == nodeID) && !g.Until.Before(q.From) && (q.To.IsZero() || g.From.Before(q.To))
}

// logsOfFormerMembers derives lost logs from the list of members, so it also covers removals by
// earlier releases.
func logsOfFormerMembers(all []odb.Member, q messageapi.MessageQuery) (gone []api.GoneLog) {
	for _, m := range all {
		g := api.GoneLog{Node: m.Name, Until: m.Joined, Reason: api.GoneRestored}
		isOlder := func(other odb.Member) bool { return other.Joined.Before(m.Joined) }
		if m.By == enrolledByRestore && !slices.ContainsFunc(all, isOlder) && affects(g, m.ID, q) {
			gone = append(gone, g) // the backup predates the first start, so it names no node
		}
		g.Until = m.Removed
		if m.Removed.IsZero() || !affects(g, m.ID, q) {
			continue
		}
		// A node reports its address when it starts, but may have done so after the backup.
		if g.Reason = whyRemoved(m, all); m.Control != "" || g.Reason == api.GoneRestored {
			gone = append(gone, g)
		}
	}
	return gone
}

// whyRemoved looks for the member that a restore or a replacement enrolled right after the removal.
func whyRemoved(m odb.Member, all []odb.Member) string {
	reason := api.GoneRemoved
	for _, next := range all {
		switch delay := next.Joined.Sub(m.Removed); {
		case next.ID == m.ID || delay < 0 || delay > time.Minute:
		case next.By == enrolledByRestore:
			return api.GoneRestored
		case next.Name == m.Name:
			reason = api.GoneReplaced
		}
	}
	return reason
}

// notFound returns the error for a message that no node returned. missing names the nodes that did not
// respond.
func (l *Log) notFound(ctx context.Context, id string, missing []string) error {
	c := api.Coverage{Missing: missing}
	l.AddGone(ctx, messageapi.MessageQuery{}, &c)
	var gaps strings.Builder
	for _, g := range c.Gone {
		gaps.WriteString("; not searched: " + g.Describe(func(t time.Time) string { return t.UTC().Format(time.RFC3339) }))
	}
	if len(missing) > 0 {
		return odb.Errorf(odb.NotFound, "find message", id, "not found on any reachable node; %s did not respond%s", missing, &gaps)
	}
	return notStored(id, gaps.String())
}

func notStored(id, gaps string) error {
	return odb.Errorf(odb.NotFound, "find message", id, "not found on any node; messages are deleted when they expire or when storage is full%s", gaps)
}
