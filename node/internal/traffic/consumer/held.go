package consumer

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// heldMessage is a delivery that has not been settled.
type heldMessage struct {
	*connector.Delivery
	fetchedAt time.Time // by the host's clock, to measure durations
	arrivedAt time.Time // by the cluster's clock

	seq      uint64 // its place in the order of arrival
	readySeq uint64 // its place among the ready messages
	size     int
	next     *heldMessage // its successor with the same key

	processor *processor                 // nil before the first attempt
	retry     atomic.Pointer[retryState] // set while its current call has failed and will be retried

	unconfirmed atomic.Pointer[service.Error] // the first failure after an unconfirmed device write

	claimExpired chan struct{} // closed when Extend has failed; nil without Extend
	renewal      *renewal

	task service.Task // listed while a worker processes or settles it
}

// renewal is the timer that periodically calls a delivery's Extend to keep the claim on the message. No
// goroutine runs between the calls.
type renewal struct {
	mu         sync.Mutex
	timer      *time.Timer
	stopped    bool
	extendDone chan struct{} // closed when the last Extend has returned; nil before the first
	cancel     context.CancelFunc
}

// revoked reports whether this node may no longer start an attempt, because the source revoked the message or
// the claim on it was lost.
func (h *heldMessage) revoked() bool {
	return closed(h.Revoked) || closed(h.Lost) || closed(h.claimExpired)
}

// withClaim derives a context that is canceled when this node loses its claim on the message. From then on,
// the source may deliver the message to another node.
func (h *heldMessage) withClaim(ctx context.Context) (context.Context, context.CancelFunc) {
	if h.Lost == nil && h.claimExpired == nil {
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		select {
		case <-h.Lost:
		case <-h.claimExpired:
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// startRenewal periodically extends the claim on a message at its source, until stopRenewal is called.
func (s *session) startRenewal(h *heldMessage) {
	if h.Extend == nil || h.ExtendEvery <= 0 {
		return
	}
	r := &renewal{}
	h.claimExpired, h.renewal = make(chan struct{}), r
	r.mu.Lock()
	defer r.mu.Unlock()
	r.timer = time.AfterFunc(h.ExtendEvery, func() { s.extend(h) })
}

// extend extends the claim on a message once and schedules the next extension. After a failure, it marks the
// claim as expired.
func (s *session) extend(h *heldMessage) {
	r, done := h.renewal, make(chan struct{})
	defer close(done)
	ctx, cancel := context.WithCancel(context.WithoutCancel(s.ctx))
	defer cancel()
	r.mu.Lock()
	stopped := r.stopped
	r.extendDone, r.cancel = done, cancel
	r.mu.Unlock()
	if stopped {
		return
	}
	err := runWithTimeout(ctx, s.log, max(h.ExtendEvery, cancelGrace), h.Extend)
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.stopped:
	case err == nil:
		r.timer.Reset(h.ExtendEvery)
	default:
		if h.Key != "" { // the source may have successors that it has not delivered yet
			s.end(fmt.Errorf("extend the claim on message %s: %w", h.ID, err))
		} else {
			s.log.Warn("cannot extend the claim on a message; it may be delivered again", "message", h.ID, "error", err)
		}
		close(h.claimExpired)
	}
}

// stopRenewal stops extending the claim on the message. It waits for a running Extend, which could otherwise
// undo the settlement.
func (h *heldMessage) stopRenewal() {
	r := h.renewal
	if r == nil {
		return
	}
	r.mu.Lock()
	r.stopped = true
	r.timer.Stop()
	running, cancel := r.extendDone, r.cancel
	r.mu.Unlock()
	if running != nil {
		cancel()
		<-running
	}
}
