package replica

import (
	"errors"

	"github.com/hashicorp/raft"
)

var (
	errRejoining   = errors.New("the replica is rejoining and cannot vote yet")
	errNotFollower = errors.New("the replica is not a follower and cannot take over")
)

// filterRPCs forwards incoming RPCs to raft, except those that raft must not act on.
func (inst *instance) filterRPCs() {
	from := inst.transport.Consumer()
	for {
		select {
		case <-inst.stopper.done:
			return
		case q := <-inst.answered:
			inst.passToRaft(q)
		case q := <-from:
			switch c := q.Command.(type) {
			case *raft.AppendEntriesRequest:
				inst.leaderContact.record(c.Term)
				// Later entries in this member's log may differ from the leader's, and raft would commit them.
				c.LeaderCommitIndex = min(c.LeaderCommitIndex, c.PrevLogEntry+uint64(len(c.Entries)))
			case *raft.RequestVoteRequest, *raft.RequestPreVoteRequest, *raft.TimeoutNowRequest:
				if err := inst.checkElectionRPC(c); err != nil {
					q.Respond(nil, err)
					continue
				}
				inst.forgetLeaderIfCandidate()
			}
			inst.passToRaft(q)
		}
	}
}

// checkElectionRPC returns why a request to vote or to start an election is rejected, or nil. Raft starts
// no election for a member that is a candidate already, and a leader would step down.
func (inst *instance) checkElectionRPC(command any) error {
	if inst.noVoteUntil.Load() != 0 {
		return errRejoining
	}
	_, isTransfer := command.(*raft.TimeoutNowRequest)
	r := inst.peers.raft.Load()
	if isTransfer && (r == nil || r.State() != raft.Follower) {
		return errNotFollower
	}
	return nil
}

// forgetLeaderIfCandidate lets a candidate vote. After a leadership transfer, raft can record a leader
// without ending the candidacy. It then never forgets that leader, and denies its vote to all others.
//
// A heartbeat without a sender clears the leader. If the role changes meanwhile, it costs at most an
// election.
func (inst *instance) forgetLeaderIfCandidate() {
	r := inst.peers.raft.Load()
	if r == nil {
		return
	}
	term := r.CurrentTerm()
	if _, leader := r.LeaderWithID(); leader == "" || r.State() != raft.Candidate {
		return
	}
	heartbeat := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: inst.config.ProtocolVersion}, Term: term}
	inst.passToRaft(raft.RPC{Command: heartbeat, RespChan: make(chan raft.RPCResponse, 1)})
}

// passToRaft waits until raft's main loop has taken an RPC, or the instance stops.
func (inst *instance) passToRaft(q raft.RPC) {
	select {
	case inst.rpcs <- q:
	case <-inst.stopper.done:
	}
}

// receiveHeartbeat replaces raft's handler, which changes the term and role while the main loop uses
// them. A follower in the heartbeat's term responds without waiting for that loop, which may be
// writing to the disk.
func (inst *instance) receiveHeartbeat(q raft.RPC) {
	c, ok := q.Command.(*raft.AppendEntriesRequest)
	if ok {
		inst.leaderContact.record(c.Term)
	}
	r := inst.peers.raft.Load()
	if !ok || r == nil || r.State() != raft.Follower || r.CurrentTerm() != c.Term {
		inst.passToRaft(q)
		return
	}
	header := raft.RPCHeader{ProtocolVersion: inst.config.ProtocolVersion, ID: []byte(inst.config.LocalID)}
	q.Respond(&raft.AppendEntriesResponse{RPCHeader: header, Term: c.Term, LastLog: r.LastIndex(), Success: true}, nil)
	select {
	case inst.answered <- raft.RPC{Command: c, RespChan: make(chan raft.RPCResponse, 1)}: // it resets the election timer
	default: // an earlier one is still waiting
	}
}
