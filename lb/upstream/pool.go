// Package upstream is the client by which the balancer hands a request on to another
// server, over a pool of connections to it.
//
// [Pool.Forward] writes one request, reads one answer and gives it to the client as it
// comes: with 1xx answers, fields after the body, streams, and WebSocket as a tunnel. It
// is strict on both sides: what it sends has one meaning, and an answer that could have
// two ends its connection, as a cut one does. It retries nothing that the server may have
// seen; [Result] says what may be sent again. It chooses no server, adds no header of its
// own, and imports no other package of this module.
package upstream

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

// What can be wrong; errors.Is tells them from each other. Any other error is of the
// connection to the server.
var (
	ErrAnswer = errors.New("invalid upstream response")
	ErrClient = errors.New("client-side failure") // the server is not to blame
	ErrClosed = errors.New("the pool is closed")
)

// Config is what [New] needs.
type Config struct {
	Dial    func(context.Context) (net.Conn, error) // a connection ready for HTTP/1.1 (TLS handshake done); required
	IdleFor time.Duration                           // how long one waits for a request; shorter than the server's own limit; 0: 50 s
}

// mostIdle is how many connections wait for a request.
const mostIdle = 1024

// Pool has the connections to one server. Its methods may be called at the same time.
type Pool struct {
	cfg    Config
	mu     sync.Mutex
	idle   []*conn // the last is the one that was used last
	sweep  *time.Timer
	closed bool
}

// New returns a pool without any connection.
func New(cfg Config) *Pool {
	if cfg.IdleFor <= 0 {
		cfg.IdleFor = 50 * time.Second
	}
	return &Pool{cfg: cfg}
}

// Close ends the connections that wait. Those in use end with their exchange.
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

// get returns a connection that was open a moment ago, or a new one.
func (p *Pool) get(ctx context.Context, fresh bool, l *Line) (*conn, error) {
	for !fresh {
		c := p.last()
		if c == nil {
			break
		}
		if c.silent() {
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
	if err := l.carry(cancel); err != nil {
		return nil, err
	}
	began := time.Now()
	nc, err := p.cfg.Dial(ctx)
	if err != nil {
		return nil, fmt.Errorf("connect to the server: %w", err)
	}
	c := newConn(nc)
	c.made = time.Since(began)
	return c, nil
}

// last takes the connection that was used last, so that those not needed can end.
func (p *Pool) last() *conn {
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

// put keeps a connection for the next request.
func (p *Pool) put(c *conn) {
	c.release()
	c.used, c.made = true, 0
	p.mu.Lock()
	keep := !p.closed && len(p.idle) < mostIdle
	if keep {
		p.idle = append(p.idle, c)
		if p.sweep == nil {
			p.sweep = time.AfterFunc(p.cfg.IdleFor, p.endOld)
		}
	}
	p.mu.Unlock()
	if !keep {
		_ = c.Close()
	}
}

// endOld closes the connections that have waited too long, and comes again while there are others.
func (p *Pool) endOld() {
	p.mu.Lock()
	old, now := 0, time.Now()
	for old < len(p.idle) && now.Sub(p.idle[old].since) >= p.cfg.IdleFor {
		old++
	}
	gone := append([]*conn(nil), p.idle[:old]...)
	n := copy(p.idle, p.idle[old:])
	clear(p.idle[n:])
	p.idle = p.idle[:n]
	switch {
	case p.closed:
	case n == 0:
		p.sweep = nil
	default:
		p.sweep.Reset(p.cfg.IdleFor - now.Sub(p.idle[0].since))
	}
	p.mu.Unlock()
	for _, c := range gone {
		_ = c.Close()
	}
}
