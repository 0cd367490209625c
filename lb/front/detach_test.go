package front_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"golang.org/x/net/http2"

	"signalbox.internal/build/testkit"
	"signalbox.internal/lb/front"
)

// TestDisconnectHTTP1: a disconnect cancels only safe methods; Close cancels the others.
func TestDisconnectHTTP1(t *testing.T) {
	t.Parallel()
	for request, survives := range map[string]bool{
		"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}":                          true,
		"PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n": true,
		"DELETE / HTTP/1.1\r\nHost: a\r\n\r\n":                                               true,
		"GET / HTTP/1.1\r\nHost: a\r\n\r\n":                                                  false,
	} {
		testkit.Bubble(t, func(t *testing.T) {
			cause := make(chan error, 1)
			srv := &front.Server{FinishUnsafe: true, Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				_, _ = io.Copy(io.Discard, r.Body)
				ctx, cancel := context.WithTimeout(r.Context(), time.Hour)
				defer cancel()
				<-ctx.Done()
				cause <- context.Cause(ctx)
			})}
			near, far := net.Pipe()
			go srv.ServeConn(context.Background(), far)
			_, _ = io.WriteString(near, request)
			_ = near.Close()
			time.Sleep(time.Minute)
			_ = srv.Close()
			if err := <-cause; errors.Is(err, http.ErrServerClosed) != survives {
				t.Errorf("%q was canceled by %v", request, err)
			}
		})
	}
}

// TestDisconnectHTTP2: an unsafe request survives a stream reset and the end of its connection,
// and holds up Shutdown until Close cancels it.
func TestDisconnectHTTP2(t *testing.T) {
	t.Parallel()
	started, closed, cause := make(chan struct{}), make(chan struct{}), make(chan error, 1)
	srv := &front.Server{FinishUnsafe: true, Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		close(started)
		<-closed
		if body, err := io.ReadAll(r.Body); err != nil || string(body) != "{}" {
			t.Errorf("the body is %q, %v", body, err)
		}
		<-r.Context().Done()
		cause <- context.Cause(r.Context())
	}), ConnState: func(_ net.Conn, state http.ConnState) {
		if state == http.StateClosed {
			close(closed)
		}
	}}
	c := dialH2(t, start(t, srv))
	c.sendHeaders(1, false, validH2Fields...)
	_ = c.WriteData(1, true, []byte("{}"))
	<-started
	_ = c.WriteRSTStream(1, http2.ErrCodeCancel)
	_ = c.CloseWrite()
	<-closed
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if err := srv.Shutdown(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Shutdown returned %v while a request was running", err)
	}
	_ = srv.Close()
	if err := <-cause; !errors.Is(err, http.ErrServerClosed) {
		t.Errorf("the request was canceled by %v", err)
	}
}
