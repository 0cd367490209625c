package replica

import (
	"context"
	"fmt"
	"sync"
)

// brake stops a replica for good, until it is opened anew: its machine failed, or it
// does not know a command. By the time that stop returns, nothing that the replica says
// reaches the others any more.
type brake struct {
	cut  func()        // closes what it speaks by
	done chan struct{} // closed when it has stopped

	mu  sync.Mutex
	why error
}

func newBrake(cut func()) *brake { return &brake{cut: cut, done: make(chan struct{})} }

// stop stops the replica; of several reasons the first one counts.
func (b *brake) stop(why error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.why != nil {
		return
	}
	if isCorrupt(why) { // not wrapped: callers would take its kind, Invalid, as a rejection of their data
		why = fmt.Errorf("%w: %s", errSuspect, why.Error())
	}
	b.why = why
	b.cut()
	close(b.done)
}

// stopped returns why the replica has stopped; nil while it has not.
func (b *brake) stopped() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.why
}

// context returns one that ends with the replica, or when it is cancelled.
func (b *brake) context() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() { // ends with ctx
		select {
		case <-b.done:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}
