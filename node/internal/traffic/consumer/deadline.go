package consumer

import (
	"context"
	"sync"
	"time"
)

// lazyDeadline is a context with a deadline that creates its timer on first use. Most sources
// settle a message in memory and never look at the context.
type lazyDeadline struct {
	parent   context.Context
	deadline time.Time

	once   sync.Once
	ctx    context.Context
	cancel context.CancelFunc
}

// context returns the underlying context, which it creates on the first call.
func (l *lazyDeadline) context() context.Context {
	l.once.Do(func() { l.ctx, l.cancel = context.WithDeadline(l.parent, l.deadline) })
	return l.ctx
}

func (l *lazyDeadline) Deadline() (time.Time, bool) { return l.deadline, true }
func (l *lazyDeadline) Done() <-chan struct{}       { return l.context().Done() }
func (l *lazyDeadline) Err() error                  { return l.context().Err() }
func (l *lazyDeadline) Value(key any) any           { return l.context().Value(key) }

// stop releases the timer, if there is one.
func (l *lazyDeadline) stop() {
	l.once.Do(func() { l.ctx = l.parent })
	if l.cancel != nil {
		l.cancel()
	}
}
