package shared

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/odb/lease"
)

// handOver is how long a node that stops waits for the others to have all.
const handOver = 2 * time.Second

// holdAlone has the data until ctx ends, without a lease or followers.
func (s *Shared) holdAlone(ctx context.Context) {
	s.open(ctx, nil, nil)
	<-ctx.Done()
	s.turn.Lock()
	defer s.turn.Unlock()
	s.close(false, nil) //nolint:contextcheck // ctx has ended
}

// hold has the data until ctx ends, and then hands them over. When the lease is lost because
// the ODB is away, the node goes on as long as all others follow it.
func (s *Shared) hold(ctx context.Context, held *lease.Held) {
	set, err := s.claim(ctx, held.Lease().Term)
	if err != nil {
		s.log.WarnContext(ctx, "this node releases the lease of the embedded Redis without taking over", "error", err)
		return
	}
	s.open(ctx, held, set.followers)
	set.maintain(ctx)
	lost := errors.Is(context.Cause(ctx), lease.ErrLost)
	if !lost && !set.failed {
		s.awaitSuccessor(context.WithoutCancel(ctx))
	}
	s.turn.Lock()
	defer s.turn.Unlock()
	if lost && s.backed() {
		s.unleased = true
		s.log.WarnContext(ctx, "cannot renew embedded Redis lease; continuing as primary while all other nodes follow")
		return
	}
	s.close(!lost, set) //nolint:contextcheck // ctx has ended, and the data still go to another node
}

// open has this node do commands on the data, which the followers must acknowledge. held is nil
// for a node that is alone.
func (s *Shared) open(ctx context.Context, held *lease.Held, followers []string) {
	s.turn.Lock()
	defer s.turn.Unlock()
	for !s.unleased && !s.busy.TryLock() {
		s.cut() // until it does not follow any more
		time.Sleep(time.Millisecond)
	}
	s.unleased = false
	var term int64
	if held != nil {
		term = held.Lease().Term
	}
	s.cfg.Data.Lead(term)
	s.cfg.Data.Require(followers)
	s.live.Store(true)
	s.log.InfoContext(ctx, "this node is now the embedded Redis primary", "term", term, "keys", s.cfg.Data.Size().Keys)
	s.gate.Lock()
	defer s.gate.Unlock()
	s.held = held
	if !s.holds {
		s.honours.Clear()
		s.holds, s.since = true, time.Now()
		s.reign, s.endReign = context.WithCancel(context.Background())
	}
}

// awaitSuccessor gives nodes that have just started time to copy the data, if no node has a copy.
func (s *Shared) awaitSuccessor(ctx context.Context) {
	if len(s.cfg.Data.Followers(0)) > 0 {
		return
	}
	var running []string
	for _, r := range s.sights(ctx) {
		if !r.Node.Local && r.Err == nil {
			running = append(running, r.Node.ID)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, handOver)
	defer cancel()
	s.cfg.Data.Await(ctx, running)
}

// close stops accepting commands. If it hands over, it waits for the followers to have everything
// and adds them to set, which is nil without a lease. The caller holds turn.
func (s *Shared) close(over bool, set *inSync) {
	s.gate.Lock()
	s.holds, s.since = false, time.Now()
	s.gate.Unlock()
	if over {
		waiting, cancel := context.WithTimeout(context.Background(), handOver)
		defer cancel()
		s.log.Info("handing over embedded Redis to another node", "copies", s.cfg.Data.HandOver(waiting))
		s.pending.Wait()
		if set != nil {
			set.finish(waiting)
		}
	}
	s.endReign() // whoever follows this node has to look for another one
	s.pending.Wait()
	s.busy.Unlock()
}
