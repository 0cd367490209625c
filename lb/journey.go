package lb

import (
	"errors"
	"net/http"
	"strconv"
	"time"

	"signalbox.internal/lb/upstream"
)

// journey is a request on its way to a backend that answers it.
type journey struct {
	w      http.ResponseWriter
	r      *http.Request
	limits *Limits
	route  Route
	policy *Policy
	tried  []*Backend
	begins [2]*Backend       // tried, mostly
	mine   flight            // the attempt that is made
	about  [3]upstream.Field // what describe returns
	code   string            // with which the node refused the attempt
	now    int64             // when the backend was chosen, by the balancer\'s clock
	body   *replay
	cookie string // tells the client which backend it is to come back to
	trial  bool   // it tries whether an ejected node works again

	full    *Backend // would have taken it later
	patient bool     // it may wait for its turn there
	spent   bool     // its body cannot be sent again
	paid    bool     // the budget for its next attempt is spent
	failed  refusal  // a node had it and failed: what that means if no other does it
}

// outcome is what became of an attempt.
type outcome int

const (
	answered  outcome = iota
	untouched         // the node never looked at the request
	uncertain         // it may have acted on it
)

// handOn asks one backend after the other. What no other node takes is for this process.
func (b *Balancer) handOn(j *journey) {
	j.body, j.tried = keepBody(j.r), j.begins[:0]
	for one := b.choose(j); one != nil; one = b.choose(j) {
		j.tried = append(j.tried, one)
		var end outcome
		if one == b.local {
			end = b.here(j)
		} else {
			end = b.forward(j, one)
		}
		switch {
		case end == answered:
			return
		case end == uncertain && !b.repeats(j):
			b.turnAway(j.w, j.r, j.failed, "")
			return
		}
	}
	b.lastResort(j)
}

// here has this process answer, if it can do so at once.
func (b *Balancer) here(j *journey) outcome {
	if !b.gate.enterNow(j.limits.MaxInFlight) {
		return untouched
	}
	j.body.again()
	if j.cookie != "" {
		j.w.Header().Add("Set-Cookie", j.cookie)
	}
	if b.serveHere(j.w, j.r) != admitted {
		j.w.Header().Del("Set-Cookie")
		return untouched
	}
	return answered
}

// lastResort serves here what no other node took, waiting for its turn if that must be.
// Where this process takes nothing, a node that was full may have it wait.
func (b *Balancer) lastResort(j *journey) {
	why := b.takes()
	if why == admitted {
		j.body.again()
		b.wait(j.w, j.r, j.limits, j.route.Priority)
		return
	}
	if j.full != nil {
		j.patient, j.now = true, b.clock()
		if b.forward(j, j.full) == answered {
			return
		}
		why = refusedBusy
	}
	if j.failed != admitted {
		why = j.failed // it may have been carried out, which the others would deny
	}
	b.turnAway(j.w, j.r, why, "")
}

// repeats reports whether a request that a node may have acted on may go to another one.
func (b *Balancer) repeats(j *journey) bool {
	paid := j.paid
	j.paid = false
	return b.repeatable(j) && (paid || b.budget.spend())
}

// repeatable reports whether the request does the same when it is done twice, and can be
// sent again.
func (b *Balancer) repeatable(j *journey) bool {
	if j.spent {
		return false
	}
	switch j.r.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodPut, http.MethodDelete:
		return true
	}
	return j.route.Resend && j.r.Header.Get("Idempotency-Key") != ""
}

// tries reports whether the request may be the one that an ejected node is tried with, so
// long after its time. Others than harmless ones are only if none of those comes.
func (j *journey) tries(after int64) bool {
	return after >= 0 && (j.r.Method == http.MethodGet || j.r.Method == http.MethodHead || after >= int64(firstEjection))
}

// forward has another node answer the request.
func (b *Balancer) forward(j *journey, one *Backend) outcome {
	mine := &j.mine
	*mine = flight{moves: b.repeatable(j) && (j.body != nil || j.r.ContentLength == 0)}
	one.flights.add(mine)
	defer one.flights.remove(mine)
	one.figures.inFlight.Add(1)
	tunneled := false
	defer func() {
		if !tunneled {
			one.figures.inFlight.Add(-1)
		}
	}()
	if j.failed != admitted {
		one.figures.retries.Add(1)
	}
	t, watched := j.w.(*witness)
	if watched {
		b.reached(t, one, j.now)
		t.asks(b)
	}
	j.body.again()
	b.budget.earn()
	began := j.now
	j.code = ""
	res := one.pool.Forward(j.w, j.r, upstream.Options{Header: j.describe(), Line: &mine.line, OnHeader: func(status int, h http.Header) bool {
		taken := b.takesAnswer(j, one, h)
		if tunneled = taken && status == http.StatusSwitchingProtocols; tunneled {
			b.switched(j, one, began)
		}
		return taken
	}})
	if watched {
		t.exchanged(res)
	}
	j.spent = j.spent || (j.body == nil && res.In > 0)
	now := b.clock()
	if j.trial {
		j.trial = false
		defer one.trial.Store(false)
	}
	switch {
	case tunneled && res.Begun: // how a long connection ends says nothing about the node
		return answered
	case res.Dropped:
		return b.passedOn(j, one)
	case res.Err == nil:
		one.figures.count(now, began)
		if one.troubled.Load() {
			one.worked(now)
		}
		return answered
	case errors.Is(res.Err, upstream.ErrClient):
		return b.givenUp(j, res)
	}
	b.blame(j.w, one, began, res.Err)
	return j.broken(res)
}

// broken returns the outcome of a forwarded request that the other node failed.
func (j *journey) broken(res upstream.Result) outcome {
	switch {
	case res.Begun:
		panic(http.ErrAbortHandler) // the client must not take what it has for the whole answer
	case !res.Sent:
		return untouched
	}
	j.failed = refusedBroken
	if errors.Is(res.Err, errLost) {
		j.failed, j.paid = refusedLost, j.mine.paid.Load()
	}
	return uncertain
}

// switched completes the request of a tunnel, which then counts neither as load nor as latency.
func (b *Balancer) switched(j *journey, one *Backend, began int64) {
	now := b.clock()
	one.figures.inFlight.Add(-1)
	one.figures.count(now, began)
	if one.troubled.Load() {
		one.worked(now)
	}
	if j.trial {
		j.trial = false
		one.trial.Store(false)
	}
}

// takesAnswer looks at the header of a node's answer, and reports whether it is for the client.
func (b *Balancer) takesAnswer(j *journey, one *Backend, h http.Header) bool {
	one.flights.stays(&j.mine)
	if why := h[hopRefused]; len(why) > 0 {
		j.code = why[0]
	}
	one.hear(h, b.clock())
	if j.cookie != "" {
		h["Set-Cookie"] = append(h["Set-Cookie"], j.cookie)
	}
	return j.code == ""
}

// passedOn takes a member's word that it did not look at the request.
func (b *Balancer) passedOn(j *journey, one *Backend) outcome {
	switch j.code {
	case refusalKinds[refusedDraining].code:
		one.refused(b.clock(), Draining)
	case refusalKinds[refusedDown].code:
		one.refused(b.clock(), Down)
	default:
		j.full = one
		one.full.Store(b.clock() + int64(restWhenFull))
	}
	if !j.spent {
		return untouched
	}
	b.turnAway(j.w, j.r, refusedBusy, "")
	return answered
}

// givenUp ends a request whose client is gone, or did not send what it had announced.
func (b *Balancer) givenUp(j *journey, res upstream.Result) outcome {
	if res.Begun {
		panic(http.ErrAbortHandler)
	}
	why := refusedUnread
	if j.r.Context().Err() != nil {
		why = refusedGone
	}
	b.turnAway(j.w, j.r, why, "")
	return answered
}

// describe returns what the far side has to know beside the request.
func (j *journey) describe() []upstream.Field {
	fields := describe(j.about[:0], j.r)
	if j.patient {
		fields = append(fields, upstream.Field{Name: hopWait, Value: strconv.FormatInt(j.limits.QueueFor.Milliseconds(), 10)})
	}
	return fields
}

// restWhenFull is how long a node that had no place gets only what no other takes.
const restWhenFull = 50 * time.Millisecond
