package front

import (
	"errors"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// maxDiscard is the maximum number of unread request body bytes that the server reads and drops to
// keep the connection reusable.
const maxDiscard = 256 << 10

// body is a request body, either of fixed length or chunked.
type body struct {
	exchange        *exchange
	expectsContinue bool        // the client waits for "100 Continue"
	continueDone    atomic.Bool // "100 Continue" has been sent or canceled
	mu              sync.Mutex
	remaining       int64 // bytes of the body, or of the current chunk
	chunks          chunkState
	sawEOF          bool
	closed          bool
	err             error         // sticky read error
	waited          time.Duration // total time spent waiting for the client
	received        int64         // body bytes read so far
}

// reset prepares to read a body of the given length, which may be chunkedLength.
func (b *body) reset(x *exchange, length int64) {
	b.exchange, b.remaining, b.sawEOF = x, length, length == 0
	if length == chunkedLength {
		b.remaining, b.chunks.enabled = 0, true
	}
}

// Read implements io.Reader.
func (b *body) Read(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closed {
		return 0, http.ErrBodyReadAfterClose
	}
	b.sendContinue()
	return b.read(p)
}

// read is like Read, but it neither checks whether the body is closed nor sends "100 Continue". The
// caller holds mu.
func (b *body) read(p []byte) (int, error) {
	switch {
	case b.err != nil:
		return 0, b.err
	case b.sawEOF:
		return 0, io.EOF
	case len(p) == 0:
		return 0, nil
	}
	if b.chunks.enabled && b.remaining == 0 {
		if b.err = b.nextChunk(); b.err != nil || b.sawEOF {
			return b.finishRead(0)
		}
	}
	n, err := b.readRaw(p[:min(int64(len(p)), b.remaining)])
	b.remaining -= int64(n)
	b.received += int64(n)
	if err != nil {
		b.err = err
	} else if b.remaining == 0 && !b.chunks.enabled {
		b.sawEOF = true
	}
	return b.finishRead(n)
}

// finishRead returns n together with io.EOF or the body's read error, if any. At EOF it also
// notifies the disconnect watcher that the body is complete.
func (b *body) finishRead(n int) (int, error) {
	if b.sawEOF {
		b.exchange.c.updateWatcher(false, true)
		return n, io.EOF
	}
	return n, b.err
}

// readRaw copies buffered input to p, reading from the connection first if the buffer is empty. It
// does not interpret chunk framing.
func (b *body) readRaw(p []byte) (int, error) {
	c := b.exchange.c
	if c.in.r == c.in.w {
		if len(p) >= inputBufferSize && !c.in.hasPeek { // bypass the buffer
			n := 0
			err := b.timedRead(func() (err error) { n, err = c.net.Read(p); return err })
			return n, bodyReadError(n, err)
		}
		if err := b.timedRead(func() error { return c.in.fill(c.net) }); err != nil {
			return 0, bodyReadError(0, err)
		}
	}
	n := copy(p, c.in.buffered())
	c.in.r += n
	return n, nil
}

// bodyReadError converts the result of a connection read to the error for the body's reader: nil if
// any bytes were read, and io.ErrUnexpectedEOF instead of io.EOF.
func bodyReadError(n int, err error) error {
	switch {
	case n > 0 || err == nil:
		return nil
	case errors.Is(err, io.EOF):
		return io.ErrUnexpectedEOF
	}
	return err
}

// timedRead calls read with a deadline that enforces Limits.BodyIdle and Limits.BodyRate, so that a
// stalled or very slow client cannot block a handler.
func (b *body) timedRead(read func() error) error {
	limits := &b.exchange.c.srv.Limits
	start, idle := time.Now(), limits.bodyIdleTimeout()
	rateAllowance := idle + time.Duration(b.received/int64(limits.minBodyRate()))*time.Second - b.waited
	b.exchange.c.armReadDeadline(start.Add(min(idle, rateAllowance)), idle/8)
	err := read()
	b.waited += time.Since(start)
	return err
}

// sendContinue sends "100 Continue" if the client is waiting for it.
func (b *body) sendContinue() {
	if !b.expectsContinue || b.continueDone.Load() {
		return
	}
	x := b.exchange
	x.mu.Lock()
	defer x.mu.Unlock()
	if b.continueDone.Load() {
		return
	}
	x.c.output()
	x.c.writeString("HTTP/1.1 100 Continue\r\n\r\n")
	_ = x.c.flush()
	b.continueDone.Store(true)
}

// cancelContinue prevents "100 Continue" from being sent later, because the handler has started to
// respond.
func (b *body) cancelContinue() {
	if b.expectsContinue && !b.continueDone.Load() {
		b.exchange.mu.Lock()
		b.continueDone.Store(true)
		b.exchange.mu.Unlock()
	}
}

// Close implements io.Closer. The rest of the body is discarded when the request finishes.
func (b *body) Close() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = true
	return nil
}

// discard reads and drops the rest of the body. It returns false if the rest is too large or cannot
// be read.
func (b *body) discard() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.sawEOF {
		return true
	}
	if b.err != nil || b.expectsContinue || b.remaining > maxDiscard {
		return false
	}
	var scratch [1 << 10]byte
	for discarded := 0; discarded <= maxDiscard && b.err == nil && !b.sawEOF; {
		n, _ := b.read(scratch[:])
		discarded += n
	}
	return b.sawEOF
}
