package front

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"
)

// watchAfter is how long a request lasts at least before somebody looks whether its client
// is still there, and half of how long at most. Most are over by then, and cost no goroutine.
const watchAfter = 200 * time.Millisecond

// watcher looks for the end of a connection while a handler works. The connection's mu guards it.
type watcher struct {
	wanted   bool          // somebody wants to know when the client goes
	free     bool          // the request's body has come, so that nothing else reads
	reading  chan struct{} // closed when the look ends; nil: nobody looks
	life     *lifetime     // of the request; nil: it is over
	timer    *time.Timer   // it is not stopped when a request ends, since the next one needs it
	armed    bool          // the timer runs
	detached bool          // the request continues when its client disconnects, so nobody looks
	old      bool          // the request had begun when it was set
}

// lifetime is the context of a request: it ends with the handler, and when the client goes
// away. Nobody looks after the client before somebody asks for it, and what others can wait
// for is only made then.
type lifetime struct {
	c *conn

	// The connection's mu guards these.
	shared context.Context //nolint:containedctx // it is one: what others wait for; nil: nobody does
	cancel context.CancelCauseFunc
	cause  error // why it ended; nil means context.Canceled
	over   bool
	then   func() // called when it ends
	full   bool   // then takes no further function
}

// share returns what others can wait for.
func (l *lifetime) share() context.Context {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	if l.shared == nil {
		l.shared, l.cancel = context.WithCancelCause(l.c.ctx)
		if l.over {
			l.cancel(l.cause)
		}
	}
	return l.shared
}

// Deadline implements context.Context.
func (l *lifetime) Deadline() (time.Time, bool) { return l.c.ctx.Deadline() }

// Done implements context.Context.
func (l *lifetime) Done() <-chan struct{} {
	l.c.watch(true, false)
	return l.share().Done()
}

// Err implements context.Context.
func (l *lifetime) Err() error {
	l.c.watch(true, false)
	return l.share().Err()
}

// AfterFunc does what [context.AfterFunc] does. The first function costs next to nothing.
func (l *lifetime) AfterFunc(f func()) (stop func() bool) {
	c := l.c
	c.mu.Lock()
	first := c.ctx.Done() == nil && !l.full
	if first {
		l.then, l.full = f, true
	}
	c.mu.Unlock()
	c.watch(true, false)
	if !first {
		return context.AfterFunc(l.share(), f)
	}
	return l.forgo
}

// forgo takes back what was to be called at the end; false if it has been.
func (l *lifetime) forgo() bool {
	l.c.mu.Lock()
	defer l.c.mu.Unlock()
	waits := l.then != nil
	l.then = nil
	return waits
}

// end ends the context. The caller holds the connection's mu.
func (l *lifetime) end() {
	l.over, l.full = true, true
	if l.cancel != nil {
		l.cancel(l.cause)
	}
	if l.then != nil {
		go l.then()
		l.then = nil
	}
}

// Value implements context.Context.
func (l *lifetime) Value(key any) any {
	if key == http.LocalAddrContextKey {
		return l.c.net.LocalAddr()
	}
	l.c.mu.Lock()
	from := l.shared
	l.c.mu.Unlock()
	if from == nil {
		from = l.c.ctx
	}
	return from.Value(key)
}

// watch notes that somebody wants to know, or that the body has come, and looks when both hold.
func (c *conn) watch(wanted, free bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := &c.watcher
	isNew := wanted && !w.wanted || free && !w.free
	if w.life == nil || w.detached || !isNew { // nil: the request is over
		return
	}
	w.wanted, w.free = w.wanted || wanted, w.free || free
	if w.wanted && w.free && !w.armed {
		w.old = true
		c.arm()
	}
}

// arm sets the timer. The caller holds mu.
func (c *conn) arm() {
	w := &c.watcher
	if w.armed = true; w.timer == nil {
		w.timer = time.AfterFunc(watchAfter, c.look)
		return
	}
	w.timer.Reset(watchAfter)
}

// releaseTimer gives the timer of an idle connection back.
func (c *conn) releaseTimer() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.watcher.timer = nil
}

// look waits for the client to go, or to send the next request early: then nothing more can
// be known.
func (c *conn) look() {
	c.mu.Lock()
	w := &c.watcher
	w.armed = false
	look := w.wanted && w.free && w.reading == nil
	if look && !w.old {
		w.old = true
		c.arm()
		c.mu.Unlock()
		return
	}
	if !look || c.in.r < c.in.w || c.in.early {
		c.mu.Unlock()
		return
	}
	c.in.release() // such a request may last for hours
	reading := make(chan struct{})
	w.reading = reading
	c.readEnd = time.Time{}
	_ = c.net.SetReadDeadline(c.readEnd) // the read tells
	c.mu.Unlock()
	n, err := c.net.Read(c.in.ahead[:])
	c.mu.Lock()
	defer c.mu.Unlock()
	c.in.early = n > 0
	waits := isTimeout(err) || c.srv.HalfClose && errors.Is(err, io.EOF)
	if n == 0 && !waits && w.life != nil {
		w.life.end()
	}
	w.reading = nil
	close(reading)
}

// beginWatch begins the context of a request.
func (c *conn) beginWatch(l *lifetime, free, detached bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle, c.looking = false, false
	w := &c.watcher
	w.wanted, w.free, w.detached, w.old, w.life = false, free, detached, false, l
}

// unwatch ends the look and the deadlines that a handler has set, so that the connection can
// be read again.
func (c *conn) unwatch() {
	c.mu.Lock()
	c.ownRead, c.ownWrite = false, false
	w := &c.watcher
	w.wanted, w.free, w.life = false, false, nil
	reading := w.reading
	if reading != nil {
		c.readEnd = time.Unix(1, 0)
		_ = c.net.SetReadDeadline(c.readEnd) // it ends the read, or the read has ended
	}
	c.mu.Unlock()
	if reading != nil {
		<-reading
	}
}
