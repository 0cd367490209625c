package outcomes

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
)

// SocketWatch records whether code in a tree of calls has used a socket of its own. The node cannot see
// what such code has sent or received.
type SocketWatch struct {
	used atomic.Bool

	mu        sync.Mutex
	abandoned []<-chan struct{}
}

type socketWatchKey struct{}

// WatchSockets returns a watch, and the context with which the root call must be invoked.
func WatchSockets(ctx context.Context) (context.Context, *SocketWatch) {
	w := new(SocketWatch)
	return context.WithValue(ctx, socketWatchKey{}, w), w
}

// SocketWatchOf returns the watch of the call that has ctx, or nil.
func SocketWatchOf(ctx context.Context) *SocketWatch {
	w, _ := ctx.Value(socketWatchKey{}).(*SocketWatch)
	return w
}

// Note records that a socket was used.
func (w *SocketWatch) Note() { w.used.Store(true) }

// Used reports whether [SocketWatch.Note] was called.
func (w *SocketWatch) Used() bool { return w.used.Load() }

// NoteAbandoned records that code outlives its call, and can use sockets until ended is closed.
func (w *SocketWatch) NoteAbandoned(ended <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.abandoned = append(w.abandoned, ended)
}

// AwaitAbandoned waits until all abandoned code has ended, or ctx ends.
func (w *SocketWatch) AwaitAbandoned(ctx context.Context) {
	for _, ended := range w.abandonedCode() {
		select {
		case <-ended:
		case <-ctx.Done():
		}
	}
}

// HasAbandoned reports whether [SocketWatch.NoteAbandoned] was called.
func (w *SocketWatch) HasAbandoned() bool { return len(w.abandonedCode()) > 0 }

func (w *SocketWatch) abandonedCode() []<-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.abandoned)
}
