package replica

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// heartbeatTracker records which members fail the leader's heartbeats.
type heartbeatTracker struct {
	mu    sync.Mutex
	since map[raft.ServerID]time.Time // the first failed heartbeat of each unreachable member
}

// observe subscribes to raft's notifications of failed heartbeats. Only a leader learns that a member
// has returned, so the records end with the leadership.
func (t *heartbeatTracker) observe(r *raft.Raft) {
	t.mu.Lock()
	t.since = map[raft.ServerID]time.Time{}
	t.mu.Unlock()
	r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		t.mu.Lock()
		defer t.mu.Unlock()
		switch x := o.Data.(type) {
		case raft.FailedHeartbeatObservation:
			if _, known := t.since[x.PeerID]; !known {
				t.since[x.PeerID] = time.Now()
			}
		case raft.LeaderObservation:
			clear(t.since)
		}
		return false
	}))
}

// responded records that a member is reachable. Raft's notification of resumed heartbeats is not enough:
// none follows a failure that a heartbeat of an earlier term reports late.
func (t *heartbeatTracker) responded(id raft.ServerID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.since, id)
}

// awaitMember blocks while this member leads in term and the member id fails its heartbeats. Failed
// replication calls it, because raft would otherwise back off for up to 10 s, and commit nothing in that
// time if the quorum needs the member as soon as it returns.
func (inst *instance) awaitMember(id raft.ServerID, term uint64) {
	r := inst.peers.raft.Load()
	for r != nil && r.State() == raft.Leader && r.CurrentTerm() == term && inst.peers.address(string(id)) != "" {
		if _, silent := inst.heartbeats.unreachable()[string(id)]; !silent {
			return
		}
		select {
		case <-inst.stopper.done:
			return
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// unreachable returns, by member ID, how long each member that fails heartbeats has been
// unreachable.
func (t *heartbeatTracker) unreachable() map[string]time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := map[string]time.Duration{}
	for id, since := range t.since {
		all[string(id)] = time.Since(since)
	}
	return all
}

// lostVoterTicks is how long a voter can be unreachable before a non-voter replaces it, in
// ticks ([Config.Pace], 1 s by default). It is long enough for a restart.
const lostVoterTicks = 600

// The ranks that decide which members become voters. A lower rank is preferred.
const (
	rankSelf     = iota // this member, which is the leader
	rankVoter           // a node that is already a voter
	rankNonVoter        // a reachable node that is not a voter
	rankWitness         // a witness, which votes only if there are too few nodes
	rankLost            // an unreachable non-voter, or a voter that has been unreachable for lostVoterTicks
)

// rank returns how suitable a member is as a voter, as one of the rank constants; lower is better.
func (t *heartbeatTracker) rank(member raft.Server, self raft.ServerID, tick time.Duration) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	since, silent := t.since[member.ID]
	switch {
	case member.ID == self:
		return rankSelf
	case silent && (member.Suffrage != raft.Voter || time.Since(since) > lostVoterTicks*tick):
		return rankLost
	case isWitness(member):
		return rankWitness
	case member.Suffrage == raft.Voter:
		return rankVoter
	}
	return rankNonVoter
}

// targetVoters returns the number of voters for a group of the given size.
func targetVoters(members int) int {
	switch {
	case members < 3:
		return 1
	case members < 5:
		return 3
	}
	return 5
}

// reconcileVoters promotes and demotes members, on the leader only. Raft changes one voter at a
// time, and a group with an even number of voters is less available than a group with one voter
// fewer. All changes needed to reach the next odd number are therefore made together, promotions
// first.
func (s *Store) reconcileVoters(ctx context.Context, inst *instance) error {
	if inst.raft.State() != raft.Leader {
		return nil
	}
	if yields, err := s.transferFromOutvoted(ctx, inst); yields {
		return err
	}
	if yields, err := s.transferFromWitness(ctx, inst); yields {
		return err
	}
	all := raftServers(inst)
	slices.SortStableFunc(all, func(a, b raft.Server) int {
		self := raft.ServerID(s.cfg.ID)
		return cmp.Or(inst.heartbeats.rank(a, self, s.cfg.Pace)-inst.heartbeats.rank(b, self, s.cfg.Pace), cmp.Compare(a.ID, b.ID))
	})
	n := min(s.achievableVoters(inst, all), len(all))
	ready, complete := s.promotableMembers(ctx, inst, all[:n])
	if voters := countServers(all, isVoter); !complete && len(ready) > 0 && (voters+len(ready))%2 == 0 {
		ready = ready[:len(ready)-1]
	}
	for _, x := range ready {
		if err := inst.wait(inst.raft.AddVoter(x.ID, x.Address, 0, s.cfg.Pace)); err != nil {
			return err
		}
	}
	for _, x := range slices.Backward(all[n:]) {
		if !complete || !isVoter(x) {
			continue
		}
		if err := inst.wait(inst.raft.DemoteVoter(x.ID, 0, s.cfg.Pace)); err != nil {
			return err
		}
	}
	return nil
}

// promotableMembers returns the non-voters among candidates that are reachable and in sync. allReady is true
// if every non-voter among candidates qualifies.
func (s *Store) promotableMembers(ctx context.Context, inst *instance, candidates []raft.Server) (ready []raft.Server, allReady bool) {
	missing := 0
	for _, x := range candidates {
		if isVoter(x) {
			continue
		}
		missing++
		if inst.heartbeats.rank(x, "", s.cfg.Pace) != rankLost && s.inSync(ctx, inst, x) {
			ready = append(ready, x)
		}
	}
	return ready, len(ready) == missing
}

func isVoter(x raft.Server) bool { return x.Suffrage == raft.Voter }

// countServers returns the number of servers for which match returns true.
func countServers(servers []raft.Server, match func(raft.Server) bool) (n int) {
	for _, x := range servers {
		if match(x) {
			n++
		}
	}
	return n
}

// achievableVoters returns how many members should be voters now. That is [targetVoters] for the whole group if
// enough members are reachable. Otherwise it is the larger of two numbers: [targetVoters] for the reachable
// members, and the current number of voters rounded down to an odd number. The result is odd because an even
// number of voters tolerates no more failures than one voter fewer.
func (s *Store) achievableVoters(inst *instance, members []raft.Server) int {
	fit := countServers(members, func(x raft.Server) bool {
		return inst.heartbeats.rank(x, raft.ServerID(s.cfg.ID), s.cfg.Pace) < rankLost
	})
	voters := countServers(members, isVoter)
	n := targetVoters(len(members))
	if fit >= n {
		return n
	}
	odd := voters - 1 + voters%2
	return max(targetVoters(fit), odd)
}

// inSync reports whether a member has applied every committed entry.
func (s *Store) inSync(ctx context.Context, inst *instance, x raft.Server) bool {
	p, err := s.leaderReadIndex(ctx, inst)
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Pace)
	defer cancel()
	return s.awaitCatchUp(ctx, s.addressOf(x), p) == nil
}
