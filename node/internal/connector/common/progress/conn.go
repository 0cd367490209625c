// Package progress tells a slow transfer from a stalled one. It provides sockets that count what they
// transfer, and a timeout that restarts while data moves.
package progress

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
)

// pieceSize is how much is written at a time, so that a large write shows progress before it ends.
const pieceSize = 32 << 10

// Host returns a host whose Dial opens sockets that a [Probe] can observe. Their deadlines restart while
// data moves, because client libraries set one deadline for a whole message. One in the past is final.
func Host(h connector.Host) connector.Host { return host{h} }

type host struct{ connector.Host }

// Dial implements [connector.Host].
func (h host) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := h.Host.Dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return &socket{Conn: conn}, nil
}

// socket counts the bytes of a connection, below TLS.
type socket struct {
	net.Conn
	sent, received atomic.Int64
	writing        atomic.Bool

	writeTurn sync.Mutex // the pieces of concurrent writes must not interleave

	readDeadline, writeDeadline deadline
}

// socketOf returns the socket below conn, or nil if [Host] has not opened it.
func socketOf(conn net.Conn) *socket {
	if secured, ok := conn.(*tls.Conn); ok {
		conn = secured.NetConn()
	}
	s, _ := conn.(*socket)
	return s
}

func (s *socket) sample() sample {
	if s == nil {
		return sample{}
	}
	return sample{sent: s.sent.Load(), received: s.received.Load(), writing: s.writing.Load()}
}

// Read implements [net.Conn].
func (s *socket) Read(p []byte) (int, error) {
	for {
		n, err := s.Conn.Read(p)
		s.received.Add(int64(n))
		if n > 0 || !s.readDeadline.extend(err, s.Conn.SetReadDeadline) {
			return n, err
		}
	}
}

// Write implements [net.Conn].
func (s *socket) Write(p []byte) (n int, err error) {
	s.writeTurn.Lock()
	defer s.writeTurn.Unlock()
	s.writing.Store(true)
	defer s.writing.Store(false)
	for n < len(p) {
		written, err := s.Conn.Write(p[n:min(len(p), n+pieceSize)])
		n += written
		s.sent.Add(int64(written))
		if err != nil && !s.writeDeadline.extend(err, s.Conn.SetWriteDeadline) {
			return n, err
		}
	}
	return n, nil
}

// CloseWrite closes the sending side of a TCP connection.
func (s *socket) CloseWrite() error {
	if half, ok := s.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}

// SetDeadline implements [net.Conn].
func (s *socket) SetDeadline(t time.Time) error {
	return errors.Join(s.SetReadDeadline(t), s.SetWriteDeadline(t))
}

// SetReadDeadline implements [net.Conn].
func (s *socket) SetReadDeadline(t time.Time) error {
	return s.readDeadline.set(t, newProbe(s, Unlimited), s.Conn.SetReadDeadline)
}

// SetWriteDeadline implements [net.Conn].
func (s *socket) SetWriteDeadline(t time.Time) error {
	return s.writeDeadline.set(t, newProbe(s, 0), s.Conn.SetWriteDeadline)
}

// deadline is a socket's read or write deadline.
type deadline struct {
	mu     sync.Mutex
	period time.Duration // not positive if there is no deadline, or if it was set to interrupt a call
	probe  Probe
}

func (d *deadline) set(t time.Time, probe Probe, apply func(time.Time) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.period, d.probe = time.Until(t), probe
	return apply(t)
}

// extend restarts the deadline if err is its expiry and data has moved, and reports whether it did.
func (d *deadline) extend(err error, apply func(time.Time) error) bool {
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.period > 0 && d.probe.Moved() && apply(time.Now().Add(d.period)) == nil
}
