package front_test

import (
	"bufio"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/lb/front"
)

// patience is how long a client of a test waits for an answer that comes at once.
const patience = testkit.Patience

func startNetHTTP(t *testing.T, h http.Handler) string {
	t.Helper()
	ln := listen(t)
	srv := &http.Server{Handler: h, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, 0)} //nolint:gosec // a test's
	go func() { _ = srv.Serve(ln) }()
	t.Cleanup(func() { _ = srv.Close() })
	return ln.Addr().String()
}

func start(t *testing.T, srv *front.Server) string {
	t.Helper()
	return startOn(t, srv, listen(t))
}

func startOn(t *testing.T, srv *front.Server, ln net.Listener) string {
	t.Helper()
	ended := make(chan error, 1)
	go func() { ended <- srv.Serve(ln) }()
	t.Cleanup(func() {
		_ = srv.Close()
		if err := <-ended; !errors.Is(err, http.ErrServerClosed) {
			t.Errorf("Serve() = %v", err)
		}
	})
	return ln.Addr().String()
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return ln
}

// client is a connection on which a test says what it likes.
type client struct {
	*net.TCPConn
	r *bufio.Reader
	t *testing.T
}

func dial(t *testing.T, addr string) *client {
	t.Helper()
	nc, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nc.Close() })
	_ = nc.SetDeadline(time.Now().Add(patience))
	return &client{nc.(*net.TCPConn), bufio.NewReader(nc), t}
}

// say sends text. That the server has gone already shows in the answer.
func (c *client) say(text string) { _, _ = io.WriteString(c, text) }

// answer is all of one.
type answer struct {
	status          int
	header, trailer http.Header
	last            bool // on its connection
	body            string
}

// answer reads one whole answer to a method.
func (c *client) answer(method string) answer {
	c.t.Helper()
	res, err := http.ReadResponse(c.r, &http.Request{Method: method})
	if err != nil {
		c.t.Fatalf("no answer: %v", err)
	}
	defer func() { _ = res.Body.Close() }()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		c.t.Fatalf("the answer breaks off after %.200q: %v", body, err)
	}
	return answer{res.StatusCode, res.Header, res.Trailer, res.Close, string(body)}
}

// want reads an answer that has a status and a body.
func (c *client) want(status int, body string) {
	c.t.Helper()
	if got := c.answer(http.MethodGet); got.status != status || got.body != body {
		c.t.Errorf("got %d %q, want %d %q", got.status, got.body, status, body)
	}
}

// wantEnd: nothing more comes, and the connection ends.
func (c *client) wantEnd() {
	c.t.Helper()
	rest, err := io.ReadAll(c.r)
	var late net.Error
	if len(rest) > 0 || errors.As(err, &late) && late.Timeout() {
		c.t.Errorf("got %.200q, %v; want the end of the connection", rest, err)
	}
}

var dates = regexp.MustCompile(`Date: [^\r]*\r\n`)

// talk sends a message on a connection of its own, ends its half when an answer has begun,
// and returns all that comes.
func talk(t *testing.T, addr, message string) string {
	t.Helper()
	c := dial(t, addr)
	defer func() { _ = c.Close() }()
	c.say(message)
	all, err := readAnswers(c.r, strings.Count(message, " HTTP/1."), strings.HasPrefix(message, "HEAD"))
	if err == nil {
		_ = c.CloseWrite()
		rest, _ := io.ReadAll(c.r)
		all += string(rest)
	}
	return dates.ReplaceAllString(all, "")
}

// readAnswers reads so many whole answers, and returns their text.
func readAnswers(r *bufio.Reader, n int, head bool) (string, error) {
	var text strings.Builder
	tee := bufio.NewReaderSize(io.TeeReader(r, &text), 1<<20)
	method := http.MethodGet
	if head {
		method = http.MethodHead
	}
	for range n {
		res, err := http.ReadResponse(tee, &http.Request{Method: method})
		if err != nil {
			return text.String(), err
		}
		_, err = io.Copy(io.Discard, res.Body)
		_ = res.Body.Close()
		if err != nil {
			return text.String(), err
		}
		if res.StatusCode < 200 {
			break
		}
	}
	return text.String(), nil
}
