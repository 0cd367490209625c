// Package upstream is the HTTP/1.1 client with which the balancer forwards requests to another
// server over a connection pool.
//
// [Pool.Forward] writes one request and streams its response to the client, including 1xx
// responses, trailers and WebSocket tunnels. It is strict in both directions: it sends only
// unambiguous requests, and an ambiguous or truncated response closes the connection. It never
// retries a request that the server may have seen; [Result] shows whether the caller can. It does
// not select servers or add headers of its own.
package upstream

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

// Errors to test for with errors.Is. Any other error comes from the connection to the server.
var (
	ErrAnswer = errors.New("invalid upstream response") // the response is malformed or ambiguous
	ErrClient = errors.New("client-side failure")       // the client, not the server, caused the failure
	ErrClosed = errors.New("the pool is closed")
)

// Config configures [New].
type Config struct {
	Dial    func(context.Context) (net.Conn, error) // a connection ready for HTTP/1.1 (TLS handshake done); required
	IdleFor time.Duration                           // idle connection timeout, shorter than the server's; 0 means 50 s
}

// maxIdleConns is the maximum number of idle connections in a pool.
const maxIdleConns = 1024

// Pool holds the connections to one server. It is safe for concurrent use.
type Pool struct {
	cfg    Config
	mu     sync.Mutex
	idle   []*conn     // most recently used last
	sweep  *time.Timer // runs closeExpired; nil if none is scheduled
	closed bool
}

// New returns an empty pool.
func New(cfg Config) *Pool {
	if cfg.IdleFor <= 0 {
		cfg.IdleFor = 50 * time.Second
	}
	return &Pool{cfg: cfg}
}

// Close closes the idle connections. Those in use are closed when their exchange finishes.
func (p *Pool) Close() {
	p.mu.Lock()
	idle := p.idle
	p.idle, p.closed = nil, true
	if p.sweep != nil {
		p.sweep.Stop()
	}
	p.mu.Unlock()
	for _, c := range idle {
		_ = c.Close()
	}
}

// get returns an idle connection that is still open, or dials a new connection. If forceDial is true, it
// always dials. cancelHandle, which may be nil, can abort the dial.
func (p *Pool) get(ctx context.Context, forceDial bool, cancelHandle *Line) (*conn, error) {
	for !forceDial {
		c := p.popIdle()
		if c == nil {
			break
		}
		if c.reusable() {
			return c, nil
		}
		_ = c.Close()
	}
	p.mu.Lock()
	closed := p.closed
	p.mu.Unlock()
	if closed {
		return nil, ErrClosed
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := cancelHandle.setAbort(cancel); err != nil {
		return nil, err
	}
	start := time.Now()
	nc, err := p.cfg.Dial(ctx)
	if err != nil {
		return nil, fmt.Errorf("connect to the server: %w", err)
	}
	c := newConn(nc)
	c.dialTime = time.Since(start)
	return c, nil
}

// popIdle removes and returns the most recently used idle connection, or nil. This order lets
// surplus connections stay idle until they expire.
func (p *Pool) popIdle() *conn {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == 0 {
		return nil
	}
	c := p.idle[len(p.idle)-1]
	p.idle[len(p.idle)-1] = nil
	p.idle = p.idle[:len(p.idle)-1]
	return c
}

// put returns a connection to the pool, or closes it if the pool is full or closed.
func (p *Pool) put(c *conn) {
	c.releaseBuf()
	c.used, c.dialTime = true, 0
	p.mu.Lock()
	keep := !p.closed && len(p.idle) < maxIdleConns
	if keep {
		p.idle = append(p.idle, c)
		if p.sweep == nil {
			p.sweep = time.AfterFunc(p.cfg.IdleFor, p.closeExpired)
		}
	}
	p.mu.Unlock()
	if !keep {
		_ = c.Close()
	}
}

// closeExpired closes connections that have been idle too long, and schedules its next run if any
// idle connections remain.
func (p *Pool) closeExpired() {
	p.mu.Lock()
	old, now := 0, time.Now()
	for old < len(p.idle) && now.Sub(p.idle[old].lastRead) >= p.cfg.IdleFor {
		old++
	}
	expired := append([]*conn(nil), p.idle[:old]...)
	n := copy(p.idle, p.idle[old:])
	clear(p.idle[n:])
	p.idle = p.idle[:n]
	switch {
	case p.closed:
	case n == 0:
		p.sweep = nil
	default:
		p.sweep.Reset(p.cfg.IdleFor - now.Sub(p.idle[0].lastRead))
	}
	p.mu.Unlock()
	for _, c := range expired {
		_ = c.Close()
	}
}
