package replica

import (
	"sync"
	"time"
)

// clock is this replica's estimate of the leader's wall clock, which the whole group uses. It can
// jump.
type clock struct {
	wall func() time.Time

	mu     sync.Mutex
	offset time.Duration // added to wall
}

// now returns the estimated time on the leader.
func (c *clock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.wall().Add(c.offset)
}

// monotonic returns a time for measuring durations, unaffected by clock changes.
func (*clock) monotonic() time.Time { return time.Now() }

// syncTo sets the clock to the leader's time or, on a leading witness, to a node's.
func (c *clock) syncTo(leaderTime time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.offset = leaderTime.Sub(c.wall())
}

// useLocal resets the offset to zero. A leading node calls it, because its own clock is the group's clock.
func (c *clock) useLocal() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.offset = 0
}
