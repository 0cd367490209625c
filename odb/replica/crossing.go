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

// The first byte of a connection says what it is for.
const (
	forRaft     = 'r'
	forRequests = 'q'
)

// introduced bounds how long a connection may take to say what it is for.
const introduced = 10 * time.Second

// crossing shares one listener between raft and the members' requests.
type crossing struct {
	listener net.Listener
	dial     func(ctx context.Context, address string) (net.Conn, error)
	requests *lane

	mu   sync.Mutex
	raft *lane // of the present life of the replica; nil while there is none
	work sync.WaitGroup
}

func newCrossing(l net.Listener, dial func(context.Context, string) (net.Conn, error)) *crossing {
	c := &crossing{listener: l, dial: dial}
	c.requests = c.lane(forRequests)
	c.work.Go(c.accept)
	return c
}

func (c *crossing) close() error {
	err := c.listener.Close()
	c.mu.Lock()
	r := c.raft
	c.mu.Unlock()
	if r != nil {
		r.cut()
	}
	c.requests.cut()
	c.work.Wait()
	return err
}

func (c *crossing) accept() {
	for {
		conn, err := c.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // such as too many open files
			time.Sleep(10 * time.Millisecond)
			continue
		}
		c.work.Go(func() { c.sort(conn) })
	}
}

// sort hands a connection to whom it is for.
func (c *crossing) sort(conn net.Conn) {
	_ = conn.SetDeadline(time.Now().Add(introduced)) // a broken one shows when it is read
	var kind [1]byte
	_, err := conn.Read(kind[:])
	c.mu.Lock()
	to := map[byte]*lane{forRaft: c.raft, forRequests: c.requests}[kind[0]]
	c.mu.Unlock()
	welcome := err == nil && to != nil && to.admits(conn) && to.meets(conn) == nil
	_ = conn.SetDeadline(time.Time{})
	if !welcome || !to.keep(conn) {
		_ = conn.Close() // of a stranger, or of a replica that has stopped
		return
	}
	select {
	case to.arrived <- &laneConn{conn, to}:
	case <-to.closed:
	}
}

// raftLane returns a new lane for raft, in the place of the one before.
func (c *crossing) raftLane() *lane {
	l := c.lane(forRaft)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.raft = l
	return l
}

func (c *crossing) lane(kind byte) *lane {
	return &lane{kind: kind, crossing: c, arrived: make(chan net.Conn), closed: make(chan struct{}), conns: map[net.Conn]bool{}}
}

// lane is the part of a crossing that one user has: a [raft.StreamLayer].
type lane struct {
	kind     byte
	crossing *crossing
	arrived  chan net.Conn
	closed   chan struct{}

	mu    sync.Mutex
	conns map[net.Conn]bool // nil once it is cut
	greet func() []byte     // what a connection begins with; nil: with nothing
	admit func(io.Reader) bool
	meet  func(net.Conn) error // what both ends do then; nil: nothing
}

// introduce sets what is said first on each connection, and who judges it.
func (l *lane) introduce(greet func() []byte, admit func(io.Reader) bool, meet func(net.Conn) error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.greet, l.admit, l.meet = greet, admit, meet
}

// meets has both ends of a connection judge each other.
func (l *lane) meets(c net.Conn) error {
	l.mu.Lock()
	meet := l.meet
	l.mu.Unlock()
	if meet == nil {
		return nil
	}
	return meet(c)
}

// admits reads what a connection begins with and reports whether it may go on.
func (l *lane) admits(c net.Conn) bool {
	l.mu.Lock()
	admit := l.admit
	l.mu.Unlock()
	if admit == nil {
		return l.kind == forRequests
	}
	return admit(c)
}

func (l *lane) greeting() []byte {
	l.mu.Lock()
	greet := l.greet
	l.mu.Unlock()
	if greet == nil {
		return []byte{l.kind}
	}
	return append([]byte{l.kind}, greet()...)
}

// keep takes a connection in and reports whether the lane is still open.
func (l *lane) keep(c net.Conn) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conns == nil {
		return false
	}
	l.conns[c] = true
	return true
}

func (l *lane) forget(c net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.conns, c)
}

// cut closes the lane and every connection of it.
func (l *lane) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conns == nil {
		return
	}
	for c := range l.conns {
		_ = c.Close() // that is all that is wanted of it
	}
	l.conns = nil
	close(l.closed)
}

// laneConn tells its lane when it is closed.
type laneConn struct {
	net.Conn
	lane *lane
}

func (c *laneConn) Close() error {
	c.lane.forget(c.Conn)
	return c.Conn.Close()
}

// Accept returns the next connection.
func (l *lane) Accept() (net.Conn, error) {
	select {
	case c := <-l.arrived:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close cuts the lane.
func (l *lane) Close() error {
	l.cut()
	return nil
}

// Addr returns the address of the common listener.
func (l *lane) Addr() net.Addr { return l.crossing.listener.Addr() }

// Dial connects to another member.
func (l *lane) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	conn, err := l.connect(ctx, string(address))
	if err != nil {
		return nil, err
	}
	return &patientConn{Conn: conn}, nil
}

func (l *lane) connect(ctx context.Context, address string) (net.Conn, error) {
	conn, err := l.crossing.dial(ctx, address)
	if err != nil {
		return nil, err
	}
	if !l.keep(conn) {
		return nil, errors.Join(net.ErrClosed, conn.Close())
	}
	c := &laneConn{conn, l}
	until, bounded := ctx.Deadline()
	if !bounded {
		until = time.Now().Add(introduced)
	}
	_ = conn.SetDeadline(until) // a broken one shows when it is written to
	_, err = conn.Write(l.greeting())
	if err == nil {
		err = l.meets(conn)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	_ = conn.SetDeadline(time.Time{}) // see above
	return c, nil
}
