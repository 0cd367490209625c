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
	mostBlock = 256 << 10   // how long the header of an answer may be
	still     = time.Second // after a silence of this to twice this, an exchange waits without its memory
)

// long ago is a deadline that has passed.
var longAgo = time.Unix(1, 0)

// conn is a connection to the server, with what has been read of it and not yet used.
type conn struct {
	net.Conn
	socket syscall.RawConn // nil where the system cannot be asked
	glance *glance         // into the socket
	own    silencer        // the connection itself can be asked; nil: it cannot
	inside bool            // the socket belongs to a layer that may hold bytes itself (TLS)
	cut    func()          // ends the connection at once, whoever uses it
	used   bool            // it has carried an exchange
	made   time.Duration   // how long that took, before its first exchange
	since  time.Time       // when the last read began

	mem   *[room]byte // nil while there is no exchange, or it waits for long
	buf   []byte      // mem, or something longer; buf[r:w] has been read and not yet used
	r, w  int
	wait  time.Duration // after which a read fails; 0: it waits for as long as it takes
	until time.Time     // the deadline of reads that is set
}

// silencer is a connection that says whether it is open and nothing has come by it.
type silencer interface{ Silent() bool }

func newConn(c net.Conn) *conn {
	bottom := c
	for {
		layer, ok := bottom.(interface{ NetConn() net.Conn })
		if !ok {
			break
		}
		bottom = layer.NetConn()
	}
	one := &conn{Conn: c, inside: bottom != c, cut: func() { _ = bottom.Close() }}
	one.own, _ = c.(silencer)
	if s, ok := bottom.(syscall.Conn); ok {
		one.socket, _ = s.SyscallConn()
		one.glance = newGlance()
	}
	return one
}

// silent says whether a connection that has idled is open, and nothing has come by it:
// what came before a request is no answer to it.
func (c *conn) silent() bool {
	if c.own != nil {
		return c.own.Silent()
	}
	if c.socket != nil && !c.glance.silent(c.socket) {
		return false
	}
	if c.socket != nil && !c.inside {
		return true
	}
	// A read that may not wait gives what the layer holds.
	var one [1]byte
	if c.readUntil(longAgo) != nil {
		return false
	}
	n, err := c.Read(one[:])
	return n == 0 && errors.Is(err, os.ErrDeadlineExceeded)
}

// hold takes memory for an exchange.
func (c *conn) hold() {
	c.mem, _ = rooms.Get().(*[room]byte)
	c.buf, c.r, c.w = c.mem[:], 0, 0
}

// release gives it back.
func (c *conn) release() {
	if c.mem != nil {
		rooms.Put(c.mem)
		c.mem, c.buf = nil, nil
	}
}

func (c *conn) readUntil(t time.Time) error {
	c.until = t
	return c.SetReadDeadline(t)
}

// fill reads more; it never reads nothing without an error.
func (c *conn) fill() error {
	switch {
	case c.r == c.w:
		c.r, c.w = 0, 0
	case c.w < len(c.buf):
	case c.r > 0:
		c.w, c.r = copy(c.buf, c.buf[c.r:c.w]), 0
	case len(c.buf) < mostBlock:
		c.buf = append(c.buf, make([]byte, len(c.buf))...)
	default:
		return fmt.Errorf("%w: headers exceed %d bytes", ErrAnswer, mostBlock)
	}
	n, err := c.await()
	c.w += n
	switch {
	case n > 0:
		return nil
	case err == nil:
		return io.ErrNoProgress
	case errors.Is(err, io.EOF):
		return io.ErrUnexpectedEOF // the end of a connection is never the end of an answer
	}
	return err
}

// await reads what comes next. A deadline costs as much as half of a short answer, so one
// that is in force stays while it is good enough to notice a long silence.
func (c *conn) await() (int, error) {
	var err error
	now := time.Now()
	c.since = now
	switch first := now.Add(still); {
	case c.wait > 0:
		err = c.readUntil(now.Add(c.wait))
	case c.until.Before(first) || c.until.After(first.Add(still)):
		err = c.readUntil(first.Add(still))
	}
	if err != nil {
		return 0, err
	}
	n, err := c.Read(c.buf[c.w:])
	if n > 0 || c.wait > 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
		return n, err
	}
	if err := c.readUntil(time.Time{}); err != nil {
		return 0, err
	}
	if c.w > 0 {
		return c.Read(c.buf[c.w:])
	}
	c.release()
	var one [1]byte
	n, err = c.Read(one[:])
	c.hold()
	return copy(c.buf, one[:n]), err
}

// take returns up to so many bytes that have been read, and counts them as used. They
// are good until the next read.
func (c *conn) take(most int64) []byte {
	n := int(min(int64(c.w-c.r), most))
	b := c.buf[c.r : c.r+n]
	c.r += n
	return b
}
