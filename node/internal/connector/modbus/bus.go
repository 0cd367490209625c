package modbus

import (
	"context"
	"slices"
	"sync"
	"time"

	"signalbox.internal/odb/backoff"
)

// bus decides whose turn it is among the requests for the units of a gateway or line: first the
// writes, then the reads, each in the order of arrival.
type bus struct {
	units  units
	probes chan struct{} // admits one poll of a failing unit, so that working units have turns between them

	mu      sync.Mutex
	free    int // turns
	waiting []*waiter
	ended   time.Time     // of the last request
	pause   time.Duration // that its connection requires
}

type waiter struct {
	write bool
	turn  chan struct{}
}

func newBus(concurrent int) *bus {
	return &bus{free: concurrent, probes: make(chan struct{}, 1), units: units{byID: map[byte]*unitHealth{}}}
}

// acquire waits for a turn and then for the pause. It returns false if ctx ends first.
func (b *bus) acquire(ctx context.Context, write bool, pause time.Duration) bool {
	w := &waiter{write, make(chan struct{})}
	b.mu.Lock()
	b.waiting = append(b.waiting, w)
	b.dispatch()
	b.mu.Unlock()
	select {
	case <-w.turn:
		if backoff.Sleep(ctx, b.remaining(pause)) {
			return true
		}
	case <-ctx.Done():
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if i := slices.Index(b.waiting, w); i >= 0 {
		b.waiting = slices.Delete(b.waiting, i, i+1)
	} else {
		b.free++
		b.dispatch()
	}
	return false
}

func (b *bus) remaining(pause time.Duration) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	return time.Until(b.ended.Add(max(pause, b.pause)))
}

func (b *bus) release(pause time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.free, b.ended, b.pause = b.free+1, time.Now(), pause
	b.dispatch()
}

// dispatch requires the lock.
func (b *bus) dispatch() {
	if b.free == 0 || len(b.waiting) == 0 {
		return
	}
	next := max(slices.IndexFunc(b.waiting, func(w *waiter) bool { return w.write }), 0)
	close(b.waiting[next].turn)
	b.free, b.waiting = b.free-1, slices.Delete(b.waiting, next, next+1)
}
