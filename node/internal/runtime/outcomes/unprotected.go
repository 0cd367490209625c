package outcomes

import (
	"context"
	"sync"

	"signalbox.internal/node/service"
)

// effectWatch observes a tree of calls, except while it runs an operation of ctx.once.
type effectWatch struct {
	root *service.Call

	mu      sync.Mutex
	running int         // operations of ctx.once
	before  bool        // there was an effect before the last of them
	since   func() bool // reports an effect after it
}

type effectWatchKey struct{}

// WatchUnprotected is like [service.Call.WatchEffects], but reports only effects outside ctx.once, which
// another attempt would repeat. root must be invoked with the returned context.
func WatchUnprotected(ctx context.Context, root *service.Call) (_ context.Context, happened func() bool) {
	w := &effectWatch{root: root, since: root.WatchEffects()}
	return context.WithValue(ctx, effectWatchKey{}, w), func() bool { return w.addRunning(0) }
}

// Protect hides the effects of c's tree from [WatchUnprotected] until end is called.
func Protect(ctx context.Context, c *service.Call) (end func()) {
	w, _ := ctx.Value(effectWatchKey{}).(*effectWatch)
	if w == nil || w.root != c.Root() {
		return func() {}
	}
	w.addRunning(1)
	return func() { w.addRunning(-1) }
}

func (w *effectWatch) addRunning(n int) (happened bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.before = w.before || w.running == 0 && w.since()
	w.running, w.since = w.running+n, w.root.WatchEffects()
	return w.before
}

// InOnce reports whether the tree of calls is running an operation of ctx.once.
func (t *Tracker) InOnce() (running bool) {
	t.update(func() { running = len(t.running) > 0 })
	return running
}
