package front

import (
	"context"
	"net/http"
)

// survivesDisconnect reports whether a request with this method keeps running, with its context not
// canceled, after the client disconnects.
func (s *Server) survivesDisconnect(method string) bool {
	switch method {
	case http.MethodGet, http.MethodHead, http.MethodOptions, http.MethodTrace: // safe methods, RFC 9110 9.2.1
		return false
	}
	return s.FinishUnsafe
}

// serveDetached serves an HTTP/2 request with a context that is not canceled when the client resets
// the stream. Shutdown waits for the request even if its connection has closed.
func (s *Server) serveDetached(w http.ResponseWriter, r *http.Request) {
	stream := r.Context()
	ctx, cancel := context.WithCancelCause(context.WithValue(context.WithoutCancel(stream), clientKey{}, streamClient{stream}))
	defer cancel(nil)
	s.mu.Lock()
	if s.closed {
		cancel(http.ErrServerClosed)
	}
	if s.detached == nil {
		s.detached = map[*http.Request]context.CancelCauseFunc{}
	}
	s.detached[r] = cancel
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.detached, r)
		s.signalIfDrained()
	}()
	s.Handler.ServeHTTP(w, r.WithContext(ctx))
}

// cancelRequest cancels the context of the HTTP/1 request in progress, if any, with the cause
// http.ErrServerClosed.
func (c *conn) cancelRequest() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if rc := c.watcher.ctx; rc != nil && !rc.done {
		rc.cause = http.ErrServerClosed
		rc.finish()
	}
}
