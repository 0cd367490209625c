package lb

import (
	"fmt"
	"sync"
	"time"

	"signalbox.internal/odb/backoff"
)

// Thresholds for health checks, slow start and ejection.
const (
	fallThreshold     = 2                // consecutive failed checks that mark a node down
	riseThreshold     = 2                // consecutive passed checks that mark a node up again
	slowStart         = 10 * time.Second // time in which a recovered node ramps up to its full weight
	slowStartMinShare = 0.1              // fraction of a node's weight at which slow start begins

	maxConsecutiveErrors = 5               // failed requests that eject a node
	baseEjection         = 5 * time.Second // duration of a node's first ejection
	maxEjection          = time.Minute     // longest duration of a repeated ejection
)

// health is the health state of a remote node. Methods that change it also call updateEligibility to
// recompute whether the node receives requests.
type health struct {
	mu              sync.Mutex
	memberState     State // according to cluster membership
	memberReason    string
	memberDownSince int64  // when memberState became Down, on the balancer's clock
	reportedState   State  // according to the node itself
	passes          int    // consecutive passed checks
	failures        int    // consecutive failed checks
	down            bool   // according to health checks
	downSince       int64  // on the balancer's clock
	suspectReason   string // why it is only a last resort until a check passes; empty if it is not
	requestErrors   int    // consecutive failed requests
	failedAt        int64  // when requestErrors was last incremented
	ejection        ejection
	wasInRotation   bool // it has been in rotation before, so a return triggers slow start
	lastCheck       Check
}

// ejection records that a node is temporarily out of rotation because it fails requests or serves
// them slowly, although it passes health checks.
type ejection struct {
	reason string // empty if not ejected
	until  int64  // when it expires, on the balancer's clock
	count  int    // ejections without a success in between
}

// Check is the result of one health check.
type Check struct {
	At    time.Time
	Took  time.Duration
	Error string // empty if it passed
}

// updateEligibility derives from b.health the backend's state and which requests it may receive. It begins
// slow start if the node has recovered. now is on the balancer's clock. The caller holds health.mu.
func (b *Backend) updateEligibility(now int64) {
	h := &b.health
	next := standing{state: Up, use: regular}
	switch {
	case h.memberState != Up:
		next = standing{state: h.memberState, why: h.memberReason}
	case h.down && h.passes > 0:
		next = standing{state: Down, use: spare, why: "responding again; one more health check must pass"}
	case h.down:
		next = standing{state: Down, why: "not responding: " + h.lastCheck.Error}
	case h.reportedState != Up:
		next = standing{state: h.reportedState, why: "reported by the node itself"}
	case h.ejection.reason != "":
		next.use, next.why, next.until = ejected, h.ejection.reason, h.ejection.until
	case h.suspectReason != "":
		next.use, next.why = spare, h.suspectReason
	}
	old := b.stand(next)
	if next.use != regular {
		return
	}
	if h.wasInRotation && old.use != regular && (old.state != Up || old.use == ejected) {
		b.rising.Store(max(1, now))
	}
	h.wasInRotation = true
}

// setMemberState records the node's state according to cluster membership.
func (b *Backend) setMemberState(now int64, s State, reason string) {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	if s == Down && b.health.memberState != Down {
		b.health.memberDownSince = now
	}
	b.health.memberState, b.health.memberReason = s, reason
	b.updateEligibility(now)
}

// isUpInMembership reports whether membership lists the node as up.
func (b *Backend) isUpInMembership() bool {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	return b.health.memberState == Up
}

// isDownInMembership reports whether membership lists the node as down.
func (b *Backend) isDownInMembership() bool {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	return b.health.memberState == Down
}

// recordPassedCheck records a passed health check and reports whether it brought the node back up.
func (b *Backend) recordPassedCheck(now int64, took time.Duration, s Status) (recovered bool) {
	h := &b.health
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lastCheck = Check{At: b.now(), Took: took}
	h.reportedState, h.suspectReason, h.failures = s.State, "", 0
	h.passes++
	if h.down && h.passes >= riseThreshold {
		h.down, recovered = false, true
	}
	b.told.Store(s.InFlight)
	b.updateEligibility(now)
	return recovered
}

// recordFailedCheck records a failed health check and reports whether it marked the node down.
func (b *Backend) recordFailedCheck(now int64, took time.Duration, err error) (wentDown bool) {
	h := &b.health
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lastCheck = Check{At: b.now(), Took: took, Error: err.Error()}
	h.suspectReason, h.passes = "the last health check failed: "+err.Error(), 0
	h.failures++
	if !h.down && h.failures >= fallThreshold {
		h.down, h.downSince, wentDown = true, now, true
	}
	b.updateEligibility(now)
	return wentDown
}

// recordRequestFailure records a failed request and demotes the node to a last resort until a health
// check passes. It reports whether the node should be ejected. Requests that were in flight together, as
// when the node crashes, count as one failure.
func (b *Backend) recordRequestFailure(sentAt, now int64, err error) (eject bool) {
	h := &b.health
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.requestErrors == 0 || sentAt >= h.failedAt {
		h.requestErrors++
		h.failedAt = now
	}
	h.suspectReason = "a request failed: " + err.Error()
	b.troubled.Store(true)
	b.updateEligibility(now)
	select {
	case b.wake <- struct{}{}:
	default:
	}
	return h.requestErrors >= maxConsecutiveErrors
}

// setReportedState records the state that the node gave as its reason to reject a request.
func (b *Backend) setReportedState(now int64, s State) {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	b.health.reportedState = s
	b.updateEligibility(now)
}

// eject takes the node out of rotation, with exponential backoff, and returns for how long.
func (b *Backend) eject(now int64, why string) time.Duration {
	h := &b.health
	h.mu.Lock()
	defer h.mu.Unlock()
	duration := backoff.Policy{First: baseEjection, Max: maxEjection}.Delay(h.ejection.count)
	h.ejection = ejection{reason: fmt.Sprintf("ejected for %s: %s", duration, why), until: now + int64(duration), count: h.ejection.count + 1}
	h.requestErrors = 0
	b.troubled.Store(true)
	b.figures.ejections.Add(1)
	b.updateEligibility(now)
	return duration
}

// recordRequestSuccess resets the count of consecutive failed requests, and returns an ejected node
// to rotation if its ejection has expired.
func (b *Backend) recordRequestSuccess(now int64) {
	h := &b.health
	h.mu.Lock()
	defer h.mu.Unlock()
	h.requestErrors = 0
	if h.ejection.reason != "" && now >= h.ejection.until {
		h.ejection = ejection{}
	}
	b.troubled.Store(h.ejection.reason != "")
	b.updateEligibility(now)
}

// downFor returns how long the node has been down according to health checks or membership, or 0
// if it is not down.
func (b *Backend) downFor(now int64) time.Duration {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	switch {
	case b.health.down:
		return time.Duration(now - b.health.downSince)
	case b.health.memberState == Down:
		return time.Duration(now - b.health.memberDownSince)
	}
	return 0
}

// isSuspect reports whether the node has recently failed a request or health check but is not yet
// marked down. Such a node is checked more often.
func (b *Backend) isSuspect() bool {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	return b.health.suspectReason != "" && !b.health.down
}
