package tcp

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector/pool"
	"signalbox.internal/odb"
)

const (
	// lateWait is how long a closed connection is still read, if the server leaves it open and may reject a message.
	lateWait = 10 * time.Minute
	// lateFrameWait is how long the server has to complete a frame that no call waits for.
	lateFrameWait = 5 * time.Second
)

// outbound is one connection to the server. It is read either by a call, or by the goroutine of watch.
type outbound struct {
	link     *link
	socket   net.Conn
	frames   *frameReader
	accepted acceptedMessages
	messages int           // how many earlier calls have used it
	oneWay   bool          // its message has no reply
	spent    atomic.Bool   // it carries no further message
	aborted  chan struct{} // closed with the socket
	abort    func()

	reading sync.Mutex // held while watch handles a frame; guards claimed
	claimed bool       // a call waits for watch to stop

	mu       sync.Mutex
	closed   bool          // for calls; the socket stays open while accepted has messages
	watched  chan struct{} // closed when the goroutine of watch has exited; nil while a call reads
	lateStop *time.Timer
}

func (l *link) newOutbound(socket net.Conn) *outbound {
	c := &outbound{link: l, socket: socket, frames: newFrameReader(l.framing, socket, int(l.MaxReply)), aborted: make(chan struct{})}
	c.abort = sync.OnceFunc(func() {
		pool.Abort(socket)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.markClosed()
		if c.lateStop != nil {
			c.lateStop.Stop()
		}
		l.sockets.Delete(c)
		close(c.aborted)
	})
	l.open.Add(1)
	l.sockets.Store(c, nil)
	return c
}

// markClosed reports whether the connection was open. The caller holds c.mu.
func (c *outbound) markClosed() bool {
	if c.closed {
		return false
	}
	c.closed = true
	c.link.open.Add(-1)
	return true
}

func (c *outbound) isClosed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closed
}

// close interrupts a running call, and admits no further one. If the server can still reject a
// message, only the sending side is closed.
func (c *outbound) close() {
	if c.accepted.isEmpty() {
		c.abort()
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.markClosed() {
		return
	}
	c.lateStop = time.AfterFunc(lateWait, c.abort)
	if c.watched == nil {
		_ = c.socket.SetDeadline(time.Now()) // the call then starts watch
		return
	}
	go c.closeWrite() // with TLS, it blocks while the server is frozen
}

// finish closes the connection after the server has, or after a limit. Closing it at once could
// reset it before the server has read everything, or let the next connection overtake it.
func (c *outbound) finish(limit time.Duration) {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	c.spend()
	go c.closeWrite()
	select {
	case <-c.aborted:
	case <-timer.C:
		c.close()
	}
}

// spend reads the connection until the server closes it. It carries no further message.
func (c *outbound) spend() {
	c.spent.Store(true)
	c.watch()
}

func (c *outbound) closeWrite() {
	if socket, ok := c.socket.(interface{ CloseWrite() error }); ok {
		_ = socket.CloseWrite() // it fails if the server has closed the connection
	}
}

// watch reads the connection while no call does. It closes it as soon as the server does, or sends
// anything but a late acknowledgement, because the next call would take that for its reply.
func (c *outbound) watch() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.watched != nil {
		return
	}
	watched, interrupted := make(chan struct{}), c.closed
	c.watched = watched
	_ = c.socket.SetDeadline(time.Time{})
	go func() {
		defer close(watched)
		if interrupted {
			c.closeWrite()
		}
		for more := true; more; {
			more = c.readUnrequested()
		}
	}()
}

// readUnrequested handles the next frame, and reports whether watch continues.
func (c *outbound) readUnrequested() (more bool) {
	err := c.frames.await()
	c.reading.Lock()
	defer c.reading.Unlock()
	switch {
	case c.claimed && errors.Is(err, os.ErrDeadlineExceeded):
		return false
	case err != nil:
	case !c.accepted.isEmpty():
		if c.claimed || c.readLateAck() {
			return !c.claimed // a call handles the frame itself
		}
	case c.spent.Load():
		_, _ = io.Copy(io.Discard, c.socket)
	}
	c.abort()
	return false
}

// readLateAck reads one frame, and reports whether the socket is still needed.
func (c *outbound) readLateAck() (needed bool) {
	_ = c.socket.SetReadDeadline(time.Now().Add(lateFrameWait))
	f := c.frames.read()
	_ = c.socket.SetReadDeadline(time.Time{})
	if f.last {
		return false
	}
	if m, err := decodeReply(f.data, c.link.Charset); f.defect != nil || err != nil || !c.settleLate(m, "") {
		c.close()
	}
	return !c.accepted.isEmpty() || !c.spent.Load() && !c.isClosed()
}

// claim stops watch, so that a call can read. It reports false if the connection cannot carry another message.
func (c *outbound) claim() bool {
	c.mu.Lock()
	watched, closed := c.watched, c.closed
	c.mu.Unlock()
	if closed || c.spent.Load() {
		return false
	}
	c.reading.Lock()
	c.claimed = true
	_ = c.socket.SetReadDeadline(time.Now())
	c.reading.Unlock()
	<-watched
	c.claimed = false
	_ = c.socket.SetReadDeadline(time.Time{})

	c.mu.Lock()
	defer c.mu.Unlock()
	c.watched = nil
	return !c.closed
}

// receive returns the next message from the server.
func (c *outbound) receive() ([]byte, error) {
	if err := c.frames.await(); err != nil && c.messages > 0 {
		return nil, fmt.Errorf("no reply (%w)", err)
	} else if err != nil {
		return nil, fmt.Errorf("no reply (%w); check tcp.framing and tls.mode", err)
	}
	f := c.frames.read()
	if errors.Is(f.defect, errTooLarge) {
		return nil, &replyError{fmt.Errorf("the reply exceeds tcp.max_reply of %s; raise it, or check tcp.framing", odb.Size(c.frames.limit))}
	}
	if f.defect != nil && !f.last {
		return nil, &replyError{fmt.Errorf("the reply is malformed: %w", f.defect)}
	}
	return f.data, f.defect
}

// replyError means that the server has responded, but not with what the call needs.
type replyError struct{ error }
