package link

import (
	"context"
	"time"
)

// FollowClock makes the ODB follow a step of the node's clock, and returns the size of the step that it made
// or, with an error, could not make.
func (l *Link) FollowClock(ctx context.Context, reliable bool) (time.Duration, error) {
	l.mu.RLock()
	current := l.cur // not pinned, because a step can take long; a closed store returns an error
	l.mu.RUnlock()
	if current == nil {
		return 0, nil
	}
	if s, ok := current.Store.(clockFollower); ok {
		return s.FollowClock(ctx, reliable)
	}
	return 0, nil
}

type clockFollower interface {
	FollowClock(ctx context.Context, reliable bool) (time.Duration, error)
}
