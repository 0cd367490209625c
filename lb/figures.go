package lb

import (
	"slices"
	"sync/atomic"
	"time"
)

// figures are what a backend's requests count.
type figures struct {
	requests  atomic.Int64
	inFlight  atomic.Int64 // of another node, sent there by this one; the gate counts those of this process
	errors    atomic.Int64
	retries   atomic.Int64
	ejections atomic.Int64
	times     times
}

// count takes a request that was answered, by the balancer's clock.
func (f *figures) count(now, began int64) {
	f.requests.Add(1)
	f.times.add(now, time.Duration(now-began))
}

// Figures are how a backend is and what it did since the balancer was made.
type Figures struct {
	ID     string // of the node, as in [Remote]; of this process [Config].ID
	Name   string
	Local  bool // it is this process
	State  State
	Since  time.Time // of the state
	Why    string    // it gets no requests, or fewer; empty when it gets its part
	Weight int
	Load   int64 // requests in flight there, whoever sent them, as far as is known here
	Check  Check // the last one, of another node

	InFlight  int64 // sent there by this node
	Requests  int64
	PerSecond float64 // lately
	Errors    int64   // requests without a whole answer, by the node's fault
	Retries   int64   // requests that it got after another node had failed them
	Ejections int64

	// How long its requests took lately, at most, of so many in a hundred.
	P50, P95, P99 time.Duration
}

// Sends reports whether requests of this node are on their way at another one.
func (b *Balancer) Sends(id string) bool {
	return slices.ContainsFunc(b.others(), func(one *Backend) bool { return one.id == id && one.figures.inFlight.Load() > 0 })
}

// Backends returns how all backends are, this process first.
func (b *Balancer) Backends() []Figures {
	now := b.clock()
	out := []Figures{b.local.read(now)}
	out[0].Local, out[0].InFlight, out[0].Load = true, b.gate.inFlight.Load(), b.gate.inFlight.Load()
	for _, one := range b.others() {
		out = append(out, one.read(now))
	}
	return out
}

func (b *Backend) read(now int64) Figures {
	s, f := b.standing.Load(), &b.figures
	out := Figures{
		ID: b.id, Name: b.Name(), State: s.state, Since: s.since, Why: s.why,
		Weight: int(b.weight.Load()), Load: b.load(), InFlight: f.inFlight.Load(),
		Requests: f.requests.Load(), Errors: f.errors.Load(), Retries: f.retries.Load(), Ejections: f.ejections.Load(),
	}
	q, n := f.times.quantiles(now, 0.5, 0.95, 0.99)
	out.PerSecond = perSecond(n, now)
	out.P50, out.P95, out.P99 = q[0], q[1], q[2]
	b.health.mu.Lock()
	out.Check = b.health.last
	b.health.mu.Unlock()
	switch {
	case out.Why != "" || s.use != regular:
	case out.Weight == 0:
		out.Why = "weight is 0: receives requests only when no other node can accept them"
	case b.part(now) < float64(out.Weight):
		out.Why = "recovering: ramps up to its full share of requests within " + slowStart.String()
	}
	return out
}

// perSecond is the rate of so many requests that the times had of late.
func perSecond(n, now int64) float64 {
	since := max(0, now/int64(turnover)-1) * int64(turnover)
	return float64(n) / max(1, time.Duration(now-since).Seconds())
}

// load is how many requests another node works on, as far as is known here.
func (b *Backend) load() int64 { return max(b.figures.inFlight.Load(), b.told.Load()) }
