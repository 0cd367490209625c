package websocket

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// idleFor is how long an unused connection stays open. Firewalls drop idle connections silently.
const idleFor = 30 * time.Second

// socket is a connection that operations use, one at a time. It is always being read, so that it
// responds to pings and notices when the server closes it.
type socket struct {
	*conn
	waiter atomic.Pointer[waiter] // nil: messages are discarded
	ended  chan struct{}
	err    error // why it ended
	idle   *time.Timer
}

// waiter is a request that waits for its response.
type waiter struct {
	accepts  func(message) bool
	response chan message // capacity 1
}

func newSocket(c *conn, limit int64) *socket {
	s := &socket{conn: c, ended: make(chan struct{})}
	go func() {
		defer c.CloseNow() //nolint:errcheck // it has already failed
		defer close(s.ended)
		for {
			m, err := c.read(limit)
			if err != nil {
				s.err = err
				return
			}
			if w := s.waiter.Load(); w != nil && w.accepts(m) && s.waiter.CompareAndSwap(w, nil) {
				w.response <- m
			}
		}
	}()
	return s
}

func (s *socket) alive() bool {
	select {
	case <-s.ended:
		return false
	default:
		return true
	}
}

// confirm returns when the server has read everything that was sent before.
func (s *socket) confirm(ctx context.Context) error { return s.explain(ctx, s.Ping(ctx)) }

// explain replaces the error of a write with the reason why the connection has ended.
func (s *socket) explain(ctx context.Context, err error) error {
	if err == nil || ctx.Err() != nil {
		return err
	}
	s.abort()
	return s.err
}

func (s *socket) abort() {
	_ = s.raw.Close()
	<-s.ended
}

func (s *socket) close() {
	s.shut()
	<-s.ended
}

// pool lends sockets to a limited number of operations.
type pool struct {
	link  *link
	slots chan struct{}

	mu   sync.Mutex
	idle map[*socket]struct{}
}

func newPool(l *link, size int) *pool {
	return &pool{link: l, slots: make(chan struct{}, size), idle: map[*socket]struct{}{}}
}

// get returns an idle socket or a new one. The caller holds a slot.
func (p *pool) get(ctx context.Context) (*socket, error) {
	p.mu.Lock()
	for s := range p.idle {
		delete(p.idle, s)
		if s.idle.Stop(); s.alive() {
			p.mu.Unlock()
			return s, nil
		}
	}
	p.mu.Unlock()
	c, err := p.link.dial(ctx)
	if err != nil {
		return nil, err
	}
	return newSocket(c, int64(p.link.spec.WebSocket.MaxMessage)), nil //nolint:contextcheck // it reads until the connection is closed
}

func (p *pool) put(s *socket) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle[s] = struct{}{}
	s.idle = time.AfterFunc(idleFor, func() {
		p.mu.Lock()
		_, unused := p.idle[s]
		delete(p.idle, s)
		p.mu.Unlock()
		if unused {
			s.close()
		}
	})
}

func (p *pool) close() {
	var closing sync.WaitGroup
	defer closing.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	for s := range p.idle {
		s.idle.Stop()
		closing.Go(s.close)
	}
	clear(p.idle)
}
