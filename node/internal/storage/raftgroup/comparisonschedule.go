package raftgroup

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/replica/comparison"
)

const (
	// compareEvery is the longest time between two comparisons of the replicas.
	compareEvery = 24 * time.Hour
	// settleTime is how long the members and their releases must stay the same before they are compared.
	settleTime = 10 * time.Second
	// A comparison that left a difference or lacked a member is repeated after firstRepeat. The delay doubles
	// each time, up to lastRepeat.
	firstRepeat = time.Minute
	lastRepeat  = 6 * time.Hour
)

// compareWhenDue compares the replicas while this node is the leader, until ctx is done.
func (g *Group) compareWhenDue(ctx context.Context) {
	var seen string // the label at the previous look
	for backoff.Sleep(ctx, settleTime) {
		o := g.currentReplica()
		if o == nil || !g.leadsOthers(o) {
			continue
		}
		label, uniform, err := o.releases(ctx)
		if err != nil {
			continue // the health model reports an unavailable ODB
		}
		v := o.comparer.Verdict()
		changed := label != v.Label && uniform
		settled := label == seen
		seen = label
		if !settled || !isDue(v, changed, g.anyResponds(ctx, v.Missing), g.now()) {
			continue
		}
		if _, err := g.compare(ctx, o); err != nil {
			g.log.DebugContext(ctx, "cannot compare the replicas of the ODB; retrying", "error", err)
		}
	}
}

// isDue reports whether the replicas need another comparison. changed means that an upgrade has finished or the
// members have changed since the last one, and returned that a member which missed it responds now.
func isDue(v comparison.Verdict, changed, returned bool, now time.Time) bool {
	age := now.Sub(v.At).Abs() // the clock may have been set back
	if v.At.IsZero() || changed || age >= compareEvery {
		return true
	}
	delay := firstRepeat
	for i := 1; i < v.Unsettled && delay < lastRepeat; i++ {
		delay = min(2*delay, lastRepeat)
	}
	return (returned || len(v.Differences) > 0) && age >= delay
}

// leadsOthers reports whether this node is the leader of a group with more than one member.
func (g *Group) leadsOthers(o *openReplica) bool {
	members, err := o.Members()
	return err == nil && len(members) > 1 && slices.ContainsFunc(members, func(m replica.Member) bool { return m.Leader && m.ID == g.cfg.ID })
}

// anyResponds reports whether one of these members has a running replica.
func (g *Group) anyResponds(ctx context.Context, ids []string) bool {
	o := g.currentReplica()
	if o == nil || len(ids) == 0 {
		return false
	}
	return slices.ContainsFunc(o.Standing(ctx).Members, func(m replica.Condition) bool {
		return slices.Contains(ids, m.ID) && m.Answers && m.Stopped == replica.StopNone
	})
}

// watchOutvoted calls [Config.OnOutvoted] whenever this node's replica becomes outvoted, until ctx is done.
func (g *Group) watchOutvoted(ctx context.Context) {
	for was := false; backoff.Sleep(ctx, syncInterval); {
		is := g.CheckNotOutvoted() != nil
		if is && !was {
			g.cfg.OnOutvoted(ctx)
		}
		was = is
	}
}
