package lb

import (
	"context"
	"net"
	"net/http"
	"time"

	"signalbox.internal/lb/upstream"
	"signalbox.internal/odb/backoff"
)

const (
	// firstHold and maxHold bound how long [Balancer.Quiesce] holds new requests while it waits for the
	// running ones to finish. The time doubles with each attempt.
	firstHold, maxHold = 500 * time.Millisecond, 4 * time.Second
	// transferHold is compared with the duration of each attempt of [Balancer.Quiesce]. Once an attempt lasts
	// this long, Quiesce gives up if the running requests are only uploading or downloading data.
	transferHold = 2 * time.Second
	// successorWait is how long requests wait for the successor, the process that takes over this node. It
	// bounds the delay that a successor causes if it hangs.
	successorWait = 10 * time.Second
	// successorRetry is the pause before resending a request that the node's new process did not accept.
	successorRetry = 50 * time.Millisecond
	// maxSuccessorFailures is the number of failed connection attempts after which the node's new process is
	// assumed to have exited.
	maxSuccessorFailures = 3
)

// handover is the current stage of transferring this node's traffic to a new process, the successor. In every
// stage, new requests go to other nodes if possible. The stage determines what happens to the rest: they wait
// if holds is true, go to the successor if one is set, and are otherwise served locally.
type handover struct {
	holds     bool
	successor *Backend
	ended     chan struct{} // closed when the next stage starts
}

// enterStage makes next the current handover stage, and wakes the requests that waited in the previous stage.
func (b *Balancer) enterStage(next *handover) *handover {
	next.ended = make(chan struct{})
	if last := b.handover.Swap(next); last != nil {
		close(last.ended)
	}
	return next
}

// Quiesce prepares for a handover to another process: it returns when no request runs locally. From
// then on, new requests go to other nodes or wait for [Balancer.ForwardTo]. After 10 s without that
// call, they are served locally again. [PingPath] continues to report the node as up.
//
// Quiesce holds back new requests while it waits, but releases them periodically, because a running
// request may be slow or may depend on a held request. Quiesce gives up when ctx ends. It also gives up after
// about 5 s if working() returns false, which means that the remaining requests are only uploading or
// downloading data.
func (b *Balancer) Quiesce(ctx context.Context, working func() bool) {
	var held *handover
	for d := firstHold; ; d = min(2*d, maxHold) {
		held = b.enterStage(&handover{holds: true})
		if b.waitForIdle(ctx, d) {
			break
		}
		if ctx.Err() != nil || d >= transferHold && !working() {
			b.log.WarnContext(ctx, "handing over with unfinished requests; they can no longer use shared state", "in_flight", b.gate.inFlight.Load())
			break
		}
		b.enterStage(&handover{})
		b.waitForIdle(ctx, d)
	}
	time.AfterFunc(successorWait, func() {
		if b.handover.CompareAndSwap(held, &handover{ended: make(chan struct{})}) {
			close(held.ended)
		}
	})
}

// waitForIdle waits up to d until no request runs locally, and reports whether that happened.
func (b *Balancer) waitForIdle(ctx context.Context, d time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	return b.gate.drained(ctx) == nil
}

// ForwardTo completes a handover: it sends new requests, and those that [Balancer.Quiesce] holds back, to the
// process that has taken over. dial connects to that process's handler for forwarded requests
// ([Balancer.Member]). Call release after the last request to close the connections.
func (b *Balancer) ForwardTo(dial func(context.Context) (net.Conn, error)) (release func()) {
	be := newBackend(b.local.id, "successor", b.now)
	be.pool = upstream.New(upstream.Config{Dial: dial, IdleFor: idleConnTimeout})
	b.enterStage(&handover{successor: be})
	return be.pool.Close
}

// nextBackend selects the backend for the request's next attempt. After a handover, the first attempt goes to
// the process that has taken over, because only that process still tracks the state of the other nodes. All
// other attempts use [Balancer.chooseBackend].
func (b *Balancer) nextBackend(d *dispatch) *Backend {
	if h := b.handover.Load(); h != nil && h.successor != nil && len(d.tried) == 0 {
		d.chosenAt = b.clock()
		return h.successor
	}
	return b.chooseBackend(d)
}

// awaitStage blocks while the current handover stage holds back new requests. It returns the current stage,
// or nil if there is no handover. The bool is false if ctx ends first because the client has disconnected.
func (b *Balancer) awaitStage(ctx context.Context) (*handover, bool) {
	for {
		h := b.handover.Load()
		if h == nil || !h.holds || b.local.State() != Up {
			return h, true
		}
		select {
		case <-h.ended:
		case <-ctx.Done():
			return h, false
		}
	}
}

// trySuccessor forwards a request that no other node accepted to the process that has taken over this node.
// It reports whether the client got a response. It retries while that process rejects requests, for example
// because it is itself being replaced.
func (b *Balancer) trySuccessor(w http.ResponseWriter, r *http.Request, limits *Limits, to *Backend) bool {
	d := &dispatch{w: w, r: r, limits: limits, body: makeReplayable(r), mayQueue: true}
	defer d.body.rewind()
	ctx, cancel := context.WithTimeout(r.Context(), successorWait)
	defer cancel()
	for failures := 0; failures < maxSuccessorFailures; {
		d.chosenAt = b.clock()
		switch result := b.forward(d, to); {
		case result == responded:
			return true
		case result == maybeProcessed:
			b.turnAway(w, r, d.failure, "")
			return true
		case d.overloaded != nil:
			b.turnAway(w, r, refusedBusy, "")
			return true
		case d.rejectionCode == "":
			failures++
		}
		if !backoff.Sleep(ctx, successorRetry) {
			break
		}
	}
	return false
}
