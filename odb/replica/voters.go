package replica

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// voters knows which members the leader does not hear.
type voters struct {
	mu    sync.Mutex
	since map[raft.ServerID]time.Time // the last word of those who are silent
}

func (v *voters) observe(r *raft.Raft) {
	v.since = map[raft.ServerID]time.Time{}
	r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		v.mu.Lock()
		defer v.mu.Unlock()
		switch x := o.Data.(type) {
		case raft.FailedHeartbeatObservation:
			if _, known := v.since[x.PeerID]; !known {
				v.since[x.PeerID] = time.Now()
			}
		case raft.ResumedHeartbeatObservation:
			delete(v.since, x.PeerID)
		}
		return false
	}))
}

// silent returns how long each member has been silent that the leader does not hear.
func (v *voters) silent() map[string]time.Duration {
	v.mu.Lock()
	defer v.mu.Unlock()
	all := map[string]time.Duration{}
	for id, since := range v.since {
		all[string(id)] = time.Since(since)
	}
	return all
}

// lostAfter is how long a voter is silent, in paces, before another follower votes in its
// place: a restart is no reason.
const lostAfter = 600

// The ranks of members, the fittest to vote first.
const (
	rankSelf = iota
	rankVoter
	rankFollower
	rankWitness // it votes if there are too few nodes
	rankLost
)

// rank tells how fit a member is to vote.
func (v *voters) rank(x raft.Server, self raft.ServerID, pace time.Duration) int {
	v.mu.Lock()
	defer v.mu.Unlock()
	since, silent := v.since[x.ID]
	switch {
	case x.ID == self:
		return rankSelf
	case silent && (x.Suffrage != raft.Voter || time.Since(since) > lostAfter*pace):
		return rankLost
	case isWitness(x):
		return rankWitness
	case x.Suffrage == raft.Voter:
		return rankVoter
	}
	return rankFollower
}

// wanted is how many of so many members vote.
func wanted(members int) int {
	switch {
	case members < 3:
		return 1
	case members < 5:
		return 3
	}
	return 5
}

// elect brings the group closer to the right voters, if this one leads. Raft changes one vote
// at a time, and an even number of voters stands fewer losses than one less: so what leads to
// the next odd number is done together, first the new ones, then those who vote no more.
func (s *Store) elect(ctx context.Context, l *life) error {
	if l.raft.State() != raft.Leader {
		return nil
	}
	all := servers(l)
	if yields, err := s.yield(l, all); yields {
		return err
	}
	slices.SortStableFunc(all, func(a, b raft.Server) int {
		self := raft.ServerID(s.cfg.ID)
		return cmp.Or(l.voters.rank(a, self, s.cfg.Pace)-l.voters.rank(b, self, s.cfg.Pace), cmp.Compare(a.ID, b.ID))
	})
	n := min(s.electorate(l, all), len(all))
	ready, complete := s.ready(ctx, l, all[:n])
	if voters := count(all, isVoter); !complete && len(ready) > 0 && (voters+len(ready))%2 == 0 {
		ready = ready[:len(ready)-1]
	}
	for _, x := range ready {
		if err := l.raft.AddVoter(x.ID, x.Address, 0, s.cfg.Pace).Error(); err != nil {
			return err
		}
	}
	for _, x := range slices.Backward(all[n:]) {
		if !complete || !isVoter(x) {
			continue
		}
		if err := l.raft.DemoteVoter(x.ID, 0, s.cfg.Pace).Error(); err != nil {
			return err
		}
	}
	return nil
}

// ready returns those of the chosen ones that do not vote yet and can do so now; complete says
// that no other one is left.
func (s *Store) ready(ctx context.Context, l *life, chosen []raft.Server) (ready []raft.Server, complete bool) {
	missing := 0
	for _, x := range chosen {
		if isVoter(x) {
			continue
		}
		missing++
		if l.voters.rank(x, "", s.cfg.Pace) != rankLost && s.level(ctx, l, x) {
			ready = append(ready, x)
		}
	}
	return ready, len(ready) == missing
}

func isVoter(x raft.Server) bool { return x.Suffrage == raft.Voter }

func count(all []raft.Server, which func(raft.Server) bool) (n int) {
	for _, x := range all {
		if which(x) {
			n++
		}
	}
	return n
}

// electorate returns how many of the members vote: as many as are wanted if that many are
// there. Two voters would be worse than one, so none is added before a third is there, too.
func (s *Store) electorate(l *life, all []raft.Server) int {
	fit := count(all, func(x raft.Server) bool { return l.voters.rank(x, raft.ServerID(s.cfg.ID), s.cfg.Pace) < rankLost })
	voters := count(all, isVoter)
	n := wanted(len(all))
	if fit >= n {
		return n
	}
	odd := voters - 1 + voters%2
	return max(wanted(fit), odd)
}

// level reports whether a member has all that is committed now.
func (s *Store) level(ctx context.Context, l *life, x raft.Server) bool {
	p, err := s.verify(ctx, l)
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.Pace)
	defer cancel()
	return s.reaches(ctx, s.addressOf(x), p) == nil
}
