package replica

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/build/testkit"
)

// lostLeader is a group whose leader has exited, and whose successor lacks the last entry. Only the third
// member can win an election, and it needs the successor's vote. No member's timeout expires unless it is
// restarted by [testNode.restartWithElections].
type lostLeader struct{ leader, successor, third *testNode }

func newLostLeader(t *testing.T) lostLeader {
	t.Helper()
	all := newGroup(t, func(c *Config) { c.ElectionTimeout = time.Hour })
	g := lostLeader{leader: all[0], successor: all[1], third: all[2]}
	requireSameRows(t, all)
	must(t, g.successor.Close())
	must(t, g.leader.SetMark(t.Context(), "m", "before"))
	must(t, g.leader.Close())
	g.successor.open(t)
	return g
}

// restartWithElections restarts a replica with a short election timeout.
func (b *testNode) restartWithElections(t *testing.T) {
	t.Helper()
	must(t, b.Close())
	b.cfg.ElectionTimeout = testPace
	b.open(t)
}

// delayedHeartbeat gives the successor a heartbeat of the lost leader, in the successor's current term. It
// reports whether the successor is then a candidate with a leader.
func (g lostLeader) delayedHeartbeat(t *testing.T) bool {
	t.Helper()
	inst := g.successor.running(t)
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(g.leader.cfg.ID), Addr: []byte(g.leader.address)}
	handled := make(chan raft.RPCResponse, 1)
	inst.receiveHeartbeat(raft.RPC{Command: &raft.AppendEntriesRequest{RPCHeader: header, Term: inst.raft.CurrentTerm()}, RespChan: handled})
	must(t, (<-handled).Error)
	_, leader := inst.raft.LeaderWithID()
	return leader != "" && inst.raft.State() == raft.Candidate
}

// askToTakeOver sends the successor the request that ends a leadership transfer.
func (g lostLeader) askToTakeOver(t *testing.T) error {
	t.Helper()
	sender := g.third.running(t)
	id, address := raft.ServerID(g.successor.cfg.ID), raft.ServerAddress(g.successor.address)
	return sender.transport.TimeoutNow(id, address, sender.electionRequest(), new(raft.TimeoutNowResponse))
}

func (g lostLeader) requireElection(t *testing.T) {
	t.Helper()
	g.third.restartWithElections(t)
	leaderOf(t, []*testNode{g.third})
	must(t, g.third.SetMark(t.Context(), "m", "after"))
}

func TestStalledSuccessorDoesNotBlockElection(t *testing.T) {
	t.Parallel()
	g := newLostLeader(t)
	g.successor.restartWithElections(t)
	inst := g.successor.running(t)
	isCandidate := func() bool { return inst.raft.State() == raft.Candidate }
	testkit.Eventually(t, "the successor to time out", isCandidate)
	if g.askToTakeOver(t) == nil {
		t.Error("a candidate has accepted a leadership transfer")
	}

	// The request passes that check if the successor times out just after it.
	testkit.Eventually(t, "a candidate with a leader", func() bool {
		if !isCandidate() {
			return false
		}
		must(t, inst.campaign())
		return g.delayedHeartbeat(t)
	})
	g.requireElection(t)
}

func TestDefeatedSuccessorDoesNotBlockElection(t *testing.T) {
	t.Parallel()
	g := newLostLeader(t)
	third := g.third.running(t).raft
	term := third.CurrentTerm()
	must(t, g.askToTakeOver(t))
	testkit.Eventually(t, "the successor to request votes", func() bool { return third.CurrentTerm() > term })
	if !g.delayedHeartbeat(t) { // as if the lost leader had won that election
		t.Fatal("the successor is not a candidate with a leader; check whether raft still needs the workaround")
	}
	g.requireElection(t)
}
