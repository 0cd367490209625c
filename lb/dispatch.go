package lb

import (
	"errors"
	"net/http"
	"strconv"
	"time"

	"signalbox.internal/lb/upstream"
)

// dispatch tracks one request across its attempts on different backends.
type dispatch struct {
	w             http.ResponseWriter
	r             *http.Request
	limits        *Limits
	route         Route
	policy        *Policy
	tried         []*Backend
	triedBuf      [2]*Backend       // initial backing array of tried
	attempt       inFlightRequest   // the current attempt
	fieldsBuf     [3]upstream.Field // backing array for hopFields
	rejectionCode string            // set if the node rejected the current attempt
	chosenAt      int64             // when the backend was chosen, on the balancer's clock
	body          *replayBody
	cookie        string // Set-Cookie value that pins the client to the backend
	probesEjected bool   // the attempt tests whether an ejected node has recovered

	overloaded   *Backend // last node that rejected the request for lack of capacity
	mayQueue     bool     // the remote node may queue the request
	bodyConsumed bool     // the body cannot be resent
	retryPaid    bool     // the next retry has been withdrawn from the budget
	failure      refusal  // after a node failed: the error to return if no other succeeds
}

// attemptOutcome is the result of sending a request to one backend.
type attemptOutcome int

const (
	responded      attemptOutcome = iota // the request is finished and needs no further attempt
	notProcessed                         // the node did not process the request
	maybeProcessed                       // the node may have processed the request
)

// tryBackends sends the request to one backend after another until a backend responds or the
// request cannot be retried. If no backend is left, it calls serveLastResort.
func (b *Balancer) tryBackends(d *dispatch) {
	d.body, d.tried = makeReplayable(d.r), d.triedBuf[:0]
	for be := b.nextBackend(d); be != nil; be = b.nextBackend(d) {
		d.tried = append(d.tried, be)
		var result attemptOutcome
		if be == b.local {
			result = b.tryLocal(d)
		} else {
			result = b.forward(d, be)
		}
		switch {
		case result == responded:
			return
		case result == maybeProcessed && !b.allowRetry(d):
			b.turnAway(d.w, d.r, d.failure, "")
			return
		case result == maybeProcessed:
			d.r.Header[hopRetryHeader] = []string{"1"}
		}
	}
	b.serveLastResort(d)
}

// tryLocal serves the request on this node if a concurrency slot is free, without queueing.
func (b *Balancer) tryLocal(d *dispatch) attemptOutcome {
	if !b.gate.enterNow(d.limits.MaxInFlight) {
		return notProcessed
	}
	d.body.rewind()
	if d.cookie != "" {
		d.w.Header().Add("Set-Cookie", d.cookie)
	}
	if b.serveLocal(d.w, d.r, nil) != admitted {
		d.w.Header().Del("Set-Cookie")
		return notProcessed
	}
	return responded
}

// serveLastResort handles a request that no other node accepted by serving it on this node,
// queueing if necessary. If this node is not up, the request is queued on a remote node that
// rejected it earlier for lack of capacity. If that fails too, the client gets an error.
func (b *Balancer) serveLastResort(d *dispatch) {
	if d.overloaded == nil {
		b.local.resume()
	}
	why := b.localRejection()
	if why == admitted {
		d.body.rewind()
		b.queueLocal(d.w, d.r, d.limits, d.route.Priority)
		return
	}
	if d.overloaded != nil {
		d.mayQueue, d.chosenAt = true, b.clock()
		if b.forward(d, d.overloaded) == responded {
			return
		}
		why = refusedBusy
	}
	if d.failure != admitted {
		why = d.failure // the other codes would wrongly imply that it was not processed
	}
	b.turnAway(d.w, d.r, why, "")
}

// allowRetry reports whether a request that a node may have processed can be retried, and charges
// the retry budget if so.
func (b *Balancer) allowRetry(d *dispatch) bool {
	paid := d.retryPaid
	d.retryPaid = false
	return b.isRetryable(d) && (paid || b.budget.withdraw())
}

// isRetryable reports whether the request is idempotent and its body can be resent.
func (b *Balancer) isRetryable(d *dispatch) bool {
	if d.bodyConsumed {
		return false
	}
	switch d.r.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodPut, http.MethodDelete:
		return true
	}
	return d.route.Resend && d.r.Header.Get("Idempotency-Key") != ""
}

// canProbeEjected reports whether the request may be sent to an ejected node to test its recovery. sinceExpiry
// is the time since the ejection expired, in nanoseconds. GET and HEAD requests qualify as soon as it has
// expired; other methods qualify only after a further delay of [baseEjection].
func (d *dispatch) canProbeEjected(sinceExpiry int64) bool {
	return sinceExpiry >= 0 && (d.r.Method == http.MethodGet || d.r.Method == http.MethodHead || sinceExpiry >= int64(baseEjection))
}

// forward sends the request to the remote node be once, relays the response, and updates the node's
// statistics and health state.
func (b *Balancer) forward(d *dispatch, be *Backend) attemptOutcome {
	fl := &d.attempt
	*fl = inFlightRequest{canFailOver: b.isRetryable(d) && (d.body != nil || d.r.ContentLength == 0)}
	be.flights.add(fl)
	defer be.flights.remove(fl)
	be.figures.inFlight.Add(1)
	tunneled := false
	defer func() {
		if !tunneled {
			be.figures.inFlight.Add(-1)
		}
	}()
	if d.failure != admitted {
		be.figures.retries.Add(1)
	}
	rec, recording := d.w.(*recorder)
	if recording {
		b.recordBackend(rec, be, d.chosenAt)
		rec.notifyTraceHook(b)
	}
	d.body.rewind()
	b.budget.deposit()
	start := d.chosenAt
	d.rejectionCode = ""
	res := be.pool.Forward(d.w, d.r, upstream.Options{Header: d.hopFields(), Line: &fl.line, OnHeader: func(status int, h http.Header) bool {
		accepted := b.acceptResponse(d, be, h)
		if tunneled = accepted && status == http.StatusSwitchingProtocols; tunneled {
			b.finishUpgrade(d, be, start)
		}
		return accepted
	}})
	if recording {
		rec.recordResult(res)
	}
	d.bodyConsumed = d.bodyConsumed || (d.body == nil && res.In > 0)
	now := b.clock()
	if d.probesEjected {
		d.probesEjected = false
		defer be.trial.Store(false)
	}
	switch {
	case tunneled && res.Begun: // how a tunnel ends says nothing about the node's health
		return responded
	case res.Dropped:
		return b.handleRejection(d, be)
	case res.Err == nil:
		be.figures.observe(now, start)
		if be.troubled.Load() {
			be.recordRequestSuccess(now)
		}
		return responded
	case errors.Is(res.Err, upstream.ErrClient):
		return b.handleClientError(d, res)
	}
	b.reportFailure(d.w, be, start, res.Err)
	return d.classifyFailure(res)
}

// classifyFailure determines whether a remote node that failed may have processed the request. If
// the response has already started, it aborts the handler with a panic.
func (d *dispatch) classifyFailure(res upstream.Result) attemptOutcome {
	switch {
	case res.Begun:
		panic(http.ErrAbortHandler) // the client must not mistake a truncated response for a complete one
	case !res.Sent:
		return notProcessed
	}
	d.failure = refusedBroken
	if errors.Is(res.Err, errNodeUnresponsive) {
		d.failure, d.retryPaid = refusedLost, d.attempt.retryPaid.Load()
	}
	return maybeProcessed
}

// finishUpgrade counts a request as complete once its connection has switched protocols (as for a
// WebSocket). The tunnel that follows counts neither as load nor as latency.
func (b *Balancer) finishUpgrade(d *dispatch, be *Backend, start int64) {
	now := b.clock()
	be.figures.inFlight.Add(-1)
	be.figures.observe(now, start)
	if be.troubled.Load() {
		be.recordRequestSuccess(now)
	}
	if d.probesEjected {
		d.probesEjected = false
		be.trial.Store(false)
	}
}

// acceptResponse reports whether to relay a node's response to the client, which is the case unless
// its header h says that the node rejected the request. It also disables failover, records the
// node's load and adds the sticky cookie, if any.
func (b *Balancer) acceptResponse(d *dispatch, be *Backend, h http.Header) bool {
	be.flights.disableFailover(&d.attempt)
	if why := h[hopRefusedHeader]; len(why) > 0 {
		d.rejectionCode = why[0]
	}
	be.recordResponse(h, b.clock())
	if d.cookie != "" {
		h["Set-Cookie"] = append(h["Set-Cookie"], d.cookie)
	}
	return d.rejectionCode == ""
}

// handleRejection records that a remote node rejected the request without processing it, because the
// node is draining, down or at capacity. If the body cannot be resent, the client gets an error.
func (b *Balancer) handleRejection(d *dispatch, be *Backend) attemptOutcome {
	switch d.rejectionCode {
	case refusalKinds[refusedDraining].code:
		be.setReportedState(b.clock(), Draining)
	case refusalKinds[refusedDown].code:
		be.setReportedState(b.clock(), Down)
	default:
		d.overloaded = be
		be.full.Store(b.clock() + int64(overloadBackoff))
	}
	if !d.bodyConsumed {
		return notProcessed
	}
	b.turnAway(d.w, d.r, refusedBusy, "")
	return responded
}

// handleClientError finishes a request whose client disconnected or sent an incomplete body.
func (b *Balancer) handleClientError(d *dispatch, res upstream.Result) attemptOutcome {
	if res.Begun {
		panic(http.ErrAbortHandler)
	}
	why := refusedUnread
	if d.r.Context().Err() != nil {
		why = refusedGone
	}
	b.turnAway(d.w, d.r, why, "")
	return responded
}

// hopFields returns the Signalbox-Hop-* headers to add when the request is forwarded to another
// node.
func (d *dispatch) hopFields() []upstream.Field {
	fields := appendClientFields(d.fieldsBuf[:0], d.r)
	if d.mayQueue {
		fields = append(fields, upstream.Field{Name: hopWaitHeader, Value: strconv.FormatInt(d.limits.QueueFor.Milliseconds(), 10)})
	}
	return fields
}

// overloadBackoff is how long a node that was at capacity is used only as a last resort.
const overloadBackoff = 50 * time.Millisecond
