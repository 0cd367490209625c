package replica

import (
	"context"
	"fmt"
	"sync"
)

// stopper stops an instance permanently after a local failure or an unknown command. Once stop has
// returned, nothing that the instance sends reaches another member.
type stopper struct {
	disconnect func()        // closes raft's connections
	done       chan struct{} // closed when it has stopped

	mu  sync.Mutex
	err error
}

func newStopper(disconnect func()) *stopper {
	return &stopper{disconnect: disconnect, done: make(chan struct{})}
}

// stop stops the instance. Only the first error is retained.
func (s *stopper) stop(cause error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err != nil {
		return
	}
	if isCorrupt(cause) { // not wrapped: callers would take its kind, Invalid, as a rejection of their data
		cause = fmt.Errorf("%w: %s", errSuspectedDamage, cause.Error())
	}
	s.err = cause
	s.disconnect()
	close(s.done)
}

// stopped returns why the instance has stopped, or nil if it is running.
func (s *stopper) stopped() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// context returns a context that is canceled when the instance stops.
func (s *stopper) context() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() { // exits with ctx
		select {
		case <-s.done:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}
