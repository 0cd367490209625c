package front

import (
	"strconv"
	"sync"
	"time"
)

const (
	// stagingBufferSize is the size up to which a body is buffered and gets an automatic Content-Length.
	stagingBufferSize = 2048
	// outputBufferSize is how much output is buffered unless the handler flushes it.
	outputBufferSize = 4 << 10
	// maxWriteSize is the most that one write sends. A client must read this much within the response
	// write timeout (Limits.AnswerIdle).
	maxWriteSize = 64 << 10
	// largeBufferSize is the size up to which a response is sent in one write.
	largeBufferSize = 32 << 10
	maxIntLen       = 20 // characters of a formatted int64
)

// output buffers the response of a connection. It is retained between consecutive requests.
type output struct {
	stage    [stagingBufferSize]byte // staging buffer: collects small writes of the body
	staged   int                     // bytes used in stage
	buf      []byte                  // backed by small or large
	n        int                     // bytes used in buf
	small    [outputBufferSize]byte
	large    *[largeBufferSize]byte // nil unless needed
	fields   []field                // the response header, sorted
	err      error                  // sticky write error
	headTime time.Time              // when the header was buffered; the next send uses it as now and clears it
}

var (
	outputPool = sync.Pool{New: func() any {
		o := new(output)
		o.buf = o.small[:]
		return o
	}}
	largeOutputPool = sync.Pool{New: func() any { return new([largeBufferSize]byte) }}
)

// output returns the output buffer, acquiring one if necessary.
func (c *conn) output() *output {
	if c.out == nil {
		c.out = outputPool.Get().(*output)
	}
	return c.out
}

// releaseOutput returns the output buffer to the pool.
func (c *conn) releaseOutput() {
	if o := c.out; o != nil {
		c.out = nil
		o.shrink()
		o.staged, o.n, o.err, o.headTime = 0, 0, nil, noTime
		clear(o.fields[:cap(o.fields)])
		outputPool.Put(o)
	}
}

// grow switches to the large buffer, because copying a response into it costs less than an
// additional system call and TLS record.
func (o *output) grow() {
	if o.large == nil {
		o.large = largeOutputPool.Get().(*[largeBufferSize]byte)
		copy(o.large[:], o.buf[:o.n])
		o.buf = o.large[:]
	}
}

// shrink switches back to the small buffer and returns the large buffer to the pool. The buffer
// must be empty.
func (o *output) shrink() {
	if o.large != nil {
		largeOutputPool.Put(o.large)
		o.large, o.buf = nil, o.small[:]
	}
}

// write appends p to the output buffer, and sends data to the client if p does not fit.
func (c *conn) write(p []byte) {
	o := c.out
	if o.n > 0 && len(p) > len(o.buf)-o.n && o.n+len(p) <= largeBufferSize {
		o.grow()
	}
	for len(p) > len(o.buf)-o.n && o.err == nil {
		if o.n == 0 {
			c.send(p)
			return
		}
		n := copy(o.buf[o.n:], p)
		o.n += n
		p = p[n:]
		_ = c.flush()
	}
	if o.err == nil {
		o.n += copy(o.buf[o.n:], p)
	}
}

// writeString appends each part to the output buffer, like write.
func (c *conn) writeString(parts ...string) {
	for _, s := range parts {
		if o := c.out; len(s) <= len(o.buf)-o.n {
			o.n += copy(o.buf[o.n:], s)
			continue
		}
		c.write([]byte(s))
	}
}

// writeInt appends n, formatted in the given base, to the output buffer.
func (c *conn) writeInt(n int64, base int) {
	o := c.out
	if len(o.buf)-o.n < maxIntLen {
		_ = c.flush()
	}
	o.n = len(strconv.AppendInt(o.buf[:o.n], n, base))
}

// flush sends the contents of the output buffer to the client.
func (c *conn) flush() error {
	o := c.out
	if o.n > 0 {
		n := o.n
		o.n = 0
		c.send(o.buf[:n])
		o.shrink()
	}
	return o.err
}

// send writes p to the connection, bypassing the buffer. It writes at most maxWriteSize bytes at a
// time and renews the deadline for each write, so that a slow client does not time out.
func (c *conn) send(p []byte) {
	o := c.out
	for len(p) > 0 && o.err == nil {
		piece := p[:min(len(p), maxWriteSize)]
		now, idle := o.headTime, c.srv.responseIdleTimeout()
		o.headTime = noTime
		if now.IsZero() {
			now = time.Now()
		}
		c.armWriteDeadline(now.Add(idle/2), idle/2)
		_, o.err = c.net.Write(piece)
		p = p[len(piece):]
	}
	if o.err != nil {
		_ = c.net.Close() // a partial response must not pass as complete
	}
}
