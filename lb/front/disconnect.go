package front

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"
)

// disconnectWatchDelay is the period of the timer that starts disconnect detection, which begins
// one to two periods into a request. Most requests finish sooner and need no extra goroutine.
const disconnectWatchDelay = 200 * time.Millisecond

// disconnectWatcher detects that the client has disconnected while a handler runs. It is guarded
// by conn.mu.
type disconnectWatcher struct {
	ctxObserved   bool            // the handler has called Done, Err or AfterFunc on ctx
	bodyRead      bool            // the body is complete, so nothing else reads the connection
	readDone      chan struct{}   // closed when the background read returns; nil if there is none
	ctx           *requestContext // of the current request; nil between requests
	timer         *time.Timer     // not stopped when a request finishes, since the next one needs it
	armed         bool            // the timer is running
	detached      bool            // the request outlives its client, so a disconnect is only recorded
	predatesTimer bool            // the request started before the timer was armed
}

// requestContext is the context of a request. It is canceled when the handler returns or the
// client disconnects. Disconnect detection and the underlying cancelable context are both set up
// lazily, on first use.
type requestContext struct {
	c *conn

	// conn.mu guards the remaining fields.
	inner         context.Context // nil until materialize
	cancel        context.CancelCauseFunc
	cause         error // nil means context.Canceled
	done          bool
	clientGone    bool   // see [ClientGone]
	onGone        func() // see [AfterClientGone]
	afterFunc     func() // called on cancellation
	afterFuncUsed bool   // afterFunc cannot be set again
}

// materialize returns the underlying cancelable context, creating it if necessary.
func (rc *requestContext) materialize() context.Context {
	rc.c.mu.Lock()
	defer rc.c.mu.Unlock()
	if rc.inner == nil {
		rc.inner, rc.cancel = context.WithCancelCause(rc.c.ctx)
		if rc.done {
			rc.cancel(rc.cause)
		}
	}
	return rc.inner
}

// Deadline implements context.Context.
func (rc *requestContext) Deadline() (time.Time, bool) { return rc.c.ctx.Deadline() }

// Done implements context.Context.
func (rc *requestContext) Done() <-chan struct{} {
	rc.c.updateWatcher(true, false)
	return rc.materialize().Done()
}

// Err implements context.Context.
func (rc *requestContext) Err() error {
	rc.c.updateWatcher(true, false)
	return rc.materialize().Err()
}

// AfterFunc is like [context.AfterFunc], but it avoids creating the underlying cancelable context
// for the first function that is registered.
func (rc *requestContext) AfterFunc(f func()) (stop func() bool) {
	c := rc.c
	c.mu.Lock()
	first := c.ctx.Done() == nil && !rc.afterFuncUsed
	if first {
		rc.afterFunc, rc.afterFuncUsed = f, true
	}
	c.mu.Unlock()
	c.updateWatcher(true, false)
	if !first {
		return context.AfterFunc(rc.materialize(), f)
	}
	return rc.stopAfterFunc
}

// stopAfterFunc unregisters the function stored by AfterFunc. It returns false if the function has
// already run or been unregistered.
func (rc *requestContext) stopAfterFunc() bool {
	rc.c.mu.Lock()
	defer rc.c.mu.Unlock()
	pending := rc.afterFunc != nil
	rc.afterFunc = nil
	return pending
}

// finish cancels the context. The caller holds conn.mu.
func (rc *requestContext) finish() {
	rc.done, rc.afterFuncUsed = true, true
	if rc.cancel != nil {
		rc.cancel(rc.cause)
	}
	if rc.afterFunc != nil {
		go rc.afterFunc()
		rc.afterFunc = nil
	}
}

// Value implements context.Context.
func (rc *requestContext) Value(key any) any {
	if key == http.LocalAddrContextKey {
		return rc.c.net.LocalAddr()
	}
	if key == (clientKey{}) {
		return rc
	}
	rc.c.mu.Lock()
	from := rc.inner
	rc.c.mu.Unlock()
	if from == nil {
		from = rc.c.ctx
	}
	return from.Value(key)
}

// updateWatcher records the two preconditions of disconnect detection, and starts its timer once both are met.
// ctxObserved means that the handler watches the request context for cancellation, and bodyRead that the
// request body has been read. A false argument leaves the recorded value unchanged.
func (c *conn) updateWatcher(ctxObserved, bodyRead bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := &c.watcher
	isNew := ctxObserved && !w.ctxObserved || bodyRead && !w.bodyRead
	if w.ctx == nil || !isNew { // nil: the request has finished
		return
	}
	w.ctxObserved, w.bodyRead = w.ctxObserved || ctxObserved, w.bodyRead || bodyRead
	if w.ctxObserved && w.bodyRead && !w.armed {
		w.predatesTimer = true
		c.armWatchTimer()
	}
}

// armWatchTimer starts the timer that triggers disconnect detection. The caller holds mu.
func (c *conn) armWatchTimer() {
	w := &c.watcher
	w.armed = true
	if w.timer == nil {
		w.timer = time.AfterFunc(disconnectWatchDelay, c.backgroundRead)
		return
	}
	w.timer.Reset(disconnectWatchDelay)
}

// releaseWatchTimer drops the disconnect watcher's timer, so that an idle connection does not
// retain it.
func (c *conn) releaseWatchTimer() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.watcher.timer = nil
}

// backgroundRead detects a client disconnect by blocking in a read, and then cancels the request
// context. It runs when the disconnect watcher's timer fires. If the next request arrives first, a
// disconnect can no longer be detected.
func (c *conn) backgroundRead() {
	c.mu.Lock()
	w := &c.watcher
	w.armed = false
	shouldRead := w.ctxObserved && w.bodyRead && w.readDone == nil
	if shouldRead && !w.predatesTimer {
		w.predatesTimer = true
		c.armWatchTimer()
		c.mu.Unlock()
		return
	}
	if !shouldRead || c.in.r < c.in.w || c.in.hasPeek {
		c.mu.Unlock()
		return
	}
	c.in.release() // such a request may last for hours
	readDone := make(chan struct{})
	w.readDone = readDone
	c.readDeadline = time.Time{}
	_ = c.net.SetReadDeadline(c.readDeadline) // the read reports any error
	c.mu.Unlock()
	started := time.Now()
	n, err := c.net.Read(c.in.peek[:])
	c.mu.Lock()
	defer c.mu.Unlock()
	c.in.hasPeek = n > 0
	connected := isTimeout(err) || c.srv.HalfClose && errors.Is(err, io.EOF)
	switch {
	case n > 0 || connected || w.ctx == nil:
	case !w.detached:
		w.ctx.finish()
	case c.srv.BehindBalancer, time.Since(started) > minWaitBeforeClose, !errors.Is(err, io.EOF):
		w.ctx.noteGone()
	}
	w.readDone = nil
	close(readDone)
}

// resetWatcher marks the connection as active and prepares the disconnect watcher for a new request.
// bodyRead means that there is no body left to read, and detached that a disconnect must not cancel rc.
func (c *conn) resetWatcher(rc *requestContext, bodyRead, detached bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle, c.inGraceRead = false, false
	w := &c.watcher
	w.ctxObserved, w.bodyRead, w.detached, w.predatesTimer, w.ctx = false, bodyRead, detached, false, rc
}

// stopWatcher stops disconnect detection and waits for the background read to return, so that the connection
// can be read again. Deadlines that the handler set no longer take precedence over the server's.
func (c *conn) stopWatcher() {
	c.mu.Lock()
	c.handlerReadDeadline, c.handlerWriteDeadline = false, false
	w := &c.watcher
	w.ctxObserved, w.bodyRead, w.ctx = false, false, nil
	readDone := w.readDone
	if readDone != nil {
		c.readDeadline = time.Unix(1, 0)
		_ = c.net.SetReadDeadline(c.readDeadline) // interrupts the read, unless it has already returned
	}
	c.mu.Unlock()
	if readDone != nil {
		<-readDone
	}
}
