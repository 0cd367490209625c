// Package pool reuses the connections of protocols that run one request at a time on each. It
// limits their number, and closes a connection's socket when its request times out.
package pool

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/service"
)

// maxIdle is how long a connection is reused after its last request. Firewalls drop idle
// connections without closing them.
const maxIdle = time.Minute

// Conn is a connection.
type Conn interface {
	// Reusable reports whether the connection can run another request after being idle so long.
	Reusable(idle time.Duration) bool
	// Close interrupts a running request. It can be called more than once, and concurrently.
	Close()
}

// Pool is the connections of one definition. It is safe for concurrent use.
type Pool[C Conn] struct {
	name    string
	timeout time.Duration
	connect func(context.Context) (C, error)
	slots   chan struct{}

	mu   sync.Mutex
	idle []idle[C] // the most recently used is last
}

type idle[C Conn] struct {
	conn  C
	since time.Time
}

// New returns a pool for the definition called name. connect returns a connection that is logged
// in, or an error without credentials. timeout bounds the time in which a request, including
// connecting, makes no progress.
func New[C Conn](name string, size int, timeout time.Duration, connect func(context.Context) (C, error)) *Pool[C] {
	return &Pool[C]{name: name, timeout: timeout, connect: connect, slots: make(chan struct{}, size)}
}

// Request uses a connection, and reports whether it is still clean. Its error is either ready
// for the service ([*connector.Seen] or [*service.Error]), or means that the connection broke.
type Request[C Conn] func(conn C) (clean bool, err error)

// Do runs a request on an idle connection or a new one. Its error is ready for the service.
func (p *Pool[C]) Do(caller context.Context, request Request[C]) error {
	return p.Transfer(caller, func(conn C, _ *progress.Timeout) (bool, error) { return request(conn) })
}

// Transfer is [Pool.Do] for a request that reports its progress, which restarts the timeout.
func (p *Pool[C]) Transfer(caller context.Context, request func(C, *progress.Timeout) (clean bool, err error)) error {
	connectBy := time.Now().Add(p.timeout)
	ctx, timeout := progress.Start(caller, p.timeout, context.DeadlineExceeded)
	defer timeout.Stop()
	select {
	case p.slots <- struct{}{}:
		defer func() { <-p.slots }()
	case <-ctx.Done():
		if caller.Err() != nil {
			return connector.Stopped(caller, p.name)
		}
		return connector.Unavailable(p.name, false, fmt.Errorf("all %d connections were busy for %s; raise max_open", cap(p.slots), p.timeout)).Err
	}
	var err error
	conn, found := p.takeIdle(ctx)
	if !found {
		conn, err = p.connectUntil(caller, connectBy)
	}
	sent := err == nil
	if sent {
		err = p.run(ctx, conn, func(conn C) (bool, error) { return request(conn, timeout) })
	}
	if _, ready := errors.AsType[*service.Error](err); err == nil || ready && sent {
		return err
	}
	if caller.Err() != nil {
		return connector.Stopped(caller, p.name)
	}
	p.Prune(0) // the others are probably broken too
	switch {
	case sent && ctx.Err() != nil:
		err = fmt.Errorf("the server did not respond within %s", p.timeout)
	case sent:
		err = fmt.Errorf("the connection was lost: %w", err)
	}
	return connector.Unavailable(p.name, sent, err)
}

func (p *Pool[C]) run(ctx context.Context, conn C, request Request[C]) (err error) {
	clean, stop := false, context.AfterFunc(ctx, conn.Close)
	defer func() {
		if !stop() || !clean {
			conn.Close()
			return
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.idle = append(p.idle, idle[C]{conn, time.Now()})
	}()
	clean, err = request(conn)
	return err
}

func (p *Pool[C]) takeIdle(ctx context.Context) (conn C, found bool) {
	for {
		p.mu.Lock()
		last := len(p.idle) - 1
		if last < 0 {
			p.mu.Unlock()
			return conn, false
		}
		i := p.idle[last]
		p.idle = slices.Delete(p.idle, last, last+1)
		p.mu.Unlock()
		stop, unused := context.AfterFunc(ctx, i.conn.Close), time.Since(i.since)
		usable := unused < maxIdle && i.conn.Reusable(unused)
		if stop() && usable {
			return i.conn, true
		}
		i.conn.Close()
	}
}

// connectUntil sets a deadline, which a dialer divides among a host's addresses.
func (p *Pool[C]) connectUntil(ctx context.Context, deadline time.Time) (C, error) {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	return p.connect(ctx)
}

// Test runs a request on a new connection, so that it also tests the login and never waits for
// other requests. It also closes the connections that have been idle too long.
func (p *Pool[C]) Test(ctx context.Context, request func(conn C) error) error {
	p.Prune(maxIdle)
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	conn, err := p.connect(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, conn.Close)()
	return Explain(ctx, request(conn))
}

// Prune closes the connections that have been idle for at least so long.
func (p *Pool[C]) Prune(unused time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = slices.DeleteFunc(p.idle, func(i idle[C]) bool {
		old := time.Since(i.since) >= unused
		if old {
			i.conn.Close()
		}
		return old
	})
}

// Explain replaces the error of a socket that was closed because ctx ended. It keeps the step.
func Explain(ctx context.Context, err error) error {
	if err == nil || ctx.Err() == nil {
		return err
	}
	silent := errors.New("the server did not respond in time")
	if failed, ok := errors.AsType[*connector.StepError](err); ok {
		return connector.AtStep(failed.Step, silent)
	}
	return silent
}

// Abort closes a socket without the TLS closing handshake, which waits for a frozen server.
func Abort(socket net.Conn) {
	if secured, ok := socket.(*tls.Conn); ok {
		socket = secured.NetConn()
	}
	_ = socket.Close()
}
