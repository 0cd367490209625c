package shared

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/odb/lease"
)

// handoverTimeout is how long a primary that is stopping waits for its followers to catch
// up.
const handoverTimeout = 2 * time.Second

// serveAsSingleNode serves the data without a lease or followers until ctx ends.
func (s *Shared) serveAsSingleNode(ctx context.Context) {
	s.promote(ctx, nil, nil)
	<-ctx.Done()
	s.transitionMu.Lock()
	defer s.transitionMu.Unlock()
	s.stepDown(false, nil) //nolint:contextcheck // ctx has ended
	// No node has newer data, so the election need not wait for one that has only just joined.
	s.lastInSync.Store(time.Now().UnixNano())
}

// serveAsPrimary serves the data as the primary until ctx ends, and then hands the role over. If the lease
// is lost because the ODB is unavailable, this node remains the primary as long as all other nodes follow
// it.
func (s *Shared) serveAsPrimary(ctx context.Context, heldLease *lease.Held) {
	set, err := s.startInSyncSet(ctx, heldLease.Lease().Term)
	if err != nil {
		s.log.WarnContext(ctx, "this node releases the lease of the embedded Redis without taking over", "error", err)
		return
	}
	s.promote(ctx, heldLease, set.followers)
	set.maintain(ctx)
	lost := errors.Is(context.Cause(ctx), lease.ErrLost)
	if !lost && !set.failed {
		s.awaitSuccessor(context.WithoutCancel(ctx))
	}
	s.transitionMu.Lock()
	defer s.transitionMu.Unlock()
	if lost && s.hasFollowerPromises() {
		s.unleased = true
		s.log.WarnContext(ctx, "cannot renew embedded Redis lease; continuing as primary while all other nodes follow")
		return
	}
	s.stepDown(!lost, set) //nolint:contextcheck // the handover outlives ctx
}

// promote makes this node the primary, and requires the given followers to acknowledge its
// writes. heldLease is nil in a single-node cluster.
func (s *Shared) promote(ctx context.Context, heldLease *lease.Held, followers []string) {
	s.transitionMu.Lock()
	defer s.transitionMu.Unlock()
	for !s.unleased && !s.roleMu.TryLock() {
		s.disconnect() // repeated until the follow loop has released s.roleMu
		time.Sleep(time.Millisecond)
	}
	s.unleased = false
	var term int64
	if heldLease != nil {
		term = heldLease.Lease().Term
	}
	s.cfg.Data.BecomePrimary(term)
	s.cfg.Data.SetRequiredNodes(followers)
	s.syncedSinceStart.Store(true)
	s.vacantSince.Store(nil)
	s.log.InfoContext(ctx, "this node is now the embedded Redis primary", "term", term, "keys", s.cfg.Data.Size().Keys)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.heldLease = heldLease
	if !s.isPrimary {
		s.isPrimary, s.since = true, time.Now()
		s.primaryCtx, s.cancelPrimary = context.WithCancel(context.Background())
	}
}

// awaitSuccessor waits up to handoverTimeout for recently started nodes to replicate the data. It
// returns immediately if a follower already has a replica.
func (s *Shared) awaitSuccessor(ctx context.Context) {
	if len(s.cfg.Data.Followers(0)) > 0 {
		return
	}
	var running []string
	for _, r := range s.replicaStatuses(ctx) {
		if !r.Node.Local && r.Err == nil {
			running = append(running, r.Node.ID)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, handoverTimeout)
	defer cancel()
	s.cfg.Data.WaitForAcks(ctx, running)
}

// stepDown ends this node's role as the primary and stops accepting commands. If handOver is true, it waits for
// the followers to catch up and adds them to set, the in-sync set. set is nil if this node has no lease. The
// caller holds s.transitionMu.
func (s *Shared) stepDown(handOver bool, set *inSyncSet) {
	s.mu.Lock()
	s.isPrimary, s.since = false, time.Now()
	s.mu.Unlock()
	if handOver {
		waitCtx, cancel := context.WithTimeout(context.Background(), handoverTimeout)
		defer cancel()
		s.log.Info("handing over embedded Redis to another node", "copies", s.cfg.Data.WaitForFollowers(waitCtx))
		s.pending.Wait()
		if set != nil {
			set.addCaughtUpFollowers(waitCtx)
		}
	}
	s.cancelPrimary() // disconnects the followers, which then look for a new primary
	s.pending.Wait()
	s.roleMu.Unlock()
}
