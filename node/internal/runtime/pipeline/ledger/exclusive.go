package ledger

import (
	"context"

	"signalbox.internal/node/service"
)

// awaitEarlierCall blocks while another call on this node processes the same message, as when a sender repeats one whose
// acknowledgement is late. The later call then finds the marks of the earlier one.
func (l *Ledger) awaitEarlierCall(ctx context.Context, c *service.Call, key string) error {
	for {
		l.mu.Lock()
		ended, busy := l.calls[key]
		if !busy {
			ended = make(chan struct{})
			l.calls[key] = ended
		}
		l.mu.Unlock()
		if !busy {
			c.AtEnd(func() {
				l.mu.Lock()
				defer l.mu.Unlock()
				delete(l.calls, key)
				close(ended)
			})
			return nil
		}
		select {
		case <-ended:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
