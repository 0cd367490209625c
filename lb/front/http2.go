package front

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
)

// prefaceHead is how HTTP/2 begins without TLS: a request that HTTP/1.1 does not know.
const prefaceHead = "PRI * HTTP/2.0\r\n\r\n"

// http2 has net/http serve the connections that speak HTTP/2.
type http2 struct {
	once  sync.Once
	srv   *http.Server
	ready chan net.Conn // handed over, not yet accepted
	ended chan struct{}
	begin sync.Once
	end   sync.Once
	conns sync.Map // net.Conn to *conn
}

// server returns the server of HTTP/2; it is made once.
func (h *http2) server(s *Server) *http.Server {
	h.once.Do(func() {
		h.ready, h.ended = make(chan net.Conn), make(chan struct{})
		h.srv = &http.Server{
			Handler: http.HandlerFunc(s.serve2), ReadHeaderTimeout: s.headerTimeout(), IdleTimeout: s.idleTimeout(),
			MaxHeaderBytes: s.headerBytes(), Protocols: new(http.Protocols), ConnState: h.tell,
			ConnContext: h.context, HTTP2: &http.HTTP2Config{MaxReadFrameSize: 16 << 10, WriteByteTimeout: s.answerIdle()},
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

// take serves a connection from now on. nc is what is read.
func (h *http2) take(c *conn, nc net.Conn) {
	h.begin.Do(func() { go func() { _ = h.srv.Serve(h) }() }) // until it is shut down
	h.conns.Store(nc, c)
	c.known.Store(true)
	select {
	case h.ready <- nc:
	case <-h.ended:
		h.conns.Delete(nc)
		c.end()
	}
}

// context is that of a connection's requests.
func (h *http2) context(ctx context.Context, nc net.Conn) context.Context {
	if v, _ := h.conns.Load(nc); v != nil {
		return v.(*conn).ctx
	}
	return ctx
}

// tell tells what becomes of a connection that was handed over.
func (h *http2) tell(nc net.Conn, state http.ConnState) {
	v, _ := h.conns.Load(nc)
	c, ok := v.(*conn)
	switch {
	case !ok || state == http.StateNew:
	case state == http.StateClosed:
		h.conns.Delete(nc)
		c.leave(state)
		c.gone()
	default:
		c.tell(state)
	}
}

// Accept implements net.Listener.
func (h *http2) Accept() (net.Conn, error) {
	select {
	case nc := <-h.ready:
		return nc, nil
	case <-h.ended:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (h *http2) Close() error {
	h.end.Do(func() { close(h.ended) })
	return nil
}

// Addr implements net.Listener.
func (h *http2) Addr() net.Addr { return &net.TCPAddr{} }

// serve2 answers a request of HTTP/2, which is held to the same rules as others.
func (s *Server) serve2(w http.ResponseWriter, r *http.Request) {
	if f := check2(r); f != nil {
		s.refuse(w, r, f)
		return
	}
	if s.detaches(r.Method) {
		s.serveDetached(w, r)
		return
	}
	s.Handler.ServeHTTP(w, r)
}

// check2 looks at what net/http leaves to handlers, and would be malformed in HTTP/1.1.
func check2(r *http.Request) *fault {
	if r.Method == http.MethodConnect {
		return faultConnect
	}
	if !all(r.Method, isToken) || r.RequestURI == "" {
		return faultLine
	}
	if _, f := parseTarget(r.Method, r.RequestURI); f != nil {
		return f
	}
	if r.Host != "" && !isAuthority(r.Host) {
		return faultHost
	}
	if hosts, ok := r.Header["Host"]; ok {
		if len(hosts) != 1 || !strings.EqualFold(hosts[0], r.Host) {
			return faultHosts
		}
		delete(r.Header, "Host")
	}
	if lengths, ok := r.Header["Content-Length"]; ok {
		if _, f := parseLength(lengths); f != nil {
			return f
		}
	}
	return checkTwins(r.Header)
}
