package jobs

import (
	"context"
	"time"

	"signalbox.internal/scheduler"
)

const (
	decidePath = "/schedule/decide"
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
