// Package front is the server that stands before everything: it takes connections,
// reads requests by the letter of HTTP/1.1 and hands them to an [http.Handler].
//
// It offers [Server], which a node uses where it would use [http.Server], and which a
// handler cannot tell from one. What it takes has one meaning only; what is malformed is
// refused, and its connection ends. HTTP/2 is net/http's: connections that speak it are
// handed over. The package routes nothing, knows no limits on requests at a time and
// imports no other package of this module.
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
)

// Server answers requests by its Handler. The zero value of every field but that one has
// a meaning. Fields must not change while it serves.
type Server struct {
	Handler http.Handler // required
	// Refuse answers what is no request that a handler may see: with a status of 400 or
	// more and a code that never changes its meaning. The request has a method, a header
	// and RemoteAddr, and whatever else could be read of it. nil answers with a line of text.
	Refuse func(w http.ResponseWriter, r *http.Request, status int, code, detail string, retryAfter time.Duration)
	// TLSConfig, if there is one, has Serve speak TLS.
	TLSConfig *tls.Config
	// Secure, if there is one, says instead for each connection that begins how it speaks
	// TLS (nil: it is plain), and whether it must: else a client may as well speak plain HTTP.
	Secure func() (conf *tls.Config, must bool)
	// Proxied says which peers begin a connection with a header of the PROXY protocol, v1
	// or v2. They must, and all others must not. nil: nobody does.
	Proxied func(netip.Addr) bool
	// HalfClose says that a client that sends no more may still wait for its answer. Else it
	// counts as gone, and its request's context ends.
	HalfClose bool
	// FinishUnsafe lets a request with an unsafe method (POST, PUT, PATCH, DELETE, …) run to its
	// end when the client disconnects: only Close cancels its context, with the cause
	// [http.ErrServerClosed]. Reading an incomplete body still fails.
	FinishUnsafe bool
	// ConnState is told what becomes of a connection, as with [http.Server].
	ConnState func(net.Conn, http.ConnState)
	Log       *slog.Logger // panics of handlers, and at debug level what clients do wrong; nil: none
	Limits

	closing atomic.Bool
	mu      sync.Mutex
	open    map[*conn]struct{}
	ports   map[*net.Listener]struct{} // that Serve takes connections from
	quiet   chan struct{}              // closed when nothing is open any more; made by Shutdown
	ended   bool
	refused map[string]int64 // requests, by code
	h2      http2

	detached map[*http.Request]context.CancelCauseFunc // HTTP/2 requests under FinishUnsafe
}

// lastAccept is for how long a port that closes takes the connections that wait in the
// system's queue already.
const lastAccept = 20 * time.Millisecond

// Serve takes connections from ln until the server is shut down, and then returns
// [http.ErrServerClosed], or until ln fails for good.
func (s *Server) Serve(ln net.Listener) error {
	defer func() { _ = ln.Close() }()
	if !s.listen(&ln) {
		return http.ErrServerClosed
	}
	defer s.forget(&ln)
	ctx := s.base(context.Background())
	for wait := time.Duration(0); ; {
		nc, err := ln.Accept()
		var passing interface{ Temporary() bool }
		switch {
		case err == nil:
			wait = 0
			s.take(ctx, nc)
		case s.closing.Load():
			return http.ErrServerClosed
		case errors.As(err, &passing) && passing.Temporary():
			wait = min(max(2*wait, 5*time.Millisecond), time.Second)
			s.debug("cannot accept connection", "error", err, "next_try", wait)
			time.Sleep(wait)
		default:
			return err
		}
	}
}

// take serves an accepted connection.
func (s *Server) take(ctx context.Context, nc net.Conn) {
	if s.Proxied != nil {
		nc = &proxied{Conn: nc}
	}
	conf, must := s.TLSConfig, true
	if s.Secure != nil {
		conf, must = s.Secure()
	}
	switch {
	case conf == nil:
	case must:
		nc = tls.Server(nc, conf)
	default:
		nc = &either{nc, conf}
	}
	c := newConn(ctx, s, nc)
	if !s.add(c) {
		_ = nc.Close()
		return
	}
	c.tell(http.StateNew)
	go c.run(c.open)
}

// ServeConn answers the requests of one connection until it ends. Of TLS the handshake may
// be done. Requests have the values of ctx, and end when it does; the connection does not.
func (s *Server) ServeConn(ctx context.Context, nc net.Conn) {
	c := newConn(s.base(ctx), s, nc)
	c.done = make(chan struct{})
	if !s.add(c) {
		_ = nc.Close()
		return
	}
	c.tell(http.StateNew)
	c.run(c.open)
	<-c.done
}

// base is the context of all requests.
func (s *Server) base(ctx context.Context) context.Context {
	return context.WithValue(ctx, http.ServerContextKey, s.h2.server(s))
}

// Shutdown closes the ports and then the connections: idle ones at once, others after
// their answer, which says so. It returns when all have ended, or with ctx's error.
func (s *Server) Shutdown(ctx context.Context) error {
	s.closing.Store(true)
	s.mu.Lock()
	err := s.closePorts(lastAccept)
	if s.quiet == nil {
		s.quiet = make(chan struct{})
	}
	s.noticeQuiet()
	for c := range s.open {
		c.wake()
	}
	s.mu.Unlock()
	ended := make(chan error, 1)
	go func() {
		s.settled(ctx)
		ended <- s.h2.server(s).Shutdown(ctx)
	}()
	select {
	case <-s.quiet:
		return errors.Join(err, <-ended)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// settled waits, not for long, until every connection has said what it speaks: a server of
// HTTP/2 that ends takes no further ones.
func (s *Server) settled(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, firstLook)
	defer cancel()
	look := time.NewTicker(lastLook)
	defer look.Stop()
	for {
		s.mu.Lock()
		young := len(s.ports)
		for c := range s.open {
			if !c.known.Load() {
				young++
			}
		}
		s.mu.Unlock()
		if young == 0 {
			return
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			return
		}
	}
}

// Close closes the ports and all connections but those that were hijacked.
func (s *Server) Close() error {
	s.closing.Store(true)
	s.mu.Lock()
	s.ended = true
	err := s.closePorts(0)
	for c := range s.open {
		c.abort()
		_ = c.net.Close() // its goroutine notices
	}
	for _, cancel := range s.detached {
		cancel(http.ErrServerClosed)
	}
	s.mu.Unlock()
	return errors.Join(err, s.h2.server(s).Close())
}

func (s *Server) listen(ln *net.Listener) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing.Load() {
		return false
	}
	if s.ports == nil {
		s.ports = map[*net.Listener]struct{}{}
	}
	s.ports[ln] = struct{}{}
	return true
}

func (s *Server) forget(ln *net.Listener) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.ports, ln)
	s.noticeQuiet()
}

// closePorts closes the listeners, after a while if they can be told. The caller holds mu.
func (s *Server) closePorts(after time.Duration) error {
	var errs []error
	for ln := range s.ports {
		if timed, ok := (*ln).(interface{ SetDeadline(t time.Time) error }); ok && after > 0 {
			errs = append(errs, timed.SetDeadline(time.Now().Add(after))) // Serve closes it then
			continue
		}
		errs = append(errs, (*ln).Close())
	}
	return errors.Join(errs...)
}

// add counts a connection in, unless the server has been closed.
func (s *Server) add(c *conn) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return false
	}
	if s.open == nil {
		s.open = map[*conn]struct{}{}
	}
	s.open[c] = struct{}{}
	return true
}

// remove forgets a connection that has ended or is somebody else's now.
func (s *Server) remove(c *conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, c)
	s.noticeQuiet()
}

// noticeQuiet lets Shutdown return when nothing is open any more. The caller holds mu.
func (s *Server) noticeQuiet() {
	if s.quiet == nil || len(s.open)+len(s.ports)+len(s.detached) > 0 {
		return
	}
	select {
	case <-s.quiet:
	default:
		s.ended = true
		close(s.quiet)
	}
}

func (s *Server) debug(what string, args ...any) {
	if s.Log != nil {
		s.Log.Debug(what, args...) //nolint:sloglint // each caller's is constant
	}
}
