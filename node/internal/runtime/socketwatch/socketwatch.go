// Package socketwatch tells the caller of a service whether it may have had an effect that the node cannot see.
package socketwatch

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
)

// Watch records whether code in a tree of calls has used a socket of its own. The node cannot see
// what such code has sent or received.
type Watch struct {
	used atomic.Bool

	mu        sync.Mutex
	abandoned []<-chan struct{}
}

type contextKey struct{}

// Start returns a watch, and the context with which the root call must be invoked.
func Start(ctx context.Context) (context.Context, *Watch) {
	w := new(Watch)
	return context.WithValue(ctx, contextKey{}, w), w
}

// Of returns the watch of the call that has ctx, or nil.
func Of(ctx context.Context) *Watch {
	w, _ := ctx.Value(contextKey{}).(*Watch)
	return w
}

// Note records that a socket was used.
func (w *Watch) Note() { w.used.Store(true) }

// Used reports whether [Watch.Note] was called.
func (w *Watch) Used() bool { return w.used.Load() }

// NoteAbandoned records that code outlives its call, and can use sockets until ended is closed.
func (w *Watch) NoteAbandoned(ended <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.abandoned = append(w.abandoned, ended)
}

// AwaitAbandoned waits until all abandoned code has ended, or ctx ends.
func (w *Watch) AwaitAbandoned(ctx context.Context) {
	for _, ended := range w.abandonedCode() {
		select {
		case <-ended:
		case <-ctx.Done():
		}
	}
}

// HasAbandoned reports whether [Watch.NoteAbandoned] was called.
func (w *Watch) HasAbandoned() bool { return len(w.abandonedCode()) > 0 }

func (w *Watch) abandonedCode() []<-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.abandoned)
}
