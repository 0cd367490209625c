package consumer

import (
	"context"
	"sync"
)

// gate is an open/closed state that goroutines can wait on. The manager polls a condition and sets the
// gate, so that channels need no timers of their own. The zero value is a closed gate.
type gate struct {
	mu     sync.Mutex
	open   context.Context // nil while closed
	cancel context.CancelFunc
	opened chan struct{} // nil unless a caller is waiting
}

func (g *gate) set(open bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case open && g.open == nil:
		g.open, g.cancel = context.WithCancel(context.Background())
		if g.opened != nil {
			close(g.opened)
			g.opened = nil
		}
	case !open && g.open != nil:
		g.cancel()
		g.open = nil
	}
}

// enter checks the gate without blocking. If the gate is open, it returns whileOpen, which is canceled with
// cause when the gate closes, and exit, which the caller must call. Otherwise only opened is non-nil; it
// signals when the gate opens.
func (g *gate) enter(ctx context.Context, cause error) (whileOpen context.Context, exit func(), opened <-chan struct{}) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.open == nil {
		if g.opened == nil {
			g.opened = make(chan struct{})
		}
		return nil, nil, g.opened
	}
	whileOpen, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(g.open, func() { cancel(cause) }) //nolint:contextcheck // either of the two cancels it
	return whileOpen, func() { stop(); cancel(nil) }, nil
}

// signal sends on c without blocking. With capacity 1, repeated signals are coalesced.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// closed reports, without blocking, whether c is closed.
func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
