package shared

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
)

// While the ODB is away nobody can renew the lease, and nobody take it. The node that had it
// goes on if all others have said that they follow it: they leave the lease alone for as long
// as they hear of it, and longer than it goes on without hearing of them.
const (
	// shortLease is how much of the lease is left when the others are told that they are
	// relied on. It is renewed when 3 s are left.
	shortLease = 2400 * time.Millisecond
	// stopAfter is how long the node goes on that does not hear of one that it relies on, and
	// takeAfter how long such a one leaves the lease alone that hears nothing any more.
	stopAfter, takeAfter = 3 * time.Second, 6 * time.Second
)

// leader is a node that relies on this one to follow it.
type leader struct {
	view  member.View
	heard time.Time
}

// relied reports whether another node relies on this one to leave the lease alone.
func (s *Shared) relied() bool {
	to := s.reliance.Load()
	return to != nil && time.Since(to.heard) < takeAfter
}

// backed reports whether the in-sync set, which cannot shrink without the ODB, and all other
// nodes that are not down follow this one, and know that it relies on them.
func (s *Shared) backed() bool {
	relied, required := s.cfg.Data.Relied(stopAfter), s.cfg.Data.Required()
	for _, v := range s.cfg.Nodes.Views() {
		if !v.Local && (v.State != cluster.Down || slices.Contains(required, v.ID)) && !relied[v.ID] {
			return false
		}
	}
	return true
}

// watch tells the others when they are relied on, and ends what they do not back, until ctx
// ends.
func (s *Shared) watch(ctx context.Context) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			s.endUnleased(true) //nolint:contextcheck // ctx has ended, and the data still go to another node
			return nil
		case <-tick.C:
		}
		seen := s.keeper.Seen()
		s.turn.Lock()
		unleased := s.unleased
		s.turn.Unlock()
		s.cfg.Data.Rely(unleased || seen.Mine && seen.Left < shortLease)
		if unleased && !s.backed() {
			s.endUnleased(false) //nolint:contextcheck // it takes its own time
		}
	}
}

// endUnleased ends what this node does without a lease.
func (s *Shared) endUnleased(over bool) {
	s.turn.Lock()
	defer s.turn.Unlock()
	if s.unleased {
		s.unleased = false
		s.close(over, nil)
	}
}
