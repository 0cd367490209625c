package lb

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
)

// Method is a load-balancing algorithm. All methods respect backend weights.
type Method int

// The load-balancing methods.
const (
	RoundRobin    Method = iota // each backend in turn
	LeastRequests               // the less loaded of two random backends
	Random                      // a random backend
	Hash                        // by a hash of client address, header or cookie; skips overloaded backends
	Sticky                      // the client's previous backend, from a signed cookie
)

// Policy determines which backend receives a request.
type Policy struct {
	Method Method
	Header string // header whose value is the key for Hash
	Cookie string // cookie whose value is that key if Header is empty; the default key is the client address
	// Spread disables the preference for the local node: Method applies even while this node has a free core.
	// The Hash and Sticky methods never prefer the local node.
	Spread bool
}

// hasAffinity reports whether the policy sends related requests to the same node.
func (p *Policy) hasAffinity() bool { return p.Method == Hash || p.Method == Sticky }

// candidate is an eligible backend with its current effective weight.
type candidate struct {
	*Backend
	share float64 // effective weight: reduced during slow start
}

// chooseBackend picks a backend that has not yet been tried for the request. It returns nil if no
// backend is left, or if only last-resort backends are left and this node is up.
func (b *Balancer) chooseBackend(d *dispatch) *Backend {
	var buf [2][8]candidate
	preferred, lastResorts := buf[0][:0], buf[1][:0]
	now := b.clock()
	d.chosenAt = now
	for _, be := range b.allBackends() {
		s := be.standing.Load()
		if s.use == barred || slices.Contains(d.tried, be) {
			continue
		}
		c := candidate{be, be.part(now)}
		switch {
		case s.use == regular && c.share > 0 && now >= be.full.Load():
			preferred = append(preferred, c)
		case s.use == ejected && d.canProbeEjected(now-s.until) && be.trial.CompareAndSwap(false, true):
			d.probesEjected = true
			return be
		case s.use == ejected && b.panics.Load():
			preferred = append(preferred, c)
		default:
			lastResorts = append(lastResorts, c)
		}
	}
	switch {
	case len(preferred) > 0:
		return b.pickByPolicy(d, preferred)
	case len(lastResorts) == 0 || b.localRejection() == admitted:
		return nil
	}
	return lastResorts[rand.IntN(len(lastResorts))].Backend // no weights to go by
}

// pickByPolicy selects a candidate with the request's load-balancing method. candidates must not be
// empty.
func (b *Balancer) pickByPolicy(d *dispatch, candidates []candidate) *Backend {
	switch d.policy.Method {
	case LeastRequests:
		return b.pickLeastLoaded(candidates)
	case Random:
		return pickRandom(candidates)
	case Hash:
		return b.pickByHash(candidates, hashText(d.policy.hashKey(d.r)))
	case Sticky:
		if be := b.pickByCookie(candidates, d.r); be != nil {
			return be
		}
		be := b.turns.next(candidates)
		d.cookie = b.cookieFor(be, d.r)
		return be
	default:
		return b.turns.next(candidates)
	}
}

// strideScheduler implements weighted round robin by stride scheduling. Each backend has a virtual
// time, called its pass. The backend with the lowest pass is picked, and its pass then advances by
// the inverse of its weight.
type strideScheduler struct {
	mu   sync.Mutex
	pass float64 // of the backend that was picked last
}

// next picks the candidate whose turn it is: the one with the lowest virtual time (its pass field). It advances
// that time by the inverse of the candidate's effective weight.
func (s *strideScheduler) next(candidates []candidate) *Backend {
	s.mu.Lock()
	defer s.mu.Unlock()
	first := candidates[0]
	for _, c := range candidates {
		c.pass = min(c.pass, s.pass+1/c.share) // in case its share has grown
		if c.pass < first.pass {
			first = c
		}
	}
	s.pass = max(s.pass, first.pass) // an absent backend accumulates no turns
	first.pass = s.pass + 1/first.share
	return first.Backend
}

// pickLeastLoaded draws two candidates at random and returns the candidate with the lower ratio of
// load to weight.
func (b *Balancer) pickLeastLoaded(candidates []candidate) *Backend {
	if len(candidates) == 1 {
		return candidates[0].Backend
	}
	i, k := rand.IntN(len(candidates)), rand.IntN(len(candidates)-1)
	if k >= i {
		k++
	}
	x, y := candidates[i], candidates[k]
	if float64(b.loadOf(y.Backend)+1)*x.share < float64(b.loadOf(x.Backend)+1)*y.share {
		return y.Backend
	}
	return x.Backend
}

// pickRandom returns a random candidate, with a probability proportional to its weight.
func pickRandom(candidates []candidate) *Backend {
	total := 0.0
	for _, c := range candidates {
		total += c.share
	}
	at := rand.Float64() * total
	for _, c := range candidates {
		if at -= c.share; at < 0 {
			return c.Backend
		}
	}
	return candidates[len(candidates)-1].Backend
}

// loadOf returns an estimate of the number of requests in flight on a local or remote backend.
func (b *Balancer) loadOf(be *Backend) int64 {
	if be == b.local {
		return b.gate.inFlight.Load()
	}
	return be.remoteLoad()
}

// hashKey returns the value that the Hash method hashes: the configured header or cookie, or else
// the client's IP address.
func (p *Policy) hashKey(r *http.Request) string {
	switch {
	case p.Header != "":
		if v := r.Header.Get(p.Header); v != "" {
			return v
		}
	case p.Cookie != "":
		if c, err := r.Cookie(p.Cookie); err == nil && c.Value != "" {
			return c.Value
		}
	}
	return stripPort(r.RemoteAddr)
}
