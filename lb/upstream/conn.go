package upstream

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"time"
)

const (
	maxHeaderBytes = 256 << 10 // size limit for the header of a response
	// releaseBufAfter controls when an exchange that is waiting for the server returns its buffer to the pool:
	// after one to two times this duration without data.
	releaseBufAfter = time.Second
)

// expiredDeadline is a deadline in the past, which makes reads fail instead of blocking.
var expiredDeadline = time.Unix(1, 0)

// conn is a buffered connection to the server.
type conn struct {
	net.Conn
	socket   syscall.RawConn // nil if there is no underlying socket
	peeker   *peeker         // for socket
	checker  idleChecker     // nil unless Conn implements it
	layered  bool            // a layer above the socket (TLS) may buffer bytes
	abort    func()          // closes the connection immediately, from any goroutine
	used     bool            // it has completed an exchange
	dialTime time.Duration   // 0 after the first exchange
	lastRead time.Time       // when the last read started

	pooled       *[bufSize]byte // nil while idle or in a long wait
	buf          []byte         // pooled, or a larger buffer; buf[r:w] is unconsumed
	r, w         int
	readTimeout  time.Duration // 0 means none
	readDeadline time.Time     // the deadline currently set
}

// idleChecker is a connection that can report whether it is open and has no unread data.
type idleChecker interface {
	// Silent reports, without blocking, whether the connection is open and has no unread
	// data, and so can be reused.
	Silent() bool
}

// newConn wraps c and finds the socket beneath any layers such as TLS.
func newConn(c net.Conn) *conn {
	bottom := c
	for {
		layer, ok := bottom.(interface{ NetConn() net.Conn })
		if !ok {
			break
		}
		bottom = layer.NetConn()
	}
	uc := &conn{Conn: c, layered: bottom != c, abort: func() { _ = bottom.Close() }}
	uc.checker, _ = c.(idleChecker)
	if s, ok := bottom.(syscall.Conn); ok {
		uc.socket, _ = s.SyscallConn()
		uc.peeker = newPeeker()
	}
	return uc
}

// hangUp tells the server that the client has gone, by closing the sending side. The response can still arrive.
func (c *conn) hangUp() {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite() // the wait for the response reports a broken connection
	}
}

// reusable reports whether an idle connection is open and has no unread data. Unread data would be
// mistaken for the response to the next request.
func (c *conn) reusable() bool {
	if c.checker != nil {
		return c.checker.Silent()
	}
	if c.socket != nil && !c.peeker.isIdle(c.socket) {
		return false
	}
	if c.socket != nil && !c.layered {
		return true
	}
	// A read with an expired deadline returns only what the layer has buffered.
	var one [1]byte
	if c.armReadDeadline(expiredDeadline) != nil {
		return false
	}
	n, err := c.Read(one[:])
	return n == 0 && errors.Is(err, os.ErrDeadlineExceeded)
}

// acquireBuf takes a buffer from the pool.
func (c *conn) acquireBuf() {
	c.pooled, _ = bufPool.Get().(*[bufSize]byte)
	c.buf, c.r, c.w = c.pooled[:], 0, 0
}

// releaseBuf returns the buffer to the pool.
func (c *conn) releaseBuf() {
	if c.pooled != nil {
		bufPool.Put(c.pooled)
		c.pooled, c.buf = nil, nil
	}
}

// armReadDeadline sets the read deadline and stores it in c.readDeadline.
func (c *conn) armReadDeadline(t time.Time) error {
	c.readDeadline = t
	return c.SetReadDeadline(t)
}

// fill reads at least one more byte into the buffer or returns an error.
func (c *conn) fill() error {
	switch {
	case c.r == c.w:
		c.r, c.w = 0, 0
	case c.w < len(c.buf):
	case c.r > 0:
		c.w, c.r = copy(c.buf, c.buf[c.r:c.w]), 0
	case len(c.buf) < maxHeaderBytes:
		c.buf = append(c.buf, make([]byte, len(c.buf))...)
	default:
		return fmt.Errorf("%w: headers exceed %d bytes", ErrAnswer, maxHeaderBytes)
	}
	n, err := c.readMore()
	c.w += n
	switch {
	case n > 0:
		return nil
	case err == nil:
		return io.ErrNoProgress
	case errors.Is(err, io.EOF):
		return io.ErrUnexpectedEOF // a close never delimits a response
	}
	return err
}

// readMore reads from the server into the buffer. If the buffer is empty and no data arrives for a while (see
// [releaseBufAfter]), it releases the buffer during the rest of the wait. It reuses the current read deadline
// if that is close enough, because setting a deadline is expensive: about half the cost of handling a small
// response.
func (c *conn) readMore() (int, error) {
	var err error
	now := time.Now()
	c.lastRead = now
	switch earliest := now.Add(releaseBufAfter); {
	case c.readTimeout > 0:
		err = c.armReadDeadline(now.Add(c.readTimeout))
	case c.readDeadline.Before(earliest) || c.readDeadline.After(earliest.Add(releaseBufAfter)):
		err = c.armReadDeadline(earliest.Add(releaseBufAfter))
	}
	if err != nil {
		return 0, err
	}
	n, err := c.Read(c.buf[c.w:])
	if n > 0 || c.readTimeout > 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
		return n, err
	}
	if err := c.armReadDeadline(time.Time{}); err != nil {
		return 0, err
	}
	if c.w > 0 {
		return c.Read(c.buf[c.w:])
	}
	c.releaseBuf()
	var one [1]byte
	n, err = c.Read(one[:])
	c.acquireBuf()
	return copy(c.buf, one[:n]), err
}

// consume returns up to limit buffered bytes and advances past them. They are valid until the next
// read.
func (c *conn) consume(limit int64) []byte {
	n := int(min(int64(c.w-c.r), limit))
	b := c.buf[c.r : c.r+n]
	c.r += n
	return b
}
