package lb

import (
	"fmt"
	"sync"
	"time"
)

// What becomes of a node by its checks and by the requests that it had.
const (
	fall       = 2 // checks in a row fail until it is down
	rise       = 2 // checks in a row pass until it is up again
	slowStart  = 10 * time.Second
	leastRisen = 0.1 // of its weight, when it begins to recover

	errorsInRow   = 5 // until a node is ejected
	firstEjection = 5 * time.Second
	lastEjection  = time.Minute
)

// health is all that is known of another node. The methods that change it settle its
// backend's standing.
type health struct {
	mu       sync.Mutex
	given    State // by membership
	givenWhy string
	goneFrom int64 // when it was given Down, by the balancer's clock
	told     State // by the node itself
	good     int   // checks in a row
	bad      int
	down     bool
	downFrom int64  // by the balancer's clock
	doubt    string // why it gets nothing until a check has passed
	errors   int    // of requests, in a row
	failedAt int64  // when the last of them was counted
	ejection ejection
	used     bool // it had its part before
	last     Check
}

// ejection takes a node out that answers its checks but not its requests.
type ejection struct {
	why   string // empty: it is not ejected
	until int64
	times int // without a success between
}

// Check is the outcome of one check.
type Check struct {
	At    time.Time
	Took  time.Duration
	Error string // empty: it passed
}

// settle works out the standing. The caller holds mu.
func (b *Backend) settle(now int64) {
	h := &b.health
	next := standing{state: Up, use: regular}
	switch {
	case h.given != Up:
		next = standing{state: h.given, why: h.givenWhy}
	case h.down && h.good > 0:
		next = standing{state: Down, use: spare, why: "responding again; one more health check must pass"}
	case h.down:
		next = standing{state: Down, why: "not responding: " + h.last.Error}
	case h.told != Up:
		next = standing{state: h.told, why: "reported by the node itself"}
	case h.ejection.why != "":
		next.use, next.why, next.until = ejected, h.ejection.why, h.ejection.until
	case h.doubt != "":
		next.use, next.why = spare, h.doubt
	}
	old := b.stand(next)
	if next.use != regular {
		return
	}
	if h.used && old.use != regular && (old.state != Up || old.use == ejected) {
		b.rising.Store(max(1, now))
	}
	h.used = true
}

// give takes what membership says.
func (b *Backend) give(now int64, s State, why string) {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	if s == Down && b.health.given != Down {
		b.health.goneFrom = now
	}
	b.health.given, b.health.givenWhy = s, why
	b.settle(now)
}

// isInRotation reports whether membership gives the node requests.
func (b *Backend) isInRotation() bool {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	return b.health.given == Up
}

// isGone reports whether membership says that nobody would answer.
func (b *Backend) isGone() bool {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	return b.health.given == Down
}

// passed takes the answer to a check, and reports whether the node is up again by it.
func (b *Backend) passed(now int64, took time.Duration, s Status) (recovered bool) {
	h := &b.health
	h.mu.Lock()
	defer h.mu.Unlock()
	h.last = Check{At: b.now(), Took: took}
	h.told, h.doubt, h.bad = s.State, "", 0
	h.good++
	if h.down && h.good >= rise {
		h.down, recovered = false, true
	}
	b.told.Store(s.InFlight)
	b.settle(now)
	return recovered
}

// missed takes a check that failed, and reports whether the node is down by it.
func (b *Backend) missed(now int64, took time.Duration, err error) (fell bool) {
	h := &b.health
	h.mu.Lock()
	defer h.mu.Unlock()
	h.last = Check{At: b.now(), Took: took, Error: err.Error()}
	h.doubt, h.good = "the last health check failed: "+err.Error(), 0
	h.bad++
	if !h.down && h.bad >= fall {
		h.down, h.downFrom, fell = true, now, true
	}
	b.settle(now)
	return fell
}

// doubted takes a request that the node was given at began and failed: it gets no more until
// a check has passed. After too many in a row it wants to be ejected; those that it had
// together, as when it dies with them, count as one.
func (b *Backend) doubted(began, now int64, err error) (eject bool) {
	h := &b.health
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.errors == 0 || began >= h.failedAt {
		h.errors++
		h.failedAt = now
	}
	h.doubt = "a request failed: " + err.Error()
	b.troubled.Store(true)
	b.settle(now)
	select {
	case b.wake <- struct{}{}:
	default:
	}
	return h.errors >= errorsInRow
}

// refused takes the node's word that it takes no requests.
func (b *Backend) refused(now int64, s State) {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	b.health.told = s
	b.settle(now)
}

// eject takes the node out for a while, longer each time.
func (b *Backend) eject(now int64, why string) time.Duration {
	h := &b.health
	h.mu.Lock()
	defer h.mu.Unlock()
	out := min(firstEjection<<min(h.ejection.times, 8), lastEjection)
	h.ejection = ejection{why: fmt.Sprintf("ejected for %s: %s", out, why), until: now + int64(out), times: h.ejection.times + 1}
	h.errors = 0
	b.troubled.Store(true)
	b.figures.ejections.Add(1)
	b.settle(now)
	return out
}

// worked takes a request that went well, after others that did not.
func (b *Backend) worked(now int64) {
	h := &b.health
	h.mu.Lock()
	defer h.mu.Unlock()
	h.errors = 0
	if h.ejection.why != "" && now >= h.ejection.until {
		h.ejection = ejection{}
	}
	b.troubled.Store(h.ejection.why != "")
	b.settle(now)
}

// downFor returns how long the node has been down, by its checks or by membership; 0 when
// it is not.
func (b *Backend) downFor(now int64) time.Duration {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	switch {
	case b.health.down:
		return time.Duration(now - b.health.downFrom)
	case b.health.given == Down:
		return time.Duration(now - b.health.goneFrom)
	}
	return 0
}

// wavers reports whether the next check is to come soon, because it may change what the
// node gets.
func (b *Backend) wavers() bool {
	b.health.mu.Lock()
	defer b.health.mu.Unlock()
	return b.health.doubt != "" && !b.health.down
}
