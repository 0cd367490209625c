package trunk

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"
)

// The flow-control window limits the unread data of a stream. It grows while the reader keeps up.
const (
	initialWindow = 64 << 10
	maxWindow     = 256 << 10
)

// stream is a logical connection, one of many that share a multiplexed network connection ([Trunk]).
type stream struct {
	t  *Trunk
	id uint32

	mu            sync.Mutex
	readable      sync.Cond // on mu, as is writable
	writable      sync.Cond
	readBuf       []byte    // buffer of a blocked Read, which receives data directly
	readN         int       // bytes copied to readBuf
	in            recvQueue // data that no blocked Read consumed
	window        int       // current receive window
	unacked       int       // bytes read but not yet reported to the peer in a frameCredit
	credit        int       // send window: bytes that flow control allows this side to send
	awaitingReply bool      // data was sent and none received since
	peerDone      bool      // the peer sends no more data
	closed        bool      // by this side
	err           error     // why the stream can neither send nor receive
	readDeadline  deadline
	writeDeadline deadline
}

var errClosedByPeer = errors.New("the peer closed the stream")

func newStream(t *Trunk, id uint32) *stream {
	s := &stream{t: t, id: id, window: initialWindow, credit: initialWindow}
	s.readable.L, s.writable.L = &s.mu, &s.mu
	return s
}

// deliver passes data received from the peer to the stream's reader. It returns false if the peer
// exceeded the flow-control window.
func (s *stream) deliver(b []byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return true
	}
	s.awaitingReply = false
	if s.readBuf != nil && s.readN == 0 {
		s.readN = copy(s.readBuf, b)
		b = b[s.readN:]
	}
	s.in.write(b)
	s.readable.Broadcast()
	return s.in.size <= s.window
}

// handleControl applies a control frame from the peer. size is used only by frameCredit: it is the
// number of additional bytes that this side may send.
func (s *stream) handleControl(typ frameType, size int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch typ {
	case frameCredit:
		s.credit += size
	case frameCloseWrite:
		s.peerDone = true
	case frameClose:
		s.peerDone, s.err = true, errClosedByPeer
	case frameOpen, frameData: // handled by Trunk.handleFrame
	}
	s.readable.Broadcast()
	s.writable.Broadcast()
}

// fail makes reads and writes on the stream fail with cause, because the underlying connection has
// closed.
func (s *stream) fail(cause error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err == nil {
		s.err = cause
	}
	s.readable.Broadcast()
	s.writable.Broadcast()
}

// Read implements net.Conn.
func (s *stream) Read(p []byte) (int, error) {
	n, grant, err := s.read(p)
	if grant > 0 {
		_ = s.t.enqueue(frameCredit, s.id, grant, nil) // the next Read returns the error
	}
	return n, err
}

// read implements Read. It also returns grant, the number of additional bytes that flow control now
// allows the peer to send.
func (s *stream) read(p []byte) (n, grant int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for n == 0 {
		switch {
		case s.closed:
			return 0, 0, net.ErrClosed
		case s.readDeadline.expired:
			return 0, 0, os.ErrDeadlineExceeded
		case s.in.size > 0:
			n = s.in.read(p)
		case s.peerDone:
			return 0, 0, io.EOF
		case s.err != nil:
			return 0, 0, s.err
		case s.readBuf == nil:
			s.readBuf = p
			s.readable.Wait()
			n, s.readBuf, s.readN = s.readN, nil, 0
		default:
			s.readable.Wait()
		}
		if len(p) == 0 {
			return 0, 0, nil
		}
	}
	if s.unacked += n; s.unacked >= s.window/2 {
		if s.in.size == 0 && s.window < maxWindow { // the reader keeps up
			s.unacked += s.window
			s.window *= 2
		}
		grant, s.unacked = s.unacked, 0
	}
	return n, grant, nil
}

// Write implements net.Conn. Written data is queued and is sent even if the stream is then closed.
func (s *stream) Write(p []byte) (int, error) {
	for done := 0; ; {
		n, err := s.acquireCredit(len(p) - done)
		if err == nil {
			err = s.t.enqueue(frameData, s.id, n, p[done:done+n])
		}
		if err != nil {
			return done, err
		}
		if done += n; done == len(p) {
			return done, nil
		}
	}
}

// acquireCredit waits until flow control allows sending, reserves up to limit bytes of the send
// window, and returns the number reserved.
func (s *stream) acquireCredit(limit int) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		switch {
		case s.closed:
			return 0, net.ErrClosed
		case s.err != nil:
			return 0, s.err
		case s.writeDeadline.expired:
			return 0, os.ErrDeadlineExceeded
		case s.credit > 0:
			n := min(limit, s.credit, maxFrameData)
			s.credit -= n
			s.awaitingReply = true
			return n, nil
		}
		s.writable.Wait()
	}
}

// CloseWrite tells the peer that no more data follows.
func (s *stream) CloseWrite() error { return s.t.enqueue(frameCloseWrite, s.id, 0, nil) }

// Close implements net.Conn.
func (s *stream) Close() error {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return net.ErrClosed
	}
	s.closed = true
	s.in.reset()
	if s.awaitingReply && s.t.peerUnresponsive() {
		s.t.stale.Store(true)
	}
	s.readDeadline.stop()
	s.writeDeadline.stop()
	s.readable.Broadcast()
	s.writable.Broadcast()
	s.mu.Unlock()
	_ = s.t.enqueue(frameClose, s.id, 0, nil) // fails only if the connection, and so the stream, is already closed
	s.t.remove(s.id)
	return nil
}

// Silent reports, without blocking, whether the stream is idle and reusable: it is open, has no unread
// data, and the underlying connection is not presumed dead. Connection pools call it.
func (s *stream) Silent() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	isOpen := !s.closed && !s.peerDone && s.err == nil
	return isOpen && s.in.size == 0 && !s.t.stale.Load()
}

// LocalAddr implements net.Conn.
func (s *stream) LocalAddr() net.Addr { return s.t.nc.LocalAddr() }

// RemoteAddr implements net.Conn.
func (s *stream) RemoteAddr() net.Addr { return s.t.nc.RemoteAddr() }

// SetDeadline implements net.Conn.
func (s *stream) SetDeadline(expiresAt time.Time) error {
	return errors.Join(s.SetReadDeadline(expiresAt), s.SetWriteDeadline(expiresAt))
}

// SetReadDeadline implements net.Conn.
func (s *stream) SetReadDeadline(expiresAt time.Time) error {
	return s.setDeadline(&s.readDeadline, &s.readable, expiresAt)
}

// SetWriteDeadline implements net.Conn.
func (s *stream) SetWriteDeadline(expiresAt time.Time) error {
	return s.setDeadline(&s.writeDeadline, &s.writable, expiresAt)
}

// setDeadline sets the read or write deadline d. It wakes the goroutines that wait on cond, both
// now and when the deadline passes.
func (s *stream) setDeadline(d *deadline, cond *sync.Cond, expiresAt time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return net.ErrClosed
	}
	d.set(expiresAt, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		d.updateExpired()
		cond.Broadcast()
	})
	cond.Broadcast()
	return nil
}
