package front

import (
	"strconv"
	"sync"
	"time"
)

const (
	stageSize  = 2048     // an answer that is not longer gets its length from us
	outputSize = 4 << 10  // what is sent at a time at least, unless it is flushed
	pieceSize  = 64 << 10 // what a client must take within Limits.AnswerIdle
	joinedSize = 32 << 10 // an answer that fits into it is sent by one call
	longestInt = 20       // as text
)

// output is what is on its way to the client. It belongs to the connection and is kept
// between requests that follow each other.
type output struct {
	stage  [stageSize]byte // the beginning of a body, or of its next chunk
	staged int
	buf    []byte // first, or joined while there is more
	n      int    // bytes of buf
	first  [outputSize]byte
	joined *[joinedSize]byte // nil: not needed
	fields []field           // of the answer's header, sorted
	err    error             // why nothing can be sent any more
	now    time.Time         // when the head was written, until something is sent; zero: long ago
}

var (
	outputs = sync.Pool{New: func() any {
		o := new(output)
		o.buf = o.first[:]
		return o
	}}
	joineds = sync.Pool{New: func() any { return new([joinedSize]byte) }}
)

// output returns what is written to.
func (c *conn) output() *output {
	if c.out == nil {
		c.out = outputs.Get().(*output)
	}
	return c.out
}

// releaseOutput gives the memory back that the answer was written to.
func (c *conn) releaseOutput() {
	if o := c.out; o != nil {
		c.out = nil
		o.narrow()
		o.staged, o.n, o.err, o.now = 0, 0, nil, noTime
		clear(o.fields[:cap(o.fields)])
		outputs.Put(o)
	}
}

// widen makes room for a whole answer: to copy it costs less than another call of the
// system, and another record of TLS.
func (o *output) widen() {
	if o.joined == nil {
		o.joined = joineds.Get().(*[joinedSize]byte)
		copy(o.joined[:], o.buf[:o.n])
		o.buf = o.joined[:]
	}
}

// narrow gives that room back. Nothing may be buffered.
func (o *output) narrow() {
	if o.joined != nil {
		joineds.Put(o.joined)
		o.joined, o.buf = nil, o.first[:]
	}
}

// write buffers p, or sends it when it does not fit.
func (c *conn) write(p []byte) {
	o := c.out
	if o.n > 0 && len(p) > len(o.buf)-o.n && o.n+len(p) <= joinedSize {
		o.widen()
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

func (c *conn) writeString(parts ...string) {
	for _, s := range parts {
		if o := c.out; len(s) <= len(o.buf)-o.n {
			o.n += copy(o.buf[o.n:], s)
			continue
		}
		c.write([]byte(s))
	}
}

func (c *conn) writeInt(n int64, base int) {
	o := c.out
	if len(o.buf)-o.n < longestInt {
		_ = c.flush()
	}
	o.n = len(strconv.AppendInt(o.buf[:o.n], n, base))
}

// flush sends what is buffered.
func (c *conn) flush() error {
	o := c.out
	if o.n > 0 {
		n := o.n
		o.n = 0
		c.send(o.buf[:n])
		o.narrow()
	}
	return o.err
}

// send sends p at once, in pieces that even a slow client can take in time.
func (c *conn) send(p []byte) {
	o := c.out
	for len(p) > 0 && o.err == nil {
		piece := p[:min(len(p), pieceSize)]
		now, idle := o.now, c.srv.answerIdle()
		if o.now = noTime; now.IsZero() {
			now = time.Now()
		}
		c.writeUntil(now.Add(idle/2), idle/2)
		_, o.err = c.net.Write(piece)
		p = p[len(piece):]
	}
	if o.err != nil {
		_ = c.net.Close() // nobody may take what went out for a whole answer
	}
}
