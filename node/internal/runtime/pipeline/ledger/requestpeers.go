package ledger

import (
	"context"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
)

// requestsPath is the peer route that returns the [activeRuns] of a fingerprint.
const requestsPath = "/integrations/requests"

const (
	senderPatience = 400 * time.Millisecond // no sender is known to have given up sooner
	departureDelay = 500 * time.Millisecond // until a node knows that one has
)

// activeRuns has the runs that a node is processing or has yet to store, by key.
type activeRuns map[string]activeRun

type activeRun struct {
	SenderWaits bool `json:"sender_waits"`
	IsSlow      bool `json:"is_slow"` // its sender may just have given up
}

// isAnotherOrder reports whether an identical request that arrived at a time is not the retry of the run. A retry can
// arrive before the disconnect that has caused it.
func (r activeRun) isAnotherOrder(arrived time.Time) bool {
	return r.SenderWaits && (!r.IsSlow || time.Since(arrived) > departureDelay)
}

// activeRequest is an attempt at a synchronous request on this node.
type activeRequest struct {
	key         string
	senderWaits func() bool
	arrived     time.Time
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
			runs[key] = activeRun{}
		}
	}
	for _, r := range l.requests[fingerprint] {
		runs[r.key] = activeRun{SenderWaits: r.senderWaits(), IsSlow: time.Since(r.arrived) > senderPatience}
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
