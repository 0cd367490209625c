package progress

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/api/failure"
	"signalbox.internal/odb"
)

// checksPerLimit is how often a timeout looks for progress within its limit.
const checksPerLimit = 8

// ErrTooSlow is the error of a transfer that was progressing when a fixed timeout ended it.
var ErrTooSlow = failure.New("the timeout expired while data was still being transferred; set extend_timeout=true, or raise timeout",
	base.NewCause(base.CauseSlowTransfer))

// Limit is a connection's timeout.
type Limit struct {
	Duration time.Duration
	Extend   bool // it restarts at each progress
}

// Timeout ends the context of one call. It is safe for concurrent use.
type Timeout struct {
	limit   Limit
	touched atomic.Bool // since the last check
	expire  func()
	release context.CancelFunc

	mu    sync.Mutex
	timer *time.Timer // nil after Stop
	probe Probe
	idle  int  // consecutive checks without progress
	moved bool // at any check
}

// Start returns a context that ends with cause when the limit is reached. The caller must call Stop.
// With Extend, the context has no deadline of its own, and only its cause shows that it has expired.
func (l Limit) Start(ctx context.Context, cause error) (context.Context, *Timeout) {
	t := &Timeout{limit: l}
	if l.Extend {
		var cancel context.CancelCauseFunc
		ctx, cancel = context.WithCancelCause(ctx)
		t.expire = func() { cancel(cause) }
		t.release = func() { cancel(nil) }
	} else {
		ctx, t.release = context.WithTimeoutCause(ctx, l.Duration, cause)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.timer = time.AfterFunc(l.Duration/checksPerLimit, t.check)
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
		t.idle, t.moved = 0, true
	}
	switch {
	case t.idle < checksPerLimit:
		t.timer.Reset(t.limit.Duration / checksPerLimit)
	case t.limit.Extend:
		t.expire()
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
	t.release()
}

// Observe counts the progress that p detects, instead of that of an earlier probe.
func (t *Timeout) Observe(p Probe) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.probe = p
}

// Body returns body with each read counted as progress.
func (t *Timeout) Body(body io.ReadCloser) io.ReadCloser { return countedBody{body, t} }

// Explain replaces the error of an expired timeout with [ErrTooSlow] if Extend would have prevented it.
func (t *Timeout) Explain(err error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.limit.Extend && t.moved && t.idle < checksPerLimit/2 {
		return ErrTooSlow
	}
	return err
}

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

// LimitOf returns the timeout of a connection.
func LimitOf(spec *odb.OutgoingSpec) Limit { return Limit{spec.Timeout.Std(), true} }
