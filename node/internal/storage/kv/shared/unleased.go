package shared

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
)

// During an ODB outage no node can renew or acquire the lease. The primary continues to serve if all
// other nodes promise not to acquire the lease while they receive its heartbeats. A follower honors
// its promise for longer than the primary relies on it.
const (
	// promiseRequestThreshold is the remaining lease time at which the primary asks its followers
	// to promise not to take over. The lease is normally renewed when 3 s remain.
	promiseRequestThreshold = 2400 * time.Millisecond
	// promiseTrustedFor is how long the primary serves after a follower last confirmed its promise.
	// promiseHonoredFor is how long that follower waits after the primary's last heartbeat before it
	// may acquire the lease.
	promiseTrustedFor, promiseHonoredFor = 3 * time.Second, 6 * time.Second
)

// promise records that this node has agreed not to take over from a primary, and when that
// primary last asked it to.
type promise struct {
	primary member.View
	renewed time.Time
}

// hasActivePromise reports whether this node is still bound by its promise to the primary
// not to acquire the lease.
func (s *Shared) hasActivePromise() bool {
	p := s.promise.Load()
	return p != nil && time.Since(p.renewed) < promiseHonoredFor
}

// hasFollowerPromises reports whether this node may serve without a lease, because the other nodes
// have recently promised not to take over. A promise is required from every node that is not down,
// and from every member of the in-sync set, because the set cannot shrink without the ODB.
func (s *Shared) hasFollowerPromises() bool {
	supporters, required := s.cfg.Data.PromisingFollowers(promiseTrustedFor), s.cfg.Data.RequiredNodes()
	for _, v := range s.cfg.Nodes.Views() {
		if !v.Local && (v.State != cluster.Down || slices.Contains(required, v.ID)) && !supporters[v.ID] {
			return false
		}
	}
	return true
}

// watchLease asks the followers to promise not to take over when the lease is about to expire, and
// steps down if this node has neither the lease nor their promises. It runs until ctx ends.
func (s *Shared) watchLease(ctx context.Context) error {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			s.stepDownIfUnleased(true) //nolint:contextcheck // the handover outlives ctx
			return nil
		case <-tick.C:
		}
		seen := s.elector.Seen()
		s.transitionMu.Lock()
		unleased := s.unleased
		s.transitionMu.Unlock()
		s.cfg.Data.RequestPromises(unleased || seen.Mine && seen.Left < promiseRequestThreshold)
		if unleased && !s.hasFollowerPromises() {
			s.stepDownIfUnleased(false) //nolint:contextcheck // stepping down is not cancelable
		}
	}
}

// stepDownIfUnleased steps down if this node is serving without a lease. If handOver is true, it first
// waits for the followers to catch up.
func (s *Shared) stepDownIfUnleased(handOver bool) {
	s.transitionMu.Lock()
	defer s.transitionMu.Unlock()
	if s.unleased {
		s.unleased = false
		s.stepDown(handOver, nil)
	}
}
