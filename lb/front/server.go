// Package front is a strict HTTP/1.1 server: it accepts connections, parses requests and passes
// them to an [http.Handler].
//
// A node uses [Server] instead of [http.Server], and handlers cannot tell the difference.
// Malformed and ambiguous requests are rejected, and their connections closed. HTTP/2 connections
// are handed off to net/http. The package does no routing and does not limit concurrent requests.
package front

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/odb/backoff"
)

// Server serves HTTP requests with its Handler. All other fields are optional. Fields must not
// change while it is serving.
type Server struct {
	Handler http.Handler // required
	// Refuse responds to a request that must not reach the handler, with a status of 400 or above
	// and a stable code. The request has a method, a header, RemoteAddr and whatever else could be
	// parsed. If Refuse is nil, the response is a line of text.
	Refuse func(w http.ResponseWriter, r *http.Request, status int, code, detail string, retryAfter time.Duration)
	// TLSConfig, if set, makes Serve use TLS.
	TLSConfig *tls.Config
	// Secure, if set, returns the TLS settings for each new connection and overrides TLSConfig. A nil
	// conf means plain HTTP. Unless tlsRequired is true, the client may use either TLS or plain HTTP.
	Secure func() (conf *tls.Config, tlsRequired bool)
	// PlainHandler, if set, is called for a plain HTTP GET request on a connection that requires TLS. It
	// returns the handler of that one request, or nil to reject it.
	PlainHandler func(*http.Request) http.Handler
	// Proxied reports whether a peer starts its connections with a PROXY protocol header, v1 or
	// v2. Such peers must send one, and all others must not. If nil, no peer does.
	Proxied func(netip.Addr) bool
	// HalfClose lets a client close its sending side and still wait for the response. Otherwise
	// that counts as a disconnect and cancels the request's context.
	HalfClose bool
	// FinishUnsafe lets a request with an unsafe method (POST, PUT, PATCH, DELETE, …) run to its
	// end when the client disconnects: only Close cancels its context, with the cause
	// [http.ErrServerClosed]. Reading an incomplete body still fails.
	FinishUnsafe bool
	// BehindBalancer states that the clients are balancers, which close their sending side only when their own
	// client has gone. [ClientGone] then detects that however early it happens.
	BehindBalancer bool
	// ConnState is called when a connection changes state, as in [http.Server].
	ConnState func(net.Conn, http.ConnState)
	Log       *slog.Logger // for handler panics and, at debug level, client errors; may be nil
	Limits

	closing   atomic.Bool // Shutdown or Close has been called
	mu        sync.Mutex
	conns     map[*conn]struct{}
	listeners map[*net.Listener]struct{} // in use by Serve
	drained   chan struct{}              // created by Shutdown; closed when nothing is open
	closed    bool                       // no more connections are accepted
	rejected  map[string]int64           // rejected requests, by code
	h2        http2Server

	detached map[*http.Request]context.CancelCauseFunc // HTTP/2 requests under FinishUnsafe
}

// acceptGrace is how long a listener continues to accept connections after Shutdown, to empty the
// kernel's accept queue.
const acceptGrace = 20 * time.Millisecond

// Serve accepts connections from ln until ln fails permanently or the server shuts down, in which
// case it returns [http.ErrServerClosed].
func (s *Server) Serve(ln net.Listener) error {
	defer func() { _ = ln.Close() }()
	if !s.addListener(&ln) {
		return http.ErrServerClosed
	}
	defer s.removeListener(&ln)
	ctx := s.baseContext(context.Background())
	for wait := time.Duration(0); ; {
		nc, err := ln.Accept()
		var temporary interface{ Temporary() bool }
		switch {
		case err == nil:
			wait = 0
			s.startConn(ctx, nc)
		case s.closing.Load():
			return http.ErrServerClosed
		case errors.As(err, &temporary) && temporary.Temporary():
			wait = backoff.Policy{First: 5 * time.Millisecond, Max: time.Second}.Next(wait)
			s.debug("cannot accept connection", "error", err, "next_try", wait)
			time.Sleep(wait)
		default:
			return err
		}
	}
}

// startConn serves an accepted connection on a new goroutine.
func (s *Server) startConn(ctx context.Context, nc net.Conn) {
	if s.Proxied != nil {
		nc = &proxyConn{Conn: nc}
	}
	conf, required := s.TLSConfig, true
	if s.Secure != nil {
		conf, required = s.Secure()
	}
	switch {
	case conf == nil:
	case required && s.PlainHandler == nil:
		nc = tls.Server(nc, conf)
	default:
		nc = &optionalTLSConn{nc, conf, required}
	}
	c := newConn(ctx, s, nc)
	if !s.addConn(c) {
		_ = nc.Close()
		return
	}
	c.reportState(http.StateNew)
	go c.run(c.serve)
}

// ServeConn serves one connection until it closes. A TLS handshake may already be complete.
// Request contexts derive from ctx, but canceling ctx does not close the connection.
func (s *Server) ServeConn(ctx context.Context, nc net.Conn) {
	c := newConn(s.baseContext(ctx), s, nc)
	c.done = make(chan struct{})
	if !s.addConn(c) {
		_ = nc.Close()
		return
	}
	c.reportState(http.StateNew)
	c.run(c.serve)
	<-c.done
}

// baseContext returns the parent context of all requests.
func (s *Server) baseContext(ctx context.Context) context.Context {
	return context.WithValue(ctx, http.ServerContextKey, s.h2.server(s))
}

// Shutdown closes the listeners and then the connections. Idle connections are closed immediately,
// and active connections after their current response, which announces the close. It returns when
// all connections are closed or ctx is done.
func (s *Server) Shutdown(ctx context.Context) error {
	s.closing.Store(true)
	s.mu.Lock()
	err := s.closeListeners(acceptGrace)
	if s.drained == nil {
		s.drained = make(chan struct{})
	}
	s.signalIfDrained()
	for c := range s.conns {
		c.wake()
	}
	s.mu.Unlock()
	h2Done := make(chan error, 1)
	go func() {
		s.awaitProtocols(ctx)
		h2Done <- s.h2.server(s).Shutdown(ctx)
	}()
	select {
	case <-s.drained:
		return errors.Join(err, <-h2Done)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// awaitProtocols waits briefly until every connection is known to use either HTTP/1 or HTTP/2,
// because the HTTP/2 server accepts no connections once it is shutting down.
func (s *Server) awaitProtocols(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, newConnShutdownGrace)
	defer cancel()
	ticker := time.NewTicker(shutdownGrace)
	defer ticker.Stop()
	for {
		s.mu.Lock()
		pending := len(s.listeners)
		for c := range s.conns {
			if !c.protocolKnown.Load() {
				pending++
			}
		}
		s.mu.Unlock()
		if pending == 0 {
			return
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// Close closes the listeners and all connections that were not hijacked.
func (s *Server) Close() error {
	s.closing.Store(true)
	s.mu.Lock()
	s.closed = true
	err := s.closeListeners(0)
	for c := range s.conns {
		c.cancelRequest()
		_ = c.net.Close() // its goroutine notices
	}
	for _, cancel := range s.detached {
		cancel(http.ErrServerClosed)
	}
	s.mu.Unlock()
	return errors.Join(err, s.h2.server(s).Close())
}

// addListener tracks a listener, or returns false if the server is shutting down.
func (s *Server) addListener(ln *net.Listener) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing.Load() {
		return false
	}
	if s.listeners == nil {
		s.listeners = map[*net.Listener]struct{}{}
	}
	s.listeners[ln] = struct{}{}
	return true
}

func (s *Server) removeListener(ln *net.Listener) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.listeners, ln)
	s.signalIfDrained()
}

// closeListeners closes the listeners. If delay is positive, a listener that supports deadlines keeps
// accepting connections for that long and is then closed by Serve. The caller holds mu.
func (s *Server) closeListeners(delay time.Duration) error {
	var errs []error
	for ln := range s.listeners {
		if timed, ok := (*ln).(interface{ SetDeadline(t time.Time) error }); ok && delay > 0 {
			errs = append(errs, timed.SetDeadline(time.Now().Add(delay))) // Serve then closes it
			continue
		}
		errs = append(errs, (*ln).Close())
	}
	return errors.Join(errs...)
}

// addConn tracks a connection, or returns false if the server is closed.
func (s *Server) addConn(c *conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return false
	}
	if s.conns == nil {
		s.conns = map[*conn]struct{}{}
	}
	s.conns[c] = struct{}{}
	return true
}

// removeConn stops tracking a closed or hijacked connection.
func (s *Server) removeConn(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.conns, c)
	s.signalIfDrained()
}

// signalIfDrained unblocks Shutdown if no listener, connection or request remains open. The caller
// holds mu.
func (s *Server) signalIfDrained() {
	if s.drained == nil || len(s.conns)+len(s.listeners)+len(s.detached) > 0 {
		return
	}
	select {
	case <-s.drained:
	default:
		s.closed = true
		close(s.drained)
	}
}

// debug logs at debug level if the server has a logger.
func (s *Server) debug(msg string, args ...any) {
	if s.Log != nil {
		s.Log.Debug(msg, args...) //nolint:sloglint // every caller passes a constant
	}
}
