package upstream

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// wire is a connection that a server of a test has taken.
type wire struct {
	t *testing.T
	net.Conn
	r *bufio.Reader
}

// head reads a request up to the empty line after its header, as it came.
func (c *wire) head() string {
	var all strings.Builder
	for {
		line, err := c.r.ReadString('\n')
		all.WriteString(line)
		if err != nil || line == "\r\n" {
			return all.String()
		}
	}
}

// body reads so many bytes.
func (c *wire) body(n int) string {
	b := make([]byte, n)
	n, _ = io.ReadFull(c.r, b)
	return string(b[:n])
}

func (c *wire) say(text string) { _, _ = io.WriteString(c, text) }

// gone waits until the other side has ended the connection.
func (c *wire) gone() { _, _ = io.Copy(io.Discard, c.r) }

// server runs serve for each connection, and returns its address. The connection ends
// with serve.
func server(t *testing.T, serve func(*wire)) string {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	go func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				serve(&wire{t, c, bufio.NewReader(c)})
			}()
		}
	}()
	return ln.Addr().String()
}

// dialer returns how a pool reaches an address.
func dialer(addr string) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) {
		var d net.Dialer
		return d.DialContext(ctx, "tcp", addr)
	}
}

// newPool returns a pool to an address, closed at the end of the test.
func newPool(t testing.TB, addr string) *Pool {
	p := New(Config{Dial: dialer(addr)})
	t.Cleanup(p.Close)
	return p
}

// front is a server that forwards what it gets, as the balancer does.
type front struct {
	*httptest.Server
	results chan Result
}

func newFront(t testing.TB, p *Pool, o Options) *front {
	f := &front{results: make(chan Result, 1000)}
	f.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		res := p.Forward(w, r, o)
		select {
		case f.results <- res:
		default:
		}
		switch {
		case res.Err != nil && res.Begun:
			panic(http.ErrAbortHandler)
		case res.Err != nil:
			http.Error(w, res.Err.Error(), http.StatusBadGateway)
		case res.Dropped:
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	f.Config.ErrorLog = nil
	t.Cleanup(f.Close)
	return f
}

// result waits for how the next exchange ended.
func (f *front) result(t *testing.T) Result {
	t.Helper()
	select {
	case res := <-f.results:
		return res
	case <-time.After(testkit.Patience):
		t.Fatal("the exchange does not end")
		return Result{}
	}
}

// client is a connection to the front, by which a test says exactly what it wants.
type client struct {
	t *testing.T
	net.Conn
	r *bufio.Reader
}

func (f *front) dial(t *testing.T) *client {
	t.Helper()
	c, err := net.Dial("tcp", f.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	c.SetDeadline(time.Now().Add(testkit.Patience))
	return &client{t, c, bufio.NewReader(c)}
}

func (c *client) say(text string) {
	c.t.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		c.t.Fatal(err)
	}
}

// heard is an answer as a client has it.
type heard struct {
	status  int
	header  http.Header
	trailer http.Header
	body    string
}

// answer reads the next answer and its body; a cut body is an error.
func (c *client) answer(method string) (heard, error) {
	res, err := http.ReadResponse(c.r, &http.Request{Method: method})
	if err != nil {
		return heard{}, err
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	return heard{res.StatusCode, res.Header, res.Trailer, string(b)}, err
}

// ask sends one request and returns the whole answer.
func (f *front) ask(t *testing.T, method, text string) heard {
	t.Helper()
	c := f.dial(t)
	c.say(text)
	res, err := c.answer(method)
	if err != nil {
		t.Fatalf("%.40q gets %v", text, err)
	}
	return res
}

// lines returns the header's lines that begin with a name, in small letters.
func lines(head, name string) []string {
	var found []string
	for line := range strings.SplitSeq(head, "\r\n") {
		if strings.HasPrefix(strings.ToLower(line), name+":") {
			found = append(found, line)
		}
	}
	return found
}

func isClient(err error) bool { return errors.Is(err, ErrClient) }

// idle returns how many connections wait for a request.
func idle(p *Pool) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.idle)
}
