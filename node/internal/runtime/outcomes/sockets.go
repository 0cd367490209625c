package outcomes

import (
	"context"
	"sync/atomic"
)

// SocketWatch records whether code in a tree of calls has used a socket of its own. The node cannot see
// what such code has sent or received.
type SocketWatch struct{ used atomic.Bool }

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
