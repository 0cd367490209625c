package upstream

import (
	"context"
	"errors"
	"net"
	"net/http"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// TestLine checks that Cut aborts an exchange at any time, and no other exchange.
func TestLine(t *testing.T) {
	ask := func(t *testing.T, p *Pool, l *Line) Result {
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://x/", nil)
		return p.Forward(&recorder{header: http.Header{}}, r, Options{Line: l})
	}
	testkit.Bubble(t, func(t *testing.T) {
		p := piped(t, func(c *serverConn) {
			c.head()
			c.send(okResponse)
			c.head() // and never respond
			<-c.t.Context().Done()
		})
		var l Line
		if res := ask(t, p, &l); res.Err != nil {
			t.Fatal(res.Err)
		}
		l.Cut(errLost) // too late: the next exchange has the connection
		if idle(p) != 1 || !p.idle[0].reusable() {
			t.Error("the connection is lost with the exchange that had it before")
		}
		var next Line
		time.AfterFunc(time.Minute, func() { next.Cut(errLost) })
		if res := ask(t, p, &next); !errors.Is(res.Err, errLost) || errors.Is(res.Err, ErrClient) || !res.Reused || !res.Sent || idle(p) > 0 {
			t.Errorf("while it waits for an answer: %+v", res)
		}
		if res := ask(t, p, &next); !errors.Is(res.Err, errLost) || res.Sent {
			t.Errorf("before it begins: %+v", res)
		}
	})
	testkit.Bubble(t, func(t *testing.T) {
		p := New(Config{Dial: func(ctx context.Context) (net.Conn, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}})
		var l Line
		time.AfterFunc(time.Minute, func() { l.Cut(errLost) })
		if res := ask(t, p, &l); !errors.Is(res.Err, errLost) || errors.Is(res.Err, ErrClient) || res.Sent {
			t.Errorf("while it connects: %+v", res)
		}
	})
}
