package feature

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	watchInterval = 500 * time.Millisecond
	watchTimeout  = 2 * time.Second
)

// Watch follows whether a member lacks a capability, for callers that cannot wait for the ODB. It stops
// checking once every member supports it.
type Watch struct {
	Gate       func() Gate
	Capability string

	first     sync.Once
	lacking   atomic.Bool
	supported atomic.Bool
}

// Lacking reports whether a member is known to lack the capability.
func (w *Watch) Lacking() bool { return w.lacking.Load() }

// Apply makes the first check precede the node's first request.
func (w *Watch) Apply(ctx context.Context, _ *odb.Snapshot) []odb.Problem {
	w.first.Do(func() { w.check(ctx) })
	return nil
}

// Run repeats the check until ctx ends.
func (w *Watch) Run(ctx context.Context) error {
	for !w.supported.Load() && backoff.Sleep(ctx, watchInterval) {
		w.check(ctx)
	}
	<-ctx.Done()
	return nil
}

func (w *Watch) check(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, watchTimeout)
	defer cancel()
	peers, err := w.Gate().peers(ctx)
	if err != nil {
		return // the last result stands
	}
	pending := func(p peer) bool { return p.pendingReason() != "" }
	lacks := func(p peer) bool { return !pending(p) && !slices.Contains(p.featureHashes, featureHash(w.Capability)) }
	lacking := slices.ContainsFunc(peers, lacks)
	w.lacking.Store(lacking)
	w.supported.Store(!lacking && !slices.ContainsFunc(peers, pending))
}
