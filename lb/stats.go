package lb

import (
	"slices"
	"sync/atomic"
	"time"
)

// backendCounters holds the request metrics of a backend.
type backendCounters struct {
	requests  atomic.Int64
	inFlight  atomic.Int64 // forwarded by this node; the concurrency limiter counts local requests
	errors    atomic.Int64
	retries   atomic.Int64
	ejections atomic.Int64
	latency   histogram
}

// observe records a completed request. Times are on the balancer's clock.
func (c *backendCounters) observe(now, start int64) {
	c.requests.Add(1)
	c.latency.add(now, time.Duration(now-start))
}

// Figures holds a backend's statistics since the balancer was created, and a snapshot of its state.
type Figures struct {
	ID     string // [Remote].ID, or [Config].ID for this node
	Name   string
	Local  bool // the backend is this node
	State  State
	Since  time.Time // when the state was entered
	Why    string    // why it receives fewer requests than its weight implies; otherwise empty
	Weight int
	Load   int64 // requests in flight on it from all senders, as last known
	Check  Check // latest health check; remote backends only

	InFlight  int64 // sent by this node
	Requests  int64
	PerSecond float64 // recent request rate
	Errors    int64   // requests that the node failed to complete
	Retries   int64   // requests that it received after another node failed them
	Ejections int64

	// Percentiles of recent latency, as upper bounds.
	P50, P95, P99 time.Duration
}

// Sends reports whether any request that this node forwarded to the node with the given ID is still in flight.
func (b *Balancer) Sends(id string) bool {
	return slices.ContainsFunc(b.remoteBackends(), func(be *Backend) bool { return be.id == id && be.figures.inFlight.Load() > 0 })
}

// Backends returns the statistics of all backends, the local one first.
func (b *Balancer) Backends() []Figures {
	now := b.clock()
	out := []Figures{b.local.snapshot(now)}
	out[0].Local, out[0].InFlight, out[0].Load = true, b.gate.inFlight.Load(), b.gate.inFlight.Load()
	for _, be := range b.remoteBackends() {
		out = append(out, be.snapshot(now))
	}
	return out
}

// snapshot returns the backend's current state and statistics.
func (b *Backend) snapshot(now int64) Figures {
	s, f := b.standing.Load(), &b.figures
	out := Figures{
		ID: b.id, Name: b.Name(), State: s.state, Since: s.since, Why: s.why,
		Weight: int(b.weight.Load()), Load: b.remoteLoad(), InFlight: f.inFlight.Load(),
		Requests: f.requests.Load(), Errors: f.errors.Load(), Retries: f.retries.Load(), Ejections: f.ejections.Load(),
	}
	q, n := f.latency.quantiles(now, 0.5, 0.95, 0.99)
	out.PerSecond = requestRate(n, now)
	out.P50, out.P95, out.P99 = q[0], q[1], q[2]
	b.health.mu.Lock()
	out.Check = b.health.lastCheck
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

// requestRate returns requests per second, given the number of samples in the latency histogram. now is
// on the balancer's clock.
func requestRate(sampleCount, now int64) float64 {
	since := max(0, now/int64(histogramWindow)-1) * int64(histogramWindow)
	return float64(sampleCount) / max(1, time.Duration(now-since).Seconds())
}

// remoteLoad estimates the number of requests in flight on a remote backend. It is the larger of two counts:
// this node's unfinished requests to the backend, and the load that the backend last reported.
func (b *Backend) remoteLoad() int64 { return max(b.figures.inFlight.Load(), b.told.Load()) }
