package lb

import (
	"cmp"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/lb/socket"
)

const (
	freshFor    = time.Second            // a new connection has this long before it counts as idle
	lookAgain   = 100 * time.Millisecond // while there is no room
	tellEvery   = time.Minute
	closeAtOnce = 16 // idle connections, when the process has no descriptor left
)

// ConnectionsConfig is what [NewConnections] needs.
type ConnectionsConfig struct {
	Name   string       // of the port, for the log
	Most   int          // connections at a time; 0 means no limit
	Remedy string       // what an administrator can do when there are not enough
	Log    *slog.Logger // required
}

// Connections bounds how many connections a port has. At the limit the one that has been
// idle for the longest time makes room for a new one; when all are in use, new ones wait
// in the system's queue. It tells the log when connections cannot be taken.
type Connections struct {
	cfg    ConnectionsConfig
	all    sync.Map // net.Conn to *connection
	count  atomic.Int64
	closed atomic.Int64 // idle ones, to make room
	told   atomic.Int64 // when the log last said so, in Unix nanoseconds
}

// connection is what is known of an open one.
type connection struct {
	idle atomic.Int64 // from when it counts as idle, in Unix nanoseconds; 0 while it is in use
}

// NewConnections returns connections without any. Their listener and their Track belong
// to one [http.Server].
func NewConnections(cfg ConnectionsConfig) *Connections { return &Connections{cfg: cfg} }

// MadeRoom returns how many idle connections were closed for new ones.
func (c *Connections) MadeRoom() int64 { return c.closed.Load() }

// Track is for [http.Server.ConnState].
func (c *Connections) Track(conn net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		one := &connection{}
		one.idle.Store(time.Now().Add(freshFor).UnixNano())
		c.all.Store(conn, one)
		c.count.Add(1)
	case http.StateClosed, http.StateHijacked:
		if _, open := c.all.LoadAndDelete(conn); open {
			c.count.Add(-1)
		}
	default:
		v, _ := c.all.Load(conn)
		one, ok := v.(*connection)
		switch {
		case !ok:
		case state == http.StateIdle:
			one.idle.Store(time.Now().UnixNano())
		default:
			one.idle.Store(0)
		}
	}
}

// Listen returns a listener that takes a connection from ln when there is room for it.
func (c *Connections) Listen(ln net.Listener) net.Listener {
	return &boundListener{Listener: ln, of: c, done: make(chan struct{})}
}

type boundListener struct {
	net.Listener
	of   *Connections
	done chan struct{}
	once sync.Once
}

// Close implements net.Listener.
func (l *boundListener) Close() error {
	l.once.Do(func() { close(l.done) })
	return l.Listener.Close()
}

// Accept implements net.Listener.
func (l *boundListener) Accept() (net.Conn, error) {
	c := l.of
	for c.full() && len(c.idle()) == 0 {
		c.tell("connection limit reached and all are in use; new connections wait", nil)
		select {
		case <-l.done:
			return nil, net.ErrClosed
		case <-time.After(lookAgain):
		}
	}
	conn, err := l.Listener.Accept()
	switch {
	case err == nil && c.full():
		c.tell("connection limit reached; closing idle connections", nil)
		c.closeIdle(1 + c.cfg.Most/100) // some at once, because looking for them takes time
	case err != nil && !errors.Is(err, net.ErrClosed):
		c.tell("cannot accept a connection", err)
		c.closeIdle(closeAtOnce)
	}
	return socket.Quick(conn), err
}

func (c *Connections) full() bool { return c.cfg.Most > 0 && c.count.Load() >= int64(c.cfg.Most) }

// idleConn is a connection that nobody uses.
type idleConn struct {
	conn  net.Conn
	since int64
}

func (c *Connections) idle() []idleConn {
	var all []idleConn
	now := time.Now().UnixNano()
	c.all.Range(func(key, v any) bool {
		conn, _ := key.(net.Conn)
		if one, ok := v.(*connection); ok {
			if since := one.idle.Load(); since > 0 && since < now {
				all = append(all, idleConn{conn, since})
			}
		}
		return true
	})
	return all
}

// closeIdle closes up to so many of the connections that have been idle for the longest time.
func (c *Connections) closeIdle(most int) {
	all := c.idle()
	slices.SortFunc(all, func(a, b idleConn) int { return cmp.Compare(a.since, b.since) })
	for _, one := range all[:min(most, len(all))] {
		c.Track(one.conn, http.StateClosed)
		c.closed.Add(1)
		_ = one.conn.Close()
	}
}

// tell writes to the log, now and then.
func (c *Connections) tell(what string, err error) {
	now, last := time.Now().UnixNano(), c.told.Load()
	if now-last < int64(tellEvery) || !c.told.CompareAndSwap(last, now) {
		return
	}
	c.cfg.Log.Warn("running out of connections", "why", what, "port", c.cfg.Name, "open", c.count.Load(), "most", c.cfg.Most, "error", err, "remedy", c.cfg.Remedy)
}
