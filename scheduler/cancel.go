package scheduler

import "context"

// Cancel ends a run that waits, or has its node end the call, for a person; it is not made
// again, and no job follows it. It reports false when this node does not lead, or does not
// know the run: it is over, or was asked for a moment ago.
func (s *Scheduler) Cancel(ctx context.Context, id, by string) bool {
	s.mu.Lock()
	l := s.now
	s.mu.Unlock()
	if l == nil {
		return false
	}
	done := make(chan bool, 1)
	l.post(func() {
		r := l.runs[id]
		known := r != nil && r.job.own == nil
		if known {
			l.evict(r, by+" canceled it")
		}
		done <- known
	})
	select {
	case known := <-done:
		return known
	case <-l.ctx.Done():
	case <-ctx.Done():
	}
	return false
}
