package lb

import (
	"net/http"
)

// deliver passes the request to a backend. As a fast path it calls the local handler directly; it
// allocates retry state (a dispatch) only for requests that this node cannot or should not serve.
func (b *Balancer) deliver(w http.ResponseWriter, r *http.Request, limits *Limits) {
	var route Route
	if b.route != nil {
		route = b.route(r)
	}
	if len(b.remoteBackends()) == 0 {
		b.queueLocal(w, r, limits, route.Priority)
		return
	}
	policy := &limits.Policy
	if route.Policy != nil {
		policy = route.Policy
	}
	if b.prefersLocal(policy) && b.gate.enterNow(limits.MaxInFlight) && b.serveLocal(w, r, nil) == admitted {
		return
	}
	b.tryBackends(&dispatch{w: w, r: r, limits: limits, route: route, policy: policy})
}

// queueLocal waits until the concurrency limit admits the request and then serves it on this node.
// It sends an error response if the request is not admitted. During a handover, it holds the request
// or forwards it to the successor.
func (b *Balancer) queueLocal(w http.ResponseWriter, r *http.Request, limits *Limits, priority Priority) {
	for {
		stage, connected := b.awaitStage(r.Context())
		if !connected {
			b.turnAway(w, r, refusedGone, "")
			return
		}
		if stage != nil && stage.successor != nil && b.local.State() == Up && b.trySuccessor(w, r, limits, stage.successor) {
			return
		}
		why := b.gate.enter(r.Context(), limits, priority)
		if why == admitted {
			why = b.serveLocal(w, r, stage)
		}
		if why == refusedDraining && b.handover.Load() != stage {
			continue
		}
		if why != admitted {
			b.turnAway(w, r, why, "")
		}
		return
	}
}

// serveLocal calls the local handler for a request that already holds a concurrency slot, and releases the
// slot. It returns [admitted] if it served the request. It returns a rejection reason if this node is no longer
// up, or if stage is no longer the current handover stage. The slot is acquired before the node's state is
// read, so a drain that starts concurrently waits for the request.
func (b *Balancer) serveLocal(w http.ResponseWriter, r *http.Request, stage *handover) refusal {
	start := b.clock()
	why := b.localRejection()
	if why == admitted && b.handover.Load() != stage {
		why = refusedDraining
	}
	if why != admitted {
		b.gate.leave(b.limits)
		return why
	}
	if rec, ok := w.(*recorder); ok {
		b.recordBackend(rec, b.local, start)
		rec.notifyTraceHook(b)
	}
	defer b.finishLocal(start)
	b.local.handler.ServeHTTP(w, withArrival(r))
	return admitted
}

// finishLocal releases the concurrency slot of a locally served request and records its latency since
// start, a time on the balancer's clock.
func (b *Balancer) finishLocal(start int64) {
	b.gate.leave(b.limits)
	b.local.figures.observe(b.clock(), start)
}

// localRejection returns the reason why this node rejects new requests, or [admitted] if the node is up.
func (b *Balancer) localRejection() refusal {
	switch b.local.State() {
	case Up:
		return admitted
	case Draining, Maintenance:
		return refusedDraining
	default:
		return refusedDown
	}
}
