package raftgroup

import (
	"strconv"
	"testing"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb/replica"
)

func TestNoRescueWhileMajorityResponds(t *testing.T) {
	t.Parallel()
	voter := replica.Member{Voter: true}
	running, lost := replica.Condition{Member: voter, Answers: true}, replica.Condition{Member: voter}
	nonVoter := replica.Condition{Answers: true}
	stopped := func(why replica.Stop) replica.Condition {
		return replica.Condition{Member: voter, Answers: true, Stopped: why}
	}
	g := New(Config{ID: "0", Nodes: peer.NewNodes(nil, func() []member.View { return nil })})
	for name, c := range map[string]struct {
		members     []replica.Condition
		needsRescue bool
	}{
		"two of three":         {[]replica.Condition{running, running, lost}, false},
		"three of five":        {[]replica.Condition{running, running, running, lost, lost}, false},
		"a full disk":          {[]replica.Condition{running, stopped(replica.StopDisk), lost}, false},
		"an outdated binary":   {[]replica.Condition{running, stopped(replica.StopNewer), lost}, false},
		"one of three":         {[]replica.Condition{running, lost, lost}, true},
		"one of two":           {[]replica.Condition{running, lost}, true},
		"only non-voters":      {[]replica.Condition{running, lost, lost, nonVoter, nonVoter}, true},
		"two damaged replicas": {[]replica.Condition{running, stopped(replica.StopFault), stopped(replica.StopFault)}, true},
	} {
		for i := range c.members {
			c.members[i].ID = strconv.Itoa(i)
		}
		status := replica.Standing{Members: c.members}
		if err := checkQuorumLost(status, "0"); (err == nil) != c.needsRescue {
			t.Errorf("%s: the check before a rescue returned %v", name, err)
		}
		if got := g.toAPI(status).AwaitingLeader; got == c.needsRescue {
			t.Errorf("%s: AwaitingLeader is %v", name, got)
		}
	}
	if g.toAPI(replica.Standing{Majority: true, Members: []replica.Condition{running}}).AwaitingLeader {
		t.Error("a group with a leader awaits one")
	}
}
