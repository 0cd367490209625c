package progress

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

// checksPerLimit is how often a timeout looks for progress within its limit.
const checksPerLimit = 8

// Timeout ends the context of one call when nothing has been transferred for too long. It is safe for
// concurrent use.
type Timeout struct {
	interval time.Duration // between checks
	touched  atomic.Bool   // since the last check
	cancel   context.CancelCauseFunc
	cause    error

	mu    sync.Mutex
	timer *time.Timer // nil after Stop
	probe Probe
	idle  int // consecutive checks without progress
}

// Start returns a context that ends with cause after limit without progress. It has no deadline of its
// own, so only its cause shows that it has expired. The caller must call Stop.
func Start(ctx context.Context, limit time.Duration, cause error) (context.Context, *Timeout) {
	ctx, cancel := context.WithCancelCause(ctx)
	t := &Timeout{interval: limit / checksPerLimit, cancel: cancel, cause: cause}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.timer = time.AfterFunc(t.interval, t.check)
	return ctx, t
}

func (t *Timeout) check() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.timer == nil {
		return
	}
	t.idle++
	if touched := t.touched.Swap(false); t.probe.Moved() || touched {
		t.idle = 0
	}
	if t.idle < checksPerLimit {
		t.timer.Reset(t.interval)
	} else {
		t.cancel(t.cause)
	}
}

// Stop ends the context.
func (t *Timeout) Stop() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.timer != nil {
		t.timer.Stop()
		t.timer = nil
	}
	t.cancel(nil)
}

// Observe counts the progress that p detects, instead of that of an earlier probe.
func (t *Timeout) Observe(p Probe) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.probe = p
}

// Body returns body with each read counted as progress.
func (t *Timeout) Body(body io.ReadCloser) io.ReadCloser { return countedBody{body, t} }

type countedBody struct {
	io.ReadCloser
	timeout *Timeout
}

// Read implements [io.Reader].
func (b countedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p[:min(len(p), pieceSize)])
	if n > 0 {
		b.timeout.touched.Store(true)
	}
	return n, err
}

// Within applies a call's own limit, which progress does not extend. 0 means that it has none.
func Within(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if limit == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, limit)
}
