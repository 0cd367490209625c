package front

import (
	"net/http"
	"time"
)

// Setting a deadline costs half as much as serving a small request, so the current deadline is left in
// place if it is close enough.

// armReadDeadline makes reads time out between deadline and deadline+slack, unless the handler has
// set its own deadline. The zero time means no deadline.
func (c *conn) armReadDeadline(deadline time.Time, slack time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.handlerReadDeadline && !withinSlack(c.readDeadline, deadline, slack) {
		c.readDeadline = addSlack(deadline, slack)
		_ = c.net.SetReadDeadline(c.readDeadline) // if the connection is closed, the read fails too
	}
}

// armWriteDeadline is armReadDeadline for writes.
func (c *conn) armWriteDeadline(deadline time.Time, slack time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.handlerWriteDeadline && !withinSlack(c.writeDeadline, deadline, slack) {
		c.writeDeadline = addSlack(deadline, slack)
		_ = c.net.SetWriteDeadline(c.writeDeadline) // as above
	}
}

// withinSlack reports whether the deadline current lies between earliest and earliest+slack, or both
// deadlines are zero.
func withinSlack(current, earliest time.Time, slack time.Duration) bool {
	if current.IsZero() || earliest.IsZero() {
		return current.IsZero() == earliest.IsZero()
	}
	return !current.Before(earliest) && !current.After(earliest.Add(slack))
}

// addSlack returns t+slack, or the zero time (no deadline) if t is zero.
func addSlack(t time.Time, slack time.Duration) time.Time {
	if t.IsZero() {
		return t
	}
	return t.Add(slack)
}

// SetReadDeadline supports [http.ResponseController]. The handler's deadline replaces the server's
// limits on reading the body.
func (x *exchange) SetReadDeadline(deadline time.Time) error {
	c := x.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if x.finished.Load() {
		return http.ErrNotSupported
	}
	c.handlerReadDeadline, c.readDeadline = true, deadline
	if c.watcher.readDone != nil { // the body is complete, and the background read must not time out
		return nil
	}
	return c.net.SetReadDeadline(deadline)
}

// SetWriteDeadline supports [http.ResponseController]. The handler's deadline replaces the server's
// limits on writing the response.
func (x *exchange) SetWriteDeadline(deadline time.Time) error {
	c := x.c
	c.mu.Lock()
	defer c.mu.Unlock()
	if x.finished.Load() {
		return http.ErrNotSupported
	}
	c.handlerWriteDeadline, c.writeDeadline = true, deadline
	return c.net.SetWriteDeadline(deadline)
}
