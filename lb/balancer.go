// Package lb takes every request of the traffic port and hands it to a server
// that can answer it.
//
// It offers [Balancer], an [http.Handler] that gives each request a correlation
// id and a believable client address, refuses what is malformed, admits no more
// requests at a time than the limits say, answers the health path, and drains.
// What it refuses it counts by reason.
//
// A [Backend] is the server of this very process, which is called as a function, or
// another node of the cluster, reached by lb/upstream. The package routes by no path
// (node/internal/traffic/channel does), writes no error document (the caller hands in how), and does not
// find out who the other nodes are: it is told.
package lb

import (
	"cmp"
	"crypto/rand"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// PingPath is the health path, which no channel can have.
const PingPath = "/signalbox/ping"

// Limits are the settings that may change while the balancer runs. A value in force is
// never changed in place.
type Limits struct {
	MaxInFlight    int            // most requests at a time; 0 means no limit
	QueueFor       time.Duration  // how long a request beyond that waits for its turn
	MaxPerSource   int            // most requests at a time of one address; 0 means no limit
	TrustedProxies []netip.Prefix // peers whose X-Forwarded-For is believed
	Policy         Policy         // which node gets a request
	CheckEvery     time.Duration  // how often each other node is asked how it is; 0: DefaultCheckEvery
	CheckTimeout   time.Duration  // how long it may take to say so; 0: DefaultCheckTimeout
}

// Route is what is special about a request, by what it asks for.
type Route struct {
	Policy   *Policy // nil: the balancer's
	Priority Priority
	Resend   bool // with an Idempotency-Key it may be sent again to another node, whatever its method
}

// Config is what a balancer needs.
type Config struct {
	Local http.Handler // the server of this node; required
	ID    string       // of this node, as others have it in Remote.ID
	// Keys returns the secrets that all nodes share for the cookies of Sticky: the first makes
	// them, all are believed. It is asked every second. nil: one of this process.
	Keys func() [][32]byte
	// Refuse answers a request that goes to no server. It is called with a status
	// of 400 or more and a code that never changes its meaning; a retryAfter above
	// 0 belongs into Retry-After. Required.
	Refuse func(w http.ResponseWriter, r *http.Request, status int, code, detail string, retryAfter time.Duration)
	Limits func() *Limits            // asked at each request, so it must be quick; required
	Route  func(*http.Request) Route // asked at each request; nil: nothing is special
	// Rewrite is called for a request whose path is rejected. If it changes the URL and returns true,
	// the new path is validated instead. nil rewrites nothing.
	Rewrite func(*http.Request) bool
	// Trip is asked for whoever wants to know of a request that another node is to answer; it
	// may say nil, and be nil.
	Trip  func(*http.Request, *Record) Trip
	About func() Status // revision and version, which other nodes are told; nil: neither
	Log   *slog.Logger  // nil means slog.Default()
	Now   func() time.Time
}

// Balancer is the handler of the traffic port. It changes the request that it is
// given: correlation id, forwarding headers and RemoteAddr are put right in place.
type Balancer struct {
	refuse  func(w http.ResponseWriter, r *http.Request, status int, code, detail string, retryAfter time.Duration)
	limits  func() *Limits
	route   func(*http.Request) Route
	rewrite func(*http.Request) bool
	trip    func(*http.Request, *Record) Trip
	about   func() Status
	log     *slog.Logger
	now     func() time.Time
	keys    func() [][32]byte
	epoch   time.Time    // from which the clock counts
	cores   atomic.Int64 // see localFirstLimit

	local   *Backend
	gate    gate
	sources sourceLimiter
	refused [refusals]atomic.Int64
	running activeRequests

	listener atomic.Pointer[func(*Record)]
	handover atomic.Pointer[handover] // nil until Quiesce

	changing sync.Mutex                 // held by SetRemotes
	backends atomic.Pointer[[]*Backend] // see all
	changed  chan struct{}              // for Run
	turns    strideScheduler
	budget   retryBudget
	panics   atomic.Bool // ejected nodes get their part
}

// New returns a balancer whose local backend is down: requests get 503 until
// [Backend.SetState] says that it is up.
func New(cfg Config) (*Balancer, error) {
	switch {
	case cfg.Local == nil:
		return nil, errors.New("balancer config: the local handler is missing")
	case cfg.Refuse == nil:
		return nil, errors.New("balancer config: the rejection handler is missing")
	case cfg.Limits == nil:
		return nil, errors.New("balancer config: the limits are missing")
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.About == nil {
		cfg.About = func() Status { return Status{} }
	}
	b := &Balancer{
		refuse: cfg.Refuse, limits: cfg.Limits, route: cfg.Route, rewrite: cfg.Rewrite, trip: cfg.Trip, about: cfg.About, now: cfg.Now, keys: cfg.Keys,
		log:   cmp.Or(cfg.Log, slog.Default()).With("component", "lb"),
		local: newBackend(cfg.ID, "local", cfg.Now),
		epoch: time.Now(), changed: make(chan struct{}, 1),
	}
	if b.keys == nil {
		var own [32]byte
		_, _ = rand.Read(own[:]) // never fails: the program ends instead
		b.keys = func() [][32]byte { return [][32]byte{own} }
	}
	b.signCookies(b.local)
	b.budget.balance.Store(retryReserve * requestsPerRetry)
	b.local.handler = cfg.Local
	b.backends.Store(&[]*Backend{b.local})
	b.cores.Store(localFirstLimit())
	b.gate.idle.L = &b.gate.mu
	return b, nil
}

// clock returns the time since the balancer was made, in nanoseconds.
func (b *Balancer) clock() int64 { return int64(time.Since(b.epoch)) }

// Local returns the backend that is this process.
func (b *Balancer) Local() *Backend { return b.local }

// ServeHTTP answers one request, by a backend or with a refusal.
func (b *Balancer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if to := b.listener.Load(); to != nil {
		b.serveRecorded(w, r, *to)
		return
	}
	b.serve(w, r)
}

func (b *Balancer) serve(w http.ResponseWriter, r *http.Request) {
	limits := b.limits()
	dropHopByHop(r.Header)
	dropHopHeaders(r.Header)
	cid := identify(r.Header)
	w.Header()[cidHeader] = cid
	why, detail := checkTarget(r)
	if why == refusedPath && b.rewrite != nil && b.rewrite(r) {
		why, detail = checkTarget(r)
	}
	if why != admitted {
		if why == refusedMethod {
			w.Header()["Allow"] = []string{"GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS"}
		}
		b.turnAway(w, r, why, detail)
		return
	}
	placeClient(r, limits.TrustedProxies)
	if r.URL.Path == PingPath {
		b.ping(w, r)
		return
	}
	if limits.MaxPerSource > 0 {
		source := sourceKey(r.RemoteAddr)
		if !b.sources.acquire(source, limits.MaxPerSource) {
			b.turnAway(w, r, refusedSource, "")
			return
		}
		defer b.sources.release(source)
	}
	if t, ok := w.(*recorder); ok {
		b.running.add(t)
	}
	b.deliver(w, r, limits) //nolint:contextcheck // the request brings it
}

// ping answers the health path, past all limits: a full node is not a dead one.
func (b *Balancer) ping(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		w.Header()["Allow"] = []string{"GET, HEAD"}
		b.turnAway(w, r, refusedMethod, "the health endpoint accepts only GET and HEAD")
		return
	}
	if why := b.localRejection(); why != admitted {
		b.turnAway(w, r, why, "")
		return
	}
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Set("Cache-Control", "no-store")
	_, _ = w.Write([]byte("{\"pong\":true}\n"))
}

// turnAway refuses a request and counts it.
func (b *Balancer) turnAway(w http.ResponseWriter, r *http.Request, why refusal, detail string) {
	b.refused[why].Add(1)
	k := refusalKinds[why]
	if t, ok := w.(*recorder); ok {
		t.record.End = k.code
	}
	if why == refusedDraining {
		w.Header()["Connection"] = []string{"close"} // the client's next request finds another node
	}
	b.refuse(w, r, k.status, k.code, cmp.Or(detail, k.detail), k.retryAfter)
}
