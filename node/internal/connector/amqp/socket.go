package amqp

import (
	"crypto/tls"
	"net"
	"sync/atomic"
)

// socket is the network connection as the library sees it. It closes after a failed read, because
// the library's own shutdown waits for writers, which a frozen broker blocks indefinitely.
type socket struct {
	net.Conn
	frames *frameReader
	cause  atomic.Pointer[error] // why it closed
	closed chan struct{}
}

func newSocket(conn net.Conn, limits bodyLimits) *socket {
	closed := make(chan struct{})
	return &socket{Conn: conn, frames: newFrameReader(conn, limits, closed), closed: closed}
}

// Read implements [io.Reader].
func (s *socket) Read(p []byte) (int, error) {
	n, err := s.frames.Read(p)
	if err != nil {
		s.abort(err)
	}
	return n, err
}

// Close closes the connection without waiting to send a TLS alert.
func (s *socket) Close() error {
	s.abort(net.ErrClosed)
	return nil
}

func (s *socket) abort(cause error) {
	if s.cause.CompareAndSwap(nil, &cause) {
		close(s.closed)
	}
	conn := s.Conn
	if secured, ok := conn.(*tls.Conn); ok {
		conn = secured.NetConn()
	}
	_ = conn.Close()
}
