package trunk

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"
)

// How much a stream may send that its reader has not read yet: more and more while the
// reader is the faster one.
const (
	window     = 64 << 10
	mostWindow = 256 << 10
)

// stream is one of the connections that a trunk carries.
type stream struct {
	t  *Trunk
	id uint32

	mu       sync.Mutex
	readable sync.Cond // on mu, as writable
	writable sync.Cond
	into     []byte // of a Read that waits: what comes goes there at once
	got      int    // bytes of into
	in       queue  // came when nobody waited
	window   int    // as it is now for the far side
	owed     int    // bytes that were read, and that the far side does not know of
	credit   int    // bytes that may be sent
	asked    bool   // something was sent, and nothing came since
	finished bool   // the far side says no more
	closed   bool   // by this side
	gone     error  // why nothing can be sent any more, and nothing comes
	readEnd  deadline
	writeEnd deadline
}

var errClosed = errors.New("the peer closed the stream")

func newStream(t *Trunk, id uint32) *stream {
	s := &stream{t: t, id: id, window: window, credit: window}
	s.readable.L, s.writable.L = &s.mu, &s.mu
	return s
}

// deliver takes data; false if it is more than the far side may send.
func (s *stream) deliver(b []byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return true
	}
	s.asked = false
	if s.into != nil && s.got == 0 {
		s.got = copy(s.into, b)
		b = b[s.got:]
	}
	s.in.put(b)
	s.readable.Broadcast()
	return s.in.size <= s.window
}

// told takes what the far side says beside data.
func (s *stream) told(k kind, size int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch k {
	case credit:
		s.credit += size
	case ended:
		s.finished = true
	case closed:
		s.finished, s.gone = true, errClosed
	case opened, data: // are not told
	}
	s.readable.Broadcast()
	s.writable.Broadcast()
}

// fail ends the stream with its trunk.
func (s *stream) fail(why error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.gone == nil {
		s.gone = why
	}
	s.readable.Broadcast()
	s.writable.Broadcast()
}

// Read implements net.Conn.
func (s *stream) Read(p []byte) (int, error) {
	n, owed, err := s.read(p)
	if owed > 0 {
		_ = s.t.put(credit, s.id, owed, nil) // the next Read has the error
	}
	return n, err
}

// read returns besides how much the far side is to be credited now.
func (s *stream) read(p []byte) (n, owed int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for n == 0 {
		switch {
		case s.closed:
			return 0, 0, net.ErrClosed
		case s.readEnd.over:
			return 0, 0, os.ErrDeadlineExceeded
		case s.in.size > 0:
			n = s.in.take(p)
		case s.finished:
			return 0, 0, io.EOF
		case s.gone != nil:
			return 0, 0, s.gone
		case s.into == nil:
			s.into = p
			s.readable.Wait()
			n, s.into, s.got = s.got, nil, 0
		default:
			s.readable.Wait()
		}
		if len(p) == 0 {
			return 0, 0, nil
		}
	}
	if s.owed += n; s.owed >= s.window/2 {
		if s.in.size == 0 && s.window < mostWindow { // the reader has to wait
			s.owed += s.window
			s.window *= 2
		}
		owed, s.owed = s.owed, 0
	}
	return n, owed, nil
}

// Write implements net.Conn. What it took goes out soon, even if the stream is closed then.
func (s *stream) Write(p []byte) (int, error) {
	for done := 0; ; {
		n, err := s.allowed(len(p) - done)
		if err == nil {
			err = s.t.put(data, s.id, n, p[done:done+n])
		}
		if err != nil {
			return done, err
		}
		if done += n; done == len(p) {
			return done, nil
		}
	}
}

// allowed waits until some of so many bytes may be sent, and returns how many.
func (s *stream) allowed(most int) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		switch {
		case s.closed:
			return 0, net.ErrClosed
		case s.gone != nil:
			return 0, s.gone
		case s.writeEnd.over:
			return 0, os.ErrDeadlineExceeded
		case s.credit > 0:
			n := min(most, s.credit, mostData)
			s.credit -= n
			s.asked = true
			return n, nil
		}
		s.writable.Wait()
	}
}

// CloseWrite tells the far side that no more follows.
func (s *stream) CloseWrite() error { return s.t.put(ended, s.id, 0, nil) }

// Close implements net.Conn.
func (s *stream) Close() error {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return net.ErrClosed
	}
	s.closed = true
	s.in.drop()
	if s.asked && s.t.silent() {
		s.t.stale.Store(true)
	}
	s.readEnd.stop()
	s.writeEnd.stop()
	s.readable.Broadcast()
	s.writable.Broadcast()
	s.mu.Unlock()
	_ = s.t.put(closed, s.id, 0, nil) // with the trunk, all of its streams have ended
	s.t.remove(s.id)
	return nil
}

// Silent reports, without waiting, whether the stream is open and nothing has come by it.
func (s *stream) Silent() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	isOpen := !s.closed && !s.finished && s.gone == nil
	return isOpen && s.in.size == 0 && !s.t.stale.Load()
}

// LocalAddr implements net.Conn.
func (s *stream) LocalAddr() net.Addr { return s.t.nc.LocalAddr() }

// RemoteAddr implements net.Conn.
func (s *stream) RemoteAddr() net.Addr { return s.t.nc.RemoteAddr() }

// SetDeadline implements net.Conn.
func (s *stream) SetDeadline(end time.Time) error {
	return errors.Join(s.SetReadDeadline(end), s.SetWriteDeadline(end))
}

// SetReadDeadline implements net.Conn.
func (s *stream) SetReadDeadline(end time.Time) error { return s.limit(&s.readEnd, &s.readable, end) }

// SetWriteDeadline implements net.Conn.
func (s *stream) SetWriteDeadline(end time.Time) error { return s.limit(&s.writeEnd, &s.writable, end) }

func (s *stream) limit(d *deadline, wake *sync.Cond, end time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return net.ErrClosed
	}
	d.set(end, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		d.look()
		wake.Broadcast()
	})
	wake.Broadcast()
	return nil
}
