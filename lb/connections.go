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
	// newConnGrace is how long a new connection is exempt from being closed as idle.
	newConnGrace = time.Second
	// limitPollInterval is how often the listener checks for a free slot while the connection limit is reached.
	limitPollInterval = 100 * time.Millisecond
	// warnInterval is the minimum time between two warnings about the connection limit.
	warnInterval = time.Minute
	closeBatch   = 16 // idle connections to close when file descriptors run out
)

// ConnectionsConfig configures [NewConnections].
type ConnectionsConfig struct {
	Name   string       // of the port, for log messages
	Most   int          // maximum concurrent connections; 0 means no limit
	Remedy string       // advice for the administrator, logged when connections cannot be accepted
	Log    *slog.Logger // required
}

// Connections limits the number of connections on a port. At the limit, the longest-idle
// connection is closed to admit a new one; if none is idle, new ones wait in the kernel's accept
// queue. It logs a warning when connections cannot be accepted.
type Connections struct {
	cfg        ConnectionsConfig
	conns      sync.Map // net.Conn to *connState
	count      atomic.Int64
	idleClosed atomic.Int64 // idle connections closed to admit new ones
	lastWarned atomic.Int64 // Unix nanoseconds
}

// connState is the state of an open connection.
type connState struct {
	idleSince atomic.Int64 // Unix nanoseconds; 0 while in use
}

// NewConnections returns a connection limiter with no open connections. Use its Listen and Track
// methods with the same [http.Server].
func NewConnections(cfg ConnectionsConfig) *Connections { return &Connections{cfg: cfg} }

// MadeRoom returns the total number of idle connections that were closed to free capacity for new connections.
func (c *Connections) MadeRoom() int64 { return c.idleClosed.Load() }

// Track records that a connection has changed state. Use it as [http.Server.ConnState].
func (c *Connections) Track(conn net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		cs := &connState{}
		cs.idleSince.Store(time.Now().Add(newConnGrace).UnixNano())
		c.conns.Store(conn, cs)
		c.count.Add(1)
	case http.StateClosed, http.StateHijacked:
		if _, open := c.conns.LoadAndDelete(conn); open {
			c.count.Add(-1)
		}
	default:
		v, _ := c.conns.Load(conn)
		cs, ok := v.(*connState)
		switch {
		case !ok:
		case state == http.StateIdle:
			cs.idleSince.Store(time.Now().UnixNano())
		default:
			cs.idleSince.Store(0)
		}
	}
}

// Listen returns a listener that accepts connections from ln within the limit.
func (c *Connections) Listen(ln net.Listener) net.Listener {
	return &limitListener{Listener: ln, conns: c, done: make(chan struct{})}
}

// limitListener is a net.Listener that enforces the connection limit of a [Connections].
type limitListener struct {
	net.Listener
	conns *Connections
	done  chan struct{}
	once  sync.Once
}

// Close implements net.Listener.
func (l *limitListener) Close() error {
	l.once.Do(func() { close(l.done) })
	return l.Listener.Close()
}

// Accept implements net.Listener.
func (l *limitListener) Accept() (net.Conn, error) {
	c := l.conns
	for c.atLimit() && len(c.idleConns()) == 0 {
		c.warn("connection limit reached and all are in use; new connections wait", nil)
		select {
		case <-l.done:
			return nil, net.ErrClosed
		case <-time.After(limitPollInterval):
		}
	}
	conn, err := l.Listener.Accept()
	switch {
	case err == nil && c.atLimit():
		c.warn("connection limit reached; closing idle connections", nil)
		c.closeIdle(1 + c.cfg.Most/100) // in batches, because the scan is slow
	case err != nil && !errors.Is(err, net.ErrClosed):
		c.warn("cannot accept a connection", err)
		c.closeIdle(closeBatch)
	}
	return socket.Quick(conn), err
}

// atLimit reports whether the maximum number of connections is open.
func (c *Connections) atLimit() bool { return c.cfg.Most > 0 && c.count.Load() >= int64(c.cfg.Most) }

// idleConn is an idle connection and the time at which it became idle.
type idleConn struct {
	conn  net.Conn
	since int64
}

// idleConns returns the connections that are currently idle, in no particular order.
func (c *Connections) idleConns() []idleConn {
	var all []idleConn
	now := time.Now().UnixNano()
	c.conns.Range(func(key, v any) bool {
		conn, _ := key.(net.Conn)
		if cs, ok := v.(*connState); ok {
			if since := cs.idleSince.Load(); since > 0 && since < now {
				all = append(all, idleConn{conn, since})
			}
		}
		return true
	})
	return all
}

// closeIdle closes up to limit idle connections, longest-idle first.
func (c *Connections) closeIdle(limit int) {
	all := c.idleConns()
	slices.SortFunc(all, func(a, b idleConn) int { return cmp.Compare(a.since, b.since) })
	for _, ic := range all[:min(limit, len(all))] {
		c.Track(ic.conn, http.StateClosed)
		c.idleClosed.Add(1)
		_ = ic.conn.Close()
	}
}

// warn logs a warning, at most once per warnInterval.
func (c *Connections) warn(reason string, err error) {
	now, last := time.Now().UnixNano(), c.lastWarned.Load()
	if now-last < int64(warnInterval) || !c.lastWarned.CompareAndSwap(last, now) {
		return
	}
	c.cfg.Log.Warn("running out of connections", "why", reason, "port", c.cfg.Name, "open", c.count.Load(), "most", c.cfg.Most, "error", err, "remedy", c.cfg.Remedy)
}
