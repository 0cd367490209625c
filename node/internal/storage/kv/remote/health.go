package remote

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

const (
	// callTimeout limits a call whose context has no earlier deadline.
	callTimeout = 2 * time.Second
	// probeInterval is how often an unhealthy server is probed. idleProbeInterval is how often a
	// healthy but idle server is probed.
	probeInterval, idleProbeInterval = time.Second, 10 * time.Second
)

// Health is the status of a server.
type Health struct {
	Since time.Time // time of the last status change
	Err   error     // why the server is unavailable; nil if the last call succeeded
}

// degradedError is the error of a server that responds but cannot run every command.
type degradedError struct{ error }

func (e degradedError) Unwrap() error { return e.error }

// health tracks a server's status, so that calls fail immediately while it is unavailable.
type health struct {
	mu      sync.Mutex
	current Health
	checked time.Time // time of the last call or probe result
	// degraded is set while the server responds but rejects commands. It is reported but blocks no call,
	// because reads often still work. Only a probe clears it.
	degraded Health
}

func newHealth() health { return health{current: Health{Since: time.Now()}} }

// Health returns the server's current status.
func (h *health) Health() Health {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.current.Err == nil && h.degraded.Err != nil {
		return h.degraded
	}
	return h.current
}

// unavailableError returns the error for calls while the server is unavailable, and otherwise nil.
func (h *health) unavailableError() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if current := h.current; current.Err != nil {
		return fmt.Errorf("%w since %s: %w", ErrUnavailable, current.Since.UTC().Format(time.RFC3339), current.Err)
	}
	return nil
}

// observe records the result of a call. It ignores a failure if the caller's context has ended.
func (h *health) observe(ctx context.Context, err error) {
	if err != nil && ContextErr(ctx) != nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.checked = time.Now()
	if errors.As(err, new(degradedError)) {
		if h.degraded.Err == nil {
			h.degraded.Since = h.checked
		}
		h.degraded.Err, err = err, nil
	}
	if (h.current.Err == nil) != (err == nil) {
		h.current.Since = h.checked
	}
	h.current.Err = err
}

// clearDegraded clears the degraded state.
func (h *health) clearDegraded() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.degraded.Err != nil {
		h.degraded, h.current.Since = Health{}, time.Now()
	}
}

// ContextErr is like ctx.Err, but also reports a deadline that has passed before the context's
// timer has fired. A socket with the same deadline can time out before that timer.
func ContextErr(ctx context.Context) error {
	if deadline, has := ctx.Deadline(); has && ctx.Err() == nil && !time.Now().Before(deadline) {
		return context.DeadlineExceeded
	}
	return ctx.Err()
}

// watch probes the server while it is unhealthy or idle, until ctx ends.
func (h *health) watch(ctx context.Context, probe func(context.Context) error) {
	tick := time.NewTicker(probeInterval)
	defer tick.Stop()
	for {
		h.mu.Lock()
		due := h.current.Err != nil || h.degraded.Err != nil || time.Since(h.checked) >= idleProbeInterval
		h.mu.Unlock()
		if due {
			probeCtx, cancel := context.WithTimeout(ctx, callTimeout)
			err := probe(probeCtx)
			cancel()
			if err == nil {
				h.clearDegraded()
			}
			h.observe(ctx, err)
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}
