package throttle

import (
	"context"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/odb/backoff"
)

const (
	minHold    = 100 * time.Millisecond
	maxHold    = 24 * time.Hour
	maxBackoff = 5 * time.Minute
	syncEvery  = 100 * time.Millisecond // how often a node with traffic reads the holds
	pollEvery  = time.Second            // how soon a waiter notices that a hold was ended or a limit changed

	rampGap = 100 * time.Millisecond // between requests when a hold ends; it halves every second
	rampFor = 8 * time.Second
)

// holdScript extends a hold to ARGV[1] milliseconds, or ends it if that is negative. It returns the remaining time.
// A missing key is restored to ARGV[2] milliseconds; an ended hold is a key that does not expire.
const holdScript = `local wanted, left = tonumber(ARGV[1]), redis.call("PTTL", KEYS[1])
if wanted < 0 then
  redis.call("SET", KEYS[1], "0")
  return 0
end
if left == -2 and tonumber(ARGV[2]) > 1000 then wanted = math.max(wanted, tonumber(ARGV[2])) end
left = math.max(left, 0)
if wanted <= left then return left end
redis.call("SET", KEYS[1], "1")
redis.call("PEXPIRE", KEYS[1], string.format("%.0f", wanted))
return wanted`

// anyHoldKey outlasts every hold, so that one request to Redis can show that no connection has one.
const anyHoldKey = "throttle:hold:any"

// anyHold reports whether Redis may have a hold for some connection.
func (m *Manager) anyHold(ctx context.Context) bool {
	left, _ := m.eval(ctx, holdScript, anyHoldKey, 0, 0)
	return left > 0
}

// hold is the pause that a remote system has asked for, and the ramp-up after it.
type hold struct {
	m       *Manager
	key     string
	enabled bool

	used     atomic.Bool // since the last sync
	syncing  sync.Mutex  // held during a call to Redis
	syncedAt time.Time

	mu                  sync.Mutex
	until               time.Time
	changes, published  int // local changes to until, and how many of them Redis has
	ended               bool
	rejectedAt          time.Time
	strikes             int // holds since the last accepted request
	nextSend, nextAdmit time.Time
}

func (h *hold) remaining() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return max(time.Until(h.until), 0)
}

// isIdle reports whether this node has neither a hold nor a change to publish.
func (h *hold) isIdle() bool {
	wanted, _ := h.unpublished()
	return wanted == 0 && h.remaining() == 0
}

// check returns the remaining time as far as this node knows. It performs no I/O, so Redis cannot delay a request.
func (h *hold) check() time.Duration {
	h.requestSync()
	return h.remaining()
}

// requestSync lets [Manager.Run] exchange the hold with Redis soon.
func (h *hold) requestSync() {
	if !h.enabled {
		return
	}
	h.used.Store(true)
	select {
	case h.m.syncWanted <- struct{}{}:
	default:
	}
}

// sync publishes local changes, reads those of other nodes, and returns the remaining time.
func (h *hold) sync(ctx context.Context) time.Duration {
	if h.enabled {
		h.exchange(ctx)
	}
	return h.remaining()
}

func (h *hold) exchange(ctx context.Context) {
	h.syncing.Lock()
	defer h.syncing.Unlock()
	wanted, changes := h.unpublished()
	if wanted == 0 && time.Since(h.syncedAt) < syncEvery {
		return
	}
	h.used.Store(false)
	left, ok := h.m.eval(ctx, holdScript, h.key, wanted, h.remaining().Milliseconds())
	h.syncedAt = time.Now()
	if left > 0 {
		h.m.eval(ctx, holdScript, anyHoldKey, left, 0)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if !ok || changes != h.changes {
		return
	}
	h.published = changes
	if left > 0 || h.until.After(h.syncedAt) {
		h.until = h.syncedAt.Add(time.Duration(left) * time.Millisecond)
	}
}

// unpublished returns the argument of holdScript, and the number of changes that it covers.
func (h *hold) unpublished() (wanted int64, changes int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch left := time.Until(h.until); {
	case h.changes == h.published:
	case h.ended:
		wanted = -1
	case left > 0:
		wanted = left.Milliseconds() + 1
	}
	return wanted, h.changes
}

// extend starts or prolongs the hold. Concurrent rejections count as one step of the backoff.
func (h *hold) extend(retryAfter time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.rejectedAt = time.Now()
	if h.strikes == 0 || !h.until.After(h.rejectedAt) {
		h.strikes++
	}
	if retryAfter <= 0 {
		retryAfter = backoff.Policy{First: time.Second, Max: maxBackoff}.Delay(min(h.strikes-1, 16))
	}
	if until := h.rejectedAt.Add(min(max(retryAfter, minHold), maxHold)); until.After(h.until) {
		h.until, h.ended = until, false
		h.changes++
	}
}

// accept resets the backoff, unless the request preceded the last rejection. A request that was sent
// during the hold also ends it.
func (h *hold) accept(sentAt time.Time, duringHold bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !sentAt.After(h.rejectedAt) {
		return
	}
	h.strikes = 0
	if duringHold {
		h.until, h.ended = time.Now(), true
		h.changes++
	}
}

// ramp returns 0 if opSend or opAdmit may proceed during the ramp-up, or else when to ask again.
func (h *hold) ramp(op string) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	now, next := time.Now(), &h.nextSend
	if op == opAdmit {
		next = &h.nextAdmit
	}
	since := now.Sub(h.until)
	if since < 0 || since >= rampFor {
		return 0
	}
	if next.After(now) {
		return next.Sub(now)
	}
	*next = now.Add(time.Duration(float64(rampGap) / math.Exp2(since.Seconds())))
	return 0
}
