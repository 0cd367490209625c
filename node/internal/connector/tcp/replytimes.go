package tcp

import (
	"fmt"
	"sync"
	"time"
)

// replyTimes estimates how long the server takes to reply. A message whose call times out before
// the reply is usually sent again, so it is better not sent at all.
type replyTimes struct {
	mu      sync.Mutex
	slowest time.Duration // decays with each faster reply
	last    time.Time
}

func (r *replyTimes) record(sent, now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.slowest, r.last = max(now.Sub(sent), r.slowest/4*3), now
}

// admit rejects a call that has spent too much of its limit waiting behind other calls.
func (r *replyTimes) admit(start, now time.Time, limit time.Duration) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	waited := now.Sub(start)
	if r.last.Before(start) || waited < limit/20 || limit-waited >= max(r.slowest/2*3, limit/10) {
		return nil
	}
	return fmt.Errorf("the message was not sent: all connections were busy for %s, which leaves too little time for a reply; "+
		"raise tcp.max_open or the timeouts, or lower the channel's max_in_flight", waited.Round(time.Millisecond))
}
