package floating

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
	"signalbox.internal/odb/syserr"
)

// promise is this node's time-limited commitment to another node not to take the floating address,
// regardless of the lease. Promises let a node hold the address while the ODB is unavailable.
type promise struct {
	id, name string // of the node that received the promise
	until    time.Time
}

// active reports whether the promise has not expired yet.
func (p promise) active() bool { return time.Until(p.until) > 0 }

// peerRequest identifies the node that requests a promise or has released the address. A node
// without the ODB repeats its request periodically.
type peerRequest struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// promiseResponse tells a node whether its request to hold the floating address without the lease
// was granted.
type promiseResponse struct {
	Granted bool `json:"left"` // the address is promised to the requester for one lease term
}

// Handle registers the routes that other nodes call.
func (f *Floating) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST /floating/leave", peer.Take(f.handlePromise))
	mux.HandleFunc("POST /floating/free", peer.Take(f.handleRelease))
}

// handlePromise handles another node's request to hold the address without the lease. It grants the
// request unless this node holds the address, is about to hold it, has promised it to a third node,
// or could acquire it through the ODB, in which case the lease decides.
func (f *Floating) handlePromise(_ context.Context, q peerRequest) (promiseResponse, error) {
	byODB := f.hasODB() && f.isEligible()
	f.mu.Lock()
	defer f.mu.Unlock()
	heldLocally := f.assigned || f.heldLease != nil || time.Until(f.grantedUntil) > 0
	promisedElsewhere := f.promised.active() && f.promised.id != q.ID
	winsTie := f.requesting && f.cfg.ID < q.ID // breaks the tie between concurrent requests
	if byODB || heldLocally || promisedElsewhere || winsTie {
		return promiseResponse{}, nil
	}
	f.promised = promise{q.ID, q.Name, time.Now().Add(f.timing.leaseTTL)}
	return promiseResponse{Granted: true}, nil
}

// handleRelease handles the notification that another node has released the address.
func (f *Floating) handleRelease(_ context.Context, q peerRequest) (struct{}, error) {
	delay := f.requestDelay()
	f.mu.Lock()
	if f.promised.id == q.ID {
		f.promised = promise{}
	}
	f.vacantSince = time.Now().Add(-delay)
	f.mu.Unlock()
	f.elector.Hint()
	return struct{}{}, nil
}

// handOver releases the lease l, unless l is the zero value, and notifies the other nodes that the address is
// free, so that one of them acquires it immediately.
func (f *Floating) handOver(l odb.Lease) {
	ctx, cancel := context.WithTimeout(context.Background(), f.timing.leaseTTL/4)
	defer cancel()
	if l.Name != "" {
		if err := f.cfg.Leases.ReleaseLease(ctx, l); err != nil {
			f.log.DebugContext(ctx, "cannot release floating address lease; it will expire", "error", err)
		}
	}
	callPeers[struct{}](ctx, f, "/floating/free")
}

// peerResult is the outcome of a call to another node.
type peerResult[T any] struct {
	response T
	err      error
}

// callPeers calls path on all other nodes, including those that are considered down.
func callPeers[T any](ctx context.Context, f *Floating, path string) []peerResult[T] {
	others := slices.DeleteFunc(f.cfg.Nodes.Views(), func(v member.View) bool { return v.Local })
	out := make([]peerResult[T], len(others))
	var calls sync.WaitGroup
	for i, v := range others {
		calls.Go(func() {
			out[i].err = f.cfg.Nodes.Call(ctx, peer.TargetOf(v), path, peerRequest{f.cfg.ID, f.cfg.Node}, &out[i].response)
		})
	}
	calls.Wait()
	return out
}

// requestPromises asks all other nodes to let this node hold the address, and reports whether all consent. A
// refused connection counts as consent: that node is not running, and after it starts, it waits one lease term
// before it acquires the address. A node that does not respond counts as consenting only if ignoreUnresponsive is set.
func (f *Floating) requestPromises(ctx context.Context, ignoreUnresponsive bool) bool {
	ctx, cancel := context.WithTimeout(ctx, f.timing.leaseTTL/4)
	defer cancel()
	for _, r := range callPeers[promiseResponse](ctx, f, "/floating/leave") {
		switch {
		case r.err == nil && !r.response.Granted:
			return false
		case r.err == nil, syserr.Is(r.err, syserr.ConnectionRefused):
		case !ignoreUnresponsive:
			return false
		}
	}
	return true
}
