package remote

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	// patience is how long a call may take whose context has more time.
	patience = 2 * time.Second
	// askEvery is how often a server that is away is asked whether it is back, and
	// askUnused how often one that nobody uses is asked whether it is there.
	askEvery, askUnused = time.Second, 10 * time.Second
)

// Health is how a server is.
type Health struct {
	Since time.Time // when it became so
	Err   error     // why it is away; nil: it answered the last time
}

// degradedError is the error of a server that responds but cannot run every command.
type degradedError struct{ error }

func (e degradedError) Unwrap() error { return e.error }

// health knows how a server is. While it is away, calls end at once.
type health struct {
	mu    sync.Mutex
	now   Health
	asked time.Time // when it last answered, or was seen not to
	// degraded is reported but blocks no call: reads often still work. Only a probe clears it.
	degraded Health
}

func newHealth() health { return health{now: Health{Since: time.Now()}} }

// Health tells how the server is.
func (h *health) Health() Health {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.now.Err == nil && h.degraded.Err != nil {
		return h.degraded
	}
	return h.now
}

// away returns the error of calls while the server is away.
func (h *health) away() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if now := h.now; now.Err != nil {
		return fmt.Errorf("%w since %s: %w", ErrAway, now.Since.UTC().Format(time.RFC3339), now.Err)
	}
	return nil
}

// note remembers what became of a call. One whose own context ended says nothing.
func (h *health) note(ctx context.Context, err error) {
	if err != nil && Ended(ctx) != nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.asked = time.Now()
	if errors.As(err, new(degradedError)) {
		if h.degraded.Err == nil {
			h.degraded.Since = h.asked
		}
		h.degraded.Err, err = err, nil
	}
	if (h.now.Err == nil) != (err == nil) {
		h.now.Since = h.asked
	}
	h.now.Err = err
}

// recovered clears the degraded state.
func (h *health) recovered() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.degraded.Err != nil {
		h.degraded, h.now.Since = Health{}, time.Now()
	}
}

// Ended is ctx.Err, except that it also reports a passed deadline whose timer has not fired
// yet: a socket with the same deadline can time out first.
func Ended(ctx context.Context) error {
	if deadline, has := ctx.Deadline(); has && ctx.Err() == nil && !time.Now().Before(deadline) {
		return context.DeadlineExceeded
	}
	return ctx.Err()
}

// watch asks a server that is away, or that nobody uses, how it is, until ctx ends.
func (h *health) watch(ctx context.Context, ask func(context.Context) error) {
	tick := time.NewTicker(askEvery)
	defer tick.Stop()
	for {
		h.mu.Lock()
		due := h.now.Err != nil || h.degraded.Err != nil || time.Since(h.asked) >= askUnused
		h.mu.Unlock()
		if due {
			asking, cancel := context.WithTimeout(ctx, patience)
			err := ask(asking)
			cancel()
			if err == nil {
				h.recovered()
			}
			h.note(ctx, err)
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}
