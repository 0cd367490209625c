package throttle

import (
	"context"
	"fmt"
	"sync"
	"time"

	"signalbox.internal/odb"
)

const (
	// headroom stretches the interval, so that jitter does not push a request into the previous period.
	headroom = 1.04
	// lead is how long before a free slot a message is admitted, so that its service is ready in time.
	lead = 100 * time.Millisecond
)

// The operations on a rate.
const (
	opSend   = "send"   // reserves the next slot for a request
	opSpare  = "spare"  // takes the current slot, but only if no request or message has used or reserved one
	opAdmit  = "admit"  // admits a message, unless requests or earlier admissions are ahead of it
	opRefund = "refund" // undoes the admission of a message that sent nothing
	opSync   = "sync"   // returns how far the reserved slots reach
)

func isRequest(op string) bool { return op == opSend || op == opSpare }

// rateScript is the shared form of [rate.takeLocal], in microseconds. It uses only the clock of Redis.
// ARGV[5] restores the reservations that the node knows, if Redis has lost or missed them.
const rateScript = `local op, interval, slack, patience = ARGV[1], tonumber(ARGV[2]), tonumber(ARGV[3]), tonumber(ARGV[4])
local clock = redis.call("TIME")
local now = tonumber(clock[1]) * 1000000 + tonumber(clock[2])
local at, send, admit = string.match(redis.call("GET", KEYS[1]) or "0 0 0", "(%d+) (%d+) (%d+)")
local passed = math.max(now - tonumber(at), 0)
send, admit = math.max(tonumber(send) - passed, 0), math.max(tonumber(admit) - passed, 0)
if at == "0" or tonumber(ARGV[5]) > send + 1000000 then send = tonumber(ARGV[5]) end
local wait = 0
if op == "send" then
  wait, send = math.max(send - slack, 0), send + interval
elseif op == "spare" then
  wait, send = math.max(send, admit), send + interval
elseif op == "admit" then
  wait, admit = math.max(send - slack, admit - slack, 0), admit + interval
elseif op == "sync" then
  if send == 0 then return 0 end
  wait, patience = send, send
else
  admit = math.max(admit - interval, 0)
end
if wait <= patience then
  redis.call("SET", KEYS[1], string.format("%.0f %.0f %.0f", now, send, admit))
  redis.call("PEXPIRE", KEYS[1], string.format("%.0f", math.max(send, admit) / 1000 + 1000))
end
return wait`

// rate spaces requests with the generic cell rate algorithm (GCRA).
type rate struct {
	m        *Manager
	key      string
	interval time.Duration
	burst    int

	mu                  sync.Mutex
	nextSend, nextAdmit time.Time // used while Redis is unavailable
	reserved            time.Time // how far the slots of the cluster reach at least
}

func newRate(m *Manager, id string, limit odb.OutgoingRateLimit) *rate {
	if limit.Requests == 0 {
		return nil
	}
	interval := max(time.Duration(headroom*float64(limit.Per.Std())/float64(limit.Requests)), time.Microsecond)
	return &rate{m: m, key: fmt.Sprintf("throttle:rate:%s:%d", id, interval), interval: interval, burst: limit.Burst}
}

// take returns the time until an operation's turn. If that exceeds patience, nothing is reserved.
func (r *rate) take(ctx context.Context, op string, patience time.Duration) time.Duration {
	interval, slack := r.share(op, 1)
	start := time.Now()
	micros, ok := r.m.eval(ctx, rateScript, r.key, op, interval.Microseconds(), slack.Microseconds(), patience.Microseconds(), r.known().Microseconds())
	if !ok {
		return r.takeLocal(op, patience)
	}
	wait := time.Duration(micros) * time.Microsecond
	r.mu.Lock()
	defer r.mu.Unlock()
	if isRequest(op) && wait <= patience { // a failure of Redis must not grant a new burst
		r.nextSend, r.reserved = time.Now().Add(wait+interval+slack), later(r.reserved, start.Add(wait)).Add(interval)
	} else if op == opSync {
		r.reserved = later(r.reserved, start.Add(wait))
		r.nextSend = later(r.nextSend, r.reserved)
	}
	return wait
}

func (r *rate) known() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return max(time.Until(r.reserved), 0)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// share returns the interval for one of so many nodes, and how far an operation may run ahead of it.
// Messages leave half of the burst to other callers.
func (r *rate) share(op string, nodes int) (interval, slack time.Duration) {
	interval = r.interval * time.Duration(nodes)
	slack = interval * time.Duration(max(r.burst/nodes-1, 0))
	if op == opAdmit {
		slack = slack/2 + lead
	}
	return interval, slack
}

func (r *rate) takeLocal(op string, patience time.Duration) (wait time.Duration) {
	interval, slack := r.share(op, r.m.nodes())
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	send, admit := max(r.nextSend.Sub(now), 0), max(r.nextAdmit.Sub(now), 0)
	switch op {
	case opSend:
		wait, send = max(send-slack, 0), send+interval
	case opSpare:
		wait, send = max(send, admit), send+interval
	case opAdmit:
		wait, admit = max(send-slack, admit-slack, 0), admit+interval
	case opRefund:
		admit -= interval
	}
	if wait <= patience {
		r.nextSend, r.nextAdmit = now.Add(send), now.Add(admit)
		if isRequest(op) {
			r.reserved = later(r.reserved, now.Add(wait)).Add(r.interval)
		}
	}
	return wait
}
