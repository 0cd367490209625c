package front

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
)

// http2PrefaceStart is the start of the HTTP/2 connection preface, which reads as an HTTP/1 request
// head.
const http2PrefaceStart = "PRI * HTTP/2.0\r\n\r\n"

// http2Server serves HTTP/2 connections with a net/http server. It also implements the net.Listener
// from which that server accepts them.
type http2Server struct {
	once      sync.Once // creates srv
	srv       *http.Server
	ready     chan net.Conn // handed off, not yet accepted
	closed    chan struct{}
	startOnce sync.Once // starts srv.Serve
	closeOnce sync.Once
	conns     sync.Map // net.Conn to *conn
}

// server returns the net/http server, creating it on first use.
func (h *http2Server) server(s *Server) *http.Server {
	h.once.Do(func() {
		h.ready, h.closed = make(chan net.Conn), make(chan struct{})
		h.srv = &http.Server{
			Handler: http.HandlerFunc(s.serveHTTP2), ReadHeaderTimeout: s.headerTimeout(), IdleTimeout: s.idleTimeout(),
			MaxHeaderBytes: s.maxHeaderBytes(), Protocols: new(http.Protocols), ConnState: h.connState,
			ConnContext: h.connContext, HTTP2: &http.HTTP2Config{MaxReadFrameSize: 16 << 10, WriteByteTimeout: s.responseIdleTimeout()},
		}
		h.srv.Protocols.SetHTTP2(true)
		h.srv.Protocols.SetUnencryptedHTTP2(true)
		log := slog.DiscardHandler
		if s.Log != nil {
			log = s.Log.Handler()
		}
		h.srv.ErrorLog = slog.NewLogLogger(log, slog.LevelDebug)
	})
	return h.srv
}

// handOff passes the connection c to the net/http server, which reads and writes it through nc.
func (h *http2Server) handOff(c *conn, nc net.Conn) {
	h.startOnce.Do(func() { go func() { _ = h.srv.Serve(h) }() }) // runs until shutdown
	h.conns.Store(nc, c)
	c.protocolKnown.Store(true)
	select {
	case h.ready <- nc:
	case <-h.closed:
		h.conns.Delete(nc)
		c.close()
	}
}

// connContext returns the parent context of a connection's requests.
func (h *http2Server) connContext(ctx context.Context, nc net.Conn) context.Context {
	if v, _ := h.conns.Load(nc); v != nil {
		return v.(*conn).ctx
	}
	return ctx
}

// connState is the net/http server's ConnState hook. It applies each state change to the conn that
// was passed to handOff.
func (h *http2Server) connState(nc net.Conn, state http.ConnState) {
	v, _ := h.conns.Load(nc)
	c, ok := v.(*conn)
	switch {
	case !ok || state == http.StateNew:
	case state == http.StateClosed:
		h.conns.Delete(nc)
		c.untrack(state)
		c.signalDone()
	default:
		c.reportState(state)
	}
}

// Accept implements net.Listener.
func (h *http2Server) Accept() (net.Conn, error) {
	select {
	case nc := <-h.ready:
		return nc, nil
	case <-h.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (h *http2Server) Close() error {
	h.closeOnce.Do(func() { close(h.closed) })
	return nil
}

// Addr implements net.Listener.
func (h *http2Server) Addr() net.Addr { return &net.TCPAddr{} }

// serveHTTP2 serves an HTTP/2 request under the same rules as HTTP/1.
func (s *Server) serveHTTP2(w http.ResponseWriter, r *http.Request) {
	if reqErr := checkHTTP2Request(r); reqErr != nil {
		s.reject(w, r, reqErr)
		return
	}
	if s.survivesDisconnect(r.Method) {
		s.serveDetached(w, r)
		return
	}
	s.Handler.ServeHTTP(w, r)
}

// checkHTTP2Request applies this server's HTTP/1.1 validation rules to an HTTP/2 request, because
// net/http is less strict.
func checkHTTP2Request(r *http.Request) *requestError {
	if r.Method == http.MethodConnect {
		return errConnectMethod
	}
	if !allInClass(r.Method, classToken) || r.RequestURI == "" {
		return errRequestLine
	}
	if _, reqErr := parseTarget(r.Method, r.RequestURI); reqErr != nil {
		return reqErr
	}
	if r.Host != "" && !isAuthority(r.Host) {
		return errHost
	}
	if hosts, ok := r.Header["Host"]; ok {
		if len(hosts) != 1 || !strings.EqualFold(hosts[0], r.Host) {
			return errHostMismatch
		}
		delete(r.Header, "Host")
	}
	if lengths, ok := r.Header["Content-Length"]; ok {
		if _, reqErr := parseContentLength(lengths); reqErr != nil {
			return reqErr
		}
	}
	return checkAmbiguousNames(r.Header)
}
