package level

import (
	"context"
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

// Watch follows whether the upgrade is complete, for callers that cannot wait for the ODB. It stops checking once
// it is.
type Watch struct {
	Gate func() Gate

	first     sync.Once
	upgrading atomic.Bool
	complete  atomic.Bool
}

// Upgrading reports whether a member is known to have an earlier release.
func (w *Watch) Upgrading() bool { return w.upgrading.Load() }

// Apply makes the first check precede the node's first request.
func (w *Watch) Apply(ctx context.Context, _ *odb.Snapshot) []odb.Problem {
	w.first.Do(func() { w.check(ctx) })
	return nil
}

// Run repeats the check until ctx ends.
func (w *Watch) Run(ctx context.Context) error {
	for !w.complete.Load() && backoff.Sleep(ctx, watchInterval) {
		w.check(ctx)
	}
	<-ctx.Done()
	return nil
}

func (w *Watch) check(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, watchTimeout)
	defer cancel()
	older, joining, err := w.Gate().awaited(ctx)
	if err != nil {
		return // the last result stands
	}
	w.upgrading.Store(len(older) > 0)
	w.complete.Store(len(older)+len(joining) == 0)
}
