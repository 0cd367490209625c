package replica

import (
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"

	"signalbox.internal/build/testkit"
)

func (b *testNode) running(t *testing.T) *instance {
	t.Helper()
	inst, err := b.currentInstance()
	must(t, err)
	return inst
}

// appendTo sends a request from this member to another, whether or not it is the leader.
func (b *testNode) appendTo(t *testing.T, to *testNode, req raft.AppendEntriesRequest) (resp raft.AppendEntriesResponse) {
	t.Helper()
	req.RPCHeader = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(b.cfg.ID), Addr: []byte(b.address)}
	must(t, b.running(t).transport.AppendEntries(raft.ServerID(to.cfg.ID), raft.ServerAddress(to.address), &req, &resp))
	return resp
}

// Such an entry would count as equal to the new leader's entry at its position, and never be replaced.
func TestFormerLeaderAppendsNothingInTheNewTerm(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t, steady)
	i := leaderOf(t, all)
	former := all[i].running(t)
	must(t, former.raft.Barrier(0).Error())
	term, next := former.raft.CurrentTerm()+1, former.raft.LastIndex()+1

	all[(i+1)%3].appendTo(t, all[i], raft.AppendEntriesRequest{Term: term})
	_ = former.raft.Barrier(0).Error() // a command that passed the leadership check just before

	var entry raft.Log
	if err := former.logStore.GetLog(next, &entry); err == nil && entry.Term == term && entry.Type == raft.LogBarrier {
		t.Errorf("the former leader has appended entry %d in its successor's term %d", next, term)
	}
}

func TestFollowerCommitsOnlyVerifiedEntries(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := newGroup(t, steady)
	i := leaderOf(t, all)
	sender, follower := all[(i+1)%3], all[(i+2)%3]
	leader, inst := all[i].running(t), follower.running(t)
	must(t, leader.raft.Barrier(0).Error())
	term, last := leader.raft.CurrentTerm(), leader.raft.LastIndex()
	testkit.Eventually(t, "the follower to have the log", func() bool { return inst.raft.LastIndex() == last })
	must(t, all[i].Close())

	uncommitted := &raft.Log{Index: last + 1, Term: term, Type: raft.LogNoop}
	for _, req := range []raft.AppendEntriesRequest{
		{Term: term, PrevLogEntry: last, PrevLogTerm: term, Entries: []*raft.Log{uncommitted}},
		{Term: term + 1, PrevLogEntry: last, PrevLogTerm: term, LeaderCommitIndex: last + 1}, // of another entry
	} {
		if !sender.appendTo(t, follower, req).Success {
			t.Fatalf("the follower has rejected %+v", req)
		}
	}
	if got := inst.raft.CommitIndex(); got != last {
		t.Errorf("the follower has committed up to entry %d, want %d", got, last)
	}
}

func TestHeartbeatsDoNotWaitForTheDisk(t *testing.T) {
	t.Parallel()
	var stalled atomic.Value // the ID of the member whose next write waits
	writing, resume := make(chan struct{}), make(chan struct{})
	all := newGroup(t, steady, func(c *Config) {
		id := c.ID
		c.writeHook = func() error {
			if stalled.CompareAndSwap(id, "") {
				close(writing)
				<-resume
			}
			return nil
		}
	})
	defer close(resume)
	i := leaderOf(t, all)
	leader, sender, follower := all[i].running(t), all[(i+1)%3], all[(i+2)%3]
	must(t, leader.raft.Barrier(0).Error())
	testkit.Eventually(t, "the follower to have the log", func() bool { return follower.running(t).raft.LastIndex() == leader.raft.LastIndex() })
	heartbeat := raft.AppendEntriesRequest{Term: leader.raft.CurrentTerm()}
	sender.appendTo(t, follower, heartbeat) // a new connection would need the disk
	stalled.Store(follower.cfg.ID)
	must(t, leader.raft.Barrier(0).Error())
	<-writing

	for range 3 {
		if resp := sender.appendTo(t, follower, heartbeat); !resp.Success {
			t.Fatalf("the response is %+v", resp)
		}
	}
}
