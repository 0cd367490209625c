package lb

import (
	"context"
	"net"
	"time"

	"signalbox.internal/lb/upstream"
)

// idleConnTimeout is how long an idle connection to another node stays open.
const idleConnTimeout = time.Minute

// Remote describes another node and how to reach it.
type Remote struct {
	ID, Name string                                  // ID is stable; Name is for display
	Dial     func(context.Context) (net.Conn, error) // connects to the node's handler for forwarded requests
	Weight   int                                     // normally 100; with 0 it is used only as a last resort
	State    State                                   // its assigned state, or Down if it is known to be gone
	Why      string                                  // why it is not Up, for display
}

// SetRemotes replaces the set of other nodes. Nodes that remain keep their health state and
// statistics; requests in flight to removed nodes are aborted.
func (b *Balancer) SetRemotes(remotes []Remote) {
	b.changing.Lock()
	defer b.changing.Unlock()
	known := map[string]*Backend{}
	for _, be := range b.remoteBackends() {
		known[be.id] = be
	}
	next := append(make([]*Backend, 0, 1+len(remotes)), b.local)
	for _, r := range remotes {
		be := known[r.ID]
		if be == nil {
			be = newBackend(r.ID, r.Name, b.now)
			b.signCookies(be)
			be.health.reportedState = Up // until it reports otherwise
			be.pool = upstream.New(upstream.Config{Dial: be.connect, IdleFor: idleConnTimeout})
		}
		delete(known, r.ID)
		dial := dialer(r.Dial)
		be.dial.Store(&dial)
		be.name.Store(&r.Name)
		be.weight.Store(int64(max(0, r.Weight)))
		be.setMemberState(b.clock(), r.State, r.Why)
		next = append(next, be)
	}
	b.backends.Store(&next)
	select {
	case b.changed <- struct{}{}:
	default:
	}
	for _, removed := range known {
		removed.pool.Close()
		removed.flights.abortAll()
	}
}

// allBackends returns the local backend followed by the remote backends. The slice must not be
// modified.
func (b *Balancer) allBackends() []*Backend { return *b.backends.Load() }

// remoteBackends returns the backends of all other nodes.
func (b *Balancer) remoteBackends() []*Backend { return b.allBackends()[1:] }
