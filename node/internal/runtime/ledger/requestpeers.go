package ledger

import (
	"context"
	"net/http"
	"slices"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
)

// requestsPath is the peer route that returns the [activeRuns] of a fingerprint.
const requestsPath = "/integrations/requests"

// activeRuns has the keys of the runs that a node is processing or has yet to store. The value is true
// while the sender waits for the response.
type activeRuns map[string]bool

// activeRequest is an attempt at a synchronous request on this node.
type activeRequest struct {
	key         string
	senderWaits func() bool
}

// Handle registers the route that other nodes call.
func (l *Ledger) Handle(mux *http.ServeMux) {
	mux.Handle("POST "+requestsPath, peer.Take(func(_ context.Context, fingerprint string) (activeRuns, error) {
		return l.localRuns(fingerprint), nil
	}))
}

// activate makes an attempt one of the [activeRuns] until the returned function is called.
func (l *Ledger) activate(fingerprint string, r *activeRequest) (deactivate func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests[fingerprint] = append(l.requests[fingerprint], r)
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.requests[fingerprint] = slices.DeleteFunc(l.requests[fingerprint], func(other *activeRequest) bool { return other == r })
		if len(l.requests[fingerprint]) == 0 {
			delete(l.requests, fingerprint)
		}
	}
}

func (l *Ledger) localRuns(fingerprint string) activeRuns {
	l.mu.Lock()
	defer l.mu.Unlock()
	runs := activeRuns{}
	for key, p := range l.unsaved {
		if p.request != nil && p.request.fingerprint == fingerprint {
			runs[key] = false
		}
	}
	for _, r := range l.requests[fingerprint] {
		runs[r.key] = r.senderWaits()
	}
	return runs
}

// runsOn asks a node for its active runs. known is false while it neither responds nor counts as down.
func (l *Ledger) runsOn(ctx context.Context, node, fingerprint string) (runs activeRuns, known bool) {
	if node == l.cfg.Node {
		return l.localRuns(fingerprint), true
	}
	view, isMember := l.cfg.Nodes.View(node)
	if !isMember || view.State == cluster.Down {
		return nil, true
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	err := l.cfg.Nodes.Ask(ctx, view, requestsPath, fingerprint, &runs)
	// A node that has not been seen since this one started will never count as down.
	return runs, err == nil || view.State == cluster.Unknown
}
