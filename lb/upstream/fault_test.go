package upstream

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// TestFailingResponses makes a server fail after each byte of its response. The client gets a
// complete response or a visible failure, and the next client gets its own response.
func TestFailingResponses(t *testing.T) {
	answers := map[string]string{
		"length":   "HTTP/1.1 200 OK\r\nContent-Length: 12\r\nX-Kept: 1\r\n\r\nhello, world",
		"chunks":   "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nTrailer: X-Sum\r\n\r\n5\r\nhello\r\n7;x=y\r\n, world\r\n0\r\nX-Sum: 1\r\n\r\n",
		"hints":    "HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok",
		"no body":  "HTTP/1.1 204 No Content\r\nX-Kept: 1\r\n\r\n",
		"too much": okResponse + okResponse,
	}
	for kind, said := range answers {
		t.Run(kind, func(t *testing.T) {
			for n := range len(said) + 1 {
				testkit.Bubble(t, func(t *testing.T) { failAfter(t, said[:n], true) })
				testkit.Bubble(t, func(t *testing.T) { failAfter(t, said[:n], false) })
				testkit.Bubble(t, func(t *testing.T) { failAfter(t, said[:n]+"\x00\r\n\r\n", false) })
			}
		})
	}
}

var errLost = errors.New("the server is lost")

// lostAfter aborts an exchange after d, as the balancer does when a server is silent.
func lostAfter(t *testing.T, d time.Duration) *Line {
	l := &Line{}
	end := time.AfterFunc(d, func() { l.Cut(errLost) })
	t.Cleanup(func() { end.Stop() })
	return l
}

// failAfter makes a server send a partial response and then close or go silent.
func failAfter(t *testing.T, said string, dies bool) {
	dials := 0
	p := piped(t, func(c *serverConn) {
		if dials++; dials == 1 {
			c.head()
			c.send(said)
			if dies {
				return
			}
		}
		if c.head() != "" {
			c.send(second)
		}
	})
	want, wantErr := readStrictly(http.MethodGet, said)
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://x/", nil)
	w, began := &recorder{header: http.Header{}}, time.Now()
	res := p.Forward(w, r, Options{Line: lostAfter(t, 2*time.Second)})
	switch took := time.Since(began); {
	case (res.Err == nil) != (wantErr == nil):
		t.Errorf("%q: the result is %+v, want an error: %t", said, res, wantErr != nil)
	case res.Err == nil && w.body.String() != want.body:
		t.Errorf("%q: the client gets %q", said, w.body.String())
	case res.Begun != (w.status != 0) || !res.Sent || errors.Is(res.Err, ErrClient) || took > 3*time.Second:
		t.Errorf("%q: the client has the status %d, the result after %s is %+v", said, w.status, took, res)
	case !res.Begun && len(w.header) > 0:
		t.Errorf("%q: an answer that the client does not get leaves it %v", said, w.header)
	}
	if next, res := forward(t, p, http.MethodGet); res.Err != nil || next.body.String() != "second" {
		t.Errorf("%q: the next client gets %q, %v", said, next.body.String(), res.Err)
	}
}

// TestFailingRequests makes a server fail at various offsets of a large request.
func TestFailingRequests(t *testing.T) {
	const length = 60 << 10
	for _, chunked := range []bool{false, true} {
		for _, n := range []int{0, 1, 23 << 10, 40 << 10, length} {
			testkit.Bubble(t, func(t *testing.T) { // it closes the connection
				res, w, kept := sendLong(t, length, chunked, func(c *serverConn) { c.head(); c.send("HTTP/1.1 100 Continue\r\n\r\n"); c.body(n) })
				if res.Err == nil || errors.Is(res.Err, ErrClient) || res.Begun || w.status != 0 || kept {
					t.Errorf("dead after %d bytes: the client gets %d, the result is %+v", n, w.status, res)
				}
			})
			testkit.Bubble(t, func(t *testing.T) { // it stops reading
				res, _, kept := sendLong(t, length, chunked, func(c *serverConn) { c.head(); c.body(n); <-c.t.Context().Done() })
				if !errors.Is(res.Err, errLost) || errors.Is(res.Err, ErrClient) || kept {
					t.Errorf("deaf after %d bytes: the result is %+v", n, res)
				}
			})
			testkit.Bubble(t, func(t *testing.T) { // it responds early and stops reading
				res, w, kept := sendLong(t, length, chunked, func(c *serverConn) { c.head(); c.body(n); c.send(okResponse); <-c.t.Context().Done() })
				if res.Err != nil || w.body.String() != "ok" || (!w.last && res.In < length) || kept != (n == length && !chunked) {
					t.Errorf("answered after %d bytes: the client gets %q, last: %t, kept: %t, the result is %+v", n, w.body.String(), w.last, kept, res)
				}
			})
		}
	}
}

// TestStallingClient checks that a client that stalls in its body does not hold a connection
// forever, and that the server is not blamed.
func TestStallingClient(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		rest := make(chan string, 1)
		p := piped(t, func(c *serverConn) {
			c.head()
			c.send("HTTP/1.1 100 Continue\r\n\r\n")
			all, _ := io.ReadAll(c.r)
			rest <- string(all)
		})
		from, to := net.Pipe()
		defer from.Close()
		go io.WriteString(to, "half")
		_ = from.SetReadDeadline(time.Now().Add(time.Minute)) // as a server does
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://x/", from)
		r.ContentLength = maxInlineBody + 1
		res := p.Forward(&recorder{header: http.Header{}}, r, Options{})
		if !errors.Is(res.Err, ErrClient) || res.In != 4 {
			t.Errorf("the result is %+v", res)
		}
		if got := <-rest; got != "half" {
			t.Errorf("the server gets %q, want the half that there was, and an end", got)
		}
	})
}

// TestSlowClient checks that a small, slow body succeeds against a server that closes connections
// without a request, as a node does.
func TestSlowClient(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		p := piped(t, func(c *serverConn) {
			_ = c.SetReadDeadline(time.Now().Add(5 * time.Second))
			if c.head() != "" && c.body(2) == "ab" {
				c.send(okResponse)
			}
		})
		from, to := io.Pipe()
		time.AfterFunc(time.Minute, func() { io.WriteString(to, "ab") })
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://x/", from)
		r.ContentLength = 2
		w := &recorder{header: http.Header{}}
		if res := p.Forward(w, r, Options{}); res.Err != nil || w.body.String() != "ok" {
			t.Errorf("the client gets %q, the result is %+v", w.body.String(), res)
		}
	})
}

// sendLong forwards a large request to a server.
func sendLong(t *testing.T, length int, chunked bool, serve func(*serverConn)) (res Result, w *recorder, kept bool) {
	p := piped(t, serve)
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://x/", bytes.NewReader(make([]byte, length)))
	if chunked {
		r.ContentLength = -1
	}
	began := time.Now()
	w = &recorder{header: http.Header{}}
	res = p.Forward(w, r, Options{Line: lostAfter(t, 4*time.Second)})
	if took := time.Since(began); took > 5*time.Second {
		t.Errorf("it took %s", took)
	}
	return res, w, idle(p) > 0
}

// piped returns a pool whose connections are in-process pipes, so that fake time works.
func piped(t *testing.T, serve func(*serverConn)) *Pool {
	p := New(Config{Dial: func(context.Context) (net.Conn, error) {
		near, far := net.Pipe()
		go func() {
			defer far.Close()
			serve(&serverConn{t, far, bufio.NewReader(far)})
		}()
		return near, nil
	}})
	t.Cleanup(p.Close)
	return p
}
