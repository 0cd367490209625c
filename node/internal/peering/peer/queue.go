package peer

import (
	"net"
	"sync"
)

// Queue is a listener of the connections that a [Service] is given at the control port, for
// who wants to accept them.
type Queue struct {
	addr   net.Addr
	next   chan net.Conn
	closed chan struct{}

	mu    sync.Mutex
	conns map[*peerConn]bool // that have not ended; nil once it is closed
}

// NewQueue returns one that says it listens at addr.
func NewQueue(addr net.Addr) *Queue {
	return &Queue{addr: addr, next: make(chan net.Conn), closed: make(chan struct{}), conns: map[*peerConn]bool{}}
}

// Give has a connection accepted and returns when it has ended.
func (q *Queue) Give(conn net.Conn) {
	c := &peerConn{Conn: conn, done: make(chan struct{})}
	if !q.keep(c) {
		_ = conn.Close() // nobody wants it
		return
	}
	select {
	case q.next <- c:
	case <-q.closed:
	}
	<-c.done
	q.mu.Lock()
	defer q.mu.Unlock()
	delete(q.conns, c)
}

func (q *Queue) keep(c *peerConn) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.conns == nil {
		return false
	}
	q.conns[c] = true
	return true
}

// Accept implements net.Listener.
func (q *Queue) Accept() (net.Conn, error) {
	select {
	case c := <-q.next:
		return c, nil
	case <-q.closed:
		return nil, net.ErrClosed
	}
}

// Close ends the listener and all connections that it gave out.
func (q *Queue) Close() error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.conns == nil {
		return nil
	}
	close(q.closed)
	for c := range q.conns {
		_ = c.Close() // that is all that is wanted of it
	}
	q.conns = nil
	return nil
}

// Addr implements net.Listener.
func (q *Queue) Addr() net.Addr { return q.addr }
