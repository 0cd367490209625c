package front_test

import (
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/lb/front"
)

// A stream that ends with its request may belong to a client that still reads the response.
func TestClientGone(t *testing.T) {
	t.Parallel()
	for closesAfter, want := range map[time.Duration]bool{0: false, time.Second: true, time.Hour: false} {
		testkit.Bubble(t, func(t *testing.T) {
			gone := make(chan bool, 1)
			srv := &front.Server{FinishUnsafe: true, Handler: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				_, _ = io.Copy(io.Discard, r.Body)
				ctx, cancel := context.WithTimeout(r.Context(), time.Minute)
				defer cancel()
				<-ctx.Done()
				gone <- front.ClientGone(ctx)
			})}
			near, far := net.Pipe()
			go srv.ServeConn(context.Background(), far)
			_, _ = io.WriteString(near, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{}")
			time.Sleep(closesAfter)
			_ = near.Close()
			if got := <-gone; got != want {
				t.Errorf("closed after %s: got %t; want %t", closesAfter, got, want)
			}
			_ = srv.Close()
		})
	}
}
