package replica

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// The first byte of a connection selects its protocol.
const (
	connRaft     = 'r'
	connRequests = 'q'
)

// handshakeTimeout limits how long a new connection may take to send its protocol byte and complete
// the handshake.
const handshakeTimeout = 10 * time.Second

// connMux shares one listener between raft and the members' HTTP requests.
type connMux struct {
	listener net.Listener
	dial     func(ctx context.Context, address string) (net.Conn, error)
	requests *streamLayer

	mu   sync.Mutex
	raft *streamLayer // of the current instance; nil if there is none
	work sync.WaitGroup
}

func newConnMux(l net.Listener, dial func(context.Context, string) (net.Conn, error)) *connMux {
	c := &connMux{listener: l, dial: dial}
	c.requests = c.newLayer(connRequests)
	c.work.Go(c.accept)
	return c
}

func (c *connMux) close() error {
	err := c.listener.Close()
	c.mu.Lock()
	r := c.raft
	c.mu.Unlock()
	if r != nil {
		r.closeAll()
	}
	c.requests.closeAll()
	c.work.Wait()
	return err
}

// accept accepts and routes connections until the listener is closed.
func (c *connMux) accept() {
	for {
		conn, err := c.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as too many open files
			time.Sleep(10 * time.Millisecond)
			continue
		}
		c.work.Go(func() { c.route(conn) })
	}
}

// route runs the handshake and passes a connection to the layer of its protocol.
func (c *connMux) route(conn net.Conn) {
	_ = conn.SetDeadline(time.Now().Add(handshakeTimeout)) // a broken connection fails on read
	var protocol [1]byte
	_, err := conn.Read(protocol[:])
	c.mu.Lock()
	to := map[byte]*streamLayer{connRaft: c.raft, connRequests: c.requests}[protocol[0]]
	c.mu.Unlock()
	accepted := err == nil && to != nil && to.readHeader(conn) && to.runHandshake(conn) == nil
	_ = conn.SetDeadline(time.Time{})
	if !accepted || !to.track(conn) {
		_ = conn.Close() // the peer was rejected, or the replica has stopped
		return
	}
	select {
	case to.accepted <- &trackedConn{conn, to}:
	case <-to.closed:
	}
}

// newRaftLayer returns a new layer for raft, replacing the previous one.
func (c *connMux) newRaftLayer() *streamLayer {
	l := c.newLayer(connRaft)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.raft = l
	return l
}

// newLayer returns a stream layer for protocol, which is connRaft or connRequests.
func (c *connMux) newLayer(protocol byte) *streamLayer {
	return &streamLayer{protocol: protocol, mux: c, accepted: make(chan net.Conn), closed: make(chan struct{}), conns: map[net.Conn]bool{}}
}

// streamLayer carries one protocol of a connMux. It implements [raft.StreamLayer].
type streamLayer struct {
	protocol byte
	mux      *connMux
	accepted chan net.Conn
	closed   chan struct{}

	mu           sync.Mutex
	conns        map[net.Conn]bool // nil once closed
	header       func() []byte     // sent after the protocol byte; may be nil
	acceptHeader func(io.Reader) bool
	handshake    func(net.Conn) error // run by both ends after the header; may be nil
}

// setHandshake sets the functions that write the header, validate it and run the handshake.
func (l *streamLayer) setHandshake(header func() []byte, acceptHeader func(io.Reader) bool, handshake func(net.Conn) error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.header, l.acceptHeader, l.handshake = header, acceptHeader, handshake
}

// runHandshake runs the configured handshake, if any, in which both ends of a connection check each
// other.
func (l *streamLayer) runHandshake(c net.Conn) error {
	l.mu.Lock()
	handshake := l.handshake
	l.mu.Unlock()
	if handshake == nil {
		return nil
	}
	return handshake(c)
}

// readHeader reads a connection's header and reports whether it is accepted.
func (l *streamLayer) readHeader(c net.Conn) bool {
	l.mu.Lock()
	acceptHeader := l.acceptHeader
	l.mu.Unlock()
	if acceptHeader == nil {
		return l.protocol == connRequests
	}
	return acceptHeader(c)
}

// preamble returns the first bytes of an outgoing connection: the protocol byte and the header.
func (l *streamLayer) preamble() []byte {
	l.mu.Lock()
	header := l.header
	l.mu.Unlock()
	if header == nil {
		return []byte{l.protocol}
	}
	return append([]byte{l.protocol}, header()...)
}

// track registers a connection and reports whether the layer is still open.
func (l *streamLayer) track(c net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conns == nil {
		return false
	}
	l.conns[c] = true
	return true
}

func (l *streamLayer) untrack(c net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.conns, c)
}

// closeAll closes the layer and all its connections.
func (l *streamLayer) closeAll() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conns == nil {
		return
	}
	for c := range l.conns {
		_ = c.Close()
	}
	l.conns = nil
	close(l.closed)
}

// trackedConn unregisters from its layer when it is closed.
type trackedConn struct {
	net.Conn
	layer *streamLayer
}

func (c *trackedConn) Close() error {
	c.layer.untrack(c.Conn)
	return c.Conn.Close()
}

// Accept returns the next connection.
func (l *streamLayer) Accept() (net.Conn, error) {
	select {
	case c := <-l.accepted:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close closes the layer and all its connections.
func (l *streamLayer) Close() error {
	l.closeAll()
	return nil
}

// Addr returns the address of the shared listener.
func (l *streamLayer) Addr() net.Addr { return l.mux.listener.Addr() }

// Dial connects to another member.
func (l *streamLayer) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	conn, err := l.connect(ctx, string(address))
	if err != nil {
		return nil, err
	}
	return &scaledDeadlineConn{Conn: conn}, nil
}

// dialUntilClosed dials a member, and gives up when the layer closes. Raft's shutdown waits for its dials, and a
// frozen member accepts connections without ever completing them.
func (l *streamLayer) dialUntilClosed(ctx context.Context, address string) (net.Conn, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() { // exits with ctx
		select {
		case <-l.closed:
			cancel()
		case <-ctx.Done():
		}
	}()
	return l.mux.dial(ctx, address)
}

// connect dials a member, sends the preamble and runs the handshake.
func (l *streamLayer) connect(ctx context.Context, address string) (net.Conn, error) {
	conn, err := l.dialUntilClosed(ctx, address)
	if err != nil {
		return nil, err
	}
	if !l.track(conn) {
		return nil, errors.Join(net.ErrClosed, conn.Close())
	}
	if l.protocol == connRequests {
		discardOnClose(conn)
	}
	c := &trackedConn{conn, l}
	until, bounded := ctx.Deadline()
	if !bounded {
		until = time.Now().Add(handshakeTimeout)
	}
	_ = conn.SetDeadline(until) // a broken connection fails on write
	_, err = conn.Write(l.preamble())
	if err == nil {
		err = l.runHandshake(conn)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	_ = conn.SetDeadline(time.Time{}) // see above
	return c, nil
}

// discardOnClose makes Close drop the data that the peer has not acknowledged. The kernel would otherwise
// retransmit a canceled request for minutes, and it could replace a newer write once the link recovers.
func discardOnClose(conn net.Conn) {
	if secure, ok := conn.(interface{ NetConn() net.Conn }); ok { // such as TLS
		conn = secure.NetConn()
	}
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0) // a broken connection fails on write
	}
}
