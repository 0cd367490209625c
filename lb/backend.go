package lb

import (
	"context"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"signalbox.internal/lb/upstream"
)

// State is what a balancer knows of a backend.
type State string

// The states of backends. An Up one gets requests, a Down one at most those that no other takes.
const (
	Up          State = "up"
	Down        State = "down"        // not ready, or gone
	Draining    State = "draining"    // ends what it has and takes nothing new
	Maintenance State = "maintenance" // out of rotation until somebody says otherwise
)

// usualWeight is the weight of a node that nobody gave another.
const usualWeight = 100

// Backend is a node that can answer requests: this one, or another.
type Backend struct {
	id       string
	name     atomic.Pointer[string]
	place    uint64 // of the id, for policies that go by a hash
	now      func() time.Time
	standing atomic.Pointer[standing]
	weight   atomic.Int64
	figures  backendCounters
	marks    atomic.Pointer[[]string] // what means it in a cookie: the first is given, all are believed

	handler http.Handler // of this process; nil for another node

	// Of another node only.
	pool     *upstream.Pool
	dial     atomic.Pointer[dialer]
	health   health
	flights  inFlightSet
	heard    atomic.Int64  // when it last answered a request, by the balancer's clock
	told     atomic.Int64  // requests in flight there, as the node last told
	rising   atomic.Int64  // since when it recovers, by the balancer's clock; 0: it does not
	trial    atomic.Bool   // a request tries whether an ejected node works again
	troubled atomic.Bool   // it failed requests, and none went well since
	full     atomic.Int64  // until when it gets only what no other takes, by the balancer's clock
	wake     chan struct{} // it is to be checked now

	pass float64 // how far it is with its turns; belongs to the balancer's turns
}

// standing is what follows from all that is known of a backend. It is replaced, never changed.
type standing struct {
	state State
	since time.Time // of the state
	why   string    // it gets nothing, or less, for people
	use   use
	until int64 // an ejection ends, by the balancer's clock

	yields bool // see [Backend.Yield]
}

// use says which requests a backend gets.
type use int

const (
	barred  use = iota // none
	spare              // those that no other takes
	ejected            // so, and one now and then to see whether it works again
	regular            // its part
)

// dialer connects to another node.
type dialer func(context.Context) (net.Conn, error)

func newBackend(id, name string, now func() time.Time) *Backend {
	b := &Backend{id: id, place: hashText(id), now: now, wake: make(chan struct{}, 1)}
	b.name.Store(&name)
	b.standing.Store(&standing{state: Down, since: now()})
	b.weight.Store(usualWeight)
	return b
}

// Name returns the backend's name; "local" is this process.
func (b *Backend) Name() string { return *b.name.Load() }

// State returns the state of this moment.
func (b *Backend) State() State { return b.standing.Load().state }

// Since returns when the state began.
func (b *Backend) Since() time.Time { return b.standing.Load().since }

// SetState changes the state of the local backend; setting the same again keeps its
// beginning.
func (b *Backend) SetState(s State) {
	next := standing{state: s}
	if s == Up {
		next.use = regular
	}
	b.stand(next)
}

// Yield sets the local backend down in favor of the other nodes. Unlike with SetState, it is up
// again as soon as a request reaches none of them.
func (b *Backend) Yield() { b.stand(standing{state: Down, yields: true}) }

// resume sets the backend up if it has yielded.
func (b *Backend) resume() {
	if old := b.standing.Load(); old.yields {
		b.standing.CompareAndSwap(old, &standing{state: Up, since: b.now(), use: regular})
	}
}

// SetWeight changes the part that the local backend has of the work: 100 is usual; with 0
// it works only while no other node does.
func (b *Backend) SetWeight(w int) { b.weight.Store(int64(max(0, w))) }

// stand puts a standing into force and returns the one before it.
func (b *Backend) stand(next standing) standing {
	for {
		old := b.standing.Load()
		next.since = old.since
		if next.state != old.state {
			next.since = b.now()
		}
		if next == *old || b.standing.CompareAndSwap(old, &next) {
			return *old
		}
	}
}

// part returns the weight that counts now: a node that recovers takes more by and by.
func (b *Backend) part(now int64) float64 {
	w := float64(b.weight.Load())
	since := b.rising.Load()
	if since == 0 || w == 0 {
		return w
	}
	risen := float64(now-since) / float64(slowStart)
	if risen >= 1 {
		b.rising.CompareAndSwap(since, 0)
		return w
	}
	return w * max(risen, slowStartMinShare)
}

// connect dials the node where it is now.
func (b *Backend) connect(ctx context.Context) (net.Conn, error) { return (*b.dial.Load())(ctx) }
