package jobs

import (
	"context"
	"time"

	"signalbox.internal/odb/backoff"
	"signalbox.internal/scheduler"
)

const (
	decidePath = "/schedule/decide"
	repairPath = "/schedule/repair"
	// repairRetryDelay separates the attempts to reach a leader.
	repairRetryDelay = 250 * time.Millisecond
	// decideTimeout is how long the leader has to store a decision.
	decideTimeout = 10 * time.Second
)

// Decide forwards a decision to the leader; see [scheduler.Scheduler.Decide]. It reports false if there is none.
func (s *Schedule) Decide(ctx context.Context, d scheduler.Decision) (stored bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, decideTimeout)
	defer cancel()
	leader, ok := s.cfg.Peers.View(s.scheduler.Status().Leader)
	if !ok || leader.Local {
		return s.scheduler.Decide(ctx, d), nil
	}
	err = s.cfg.Peers.Ask(ctx, leader, decidePath, d, &stored)
	return stored, err
}

// Repair forwards a repair to the leader; see [scheduler.Scheduler.Repair]. It waits through a change of the leader, and
// reports whether one has stored it.
func (s *Schedule) Repair(ctx context.Context, r scheduler.Repair) (stored bool) {
	ctx, cancel := context.WithTimeout(ctx, decideTimeout)
	defer cancel()
	for {
		leader, ok := s.cfg.Peers.View(s.scheduler.Status().Leader)
		if !ok || leader.Local {
			stored = s.scheduler.Repair(ctx, r)
		} else if err := s.cfg.Peers.Ask(ctx, leader, repairPath, r, &stored); err != nil {
			s.log.DebugContext(ctx, "cannot send the repair of a run to the leader", "run", r.Run, "error", err)
		}
		if stored || !backoff.Sleep(ctx, repairRetryDelay) {
			return stored
		}
	}
}
