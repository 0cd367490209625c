package front_test

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/lb/front"
)

const expecting = post + "Expect: 100-continue\r\nContent-Length: 5\r\n\r\n"

// expectContinue: "100 Continue" is sent once, when the handler reads the body.
func expectContinue(t *testing.T) {
	c := dial(t, start(t, &front.Server{Handler: http.HandlerFunc(echoRequest)}))
	for range 2 {
		c.send(expecting)
		if got := c.readResponse(http.MethodPost); got.status != http.StatusContinue {
			t.Fatalf("the client is asked for the body by %+v", got)
		}
		c.send("hello")
		c.want(200, `POST a / 5 "hello" <nil>`)
	}
}

// expectRefused: a client that gets a final response instead need not send the body, so the
// connection is not reused.
func expectRefused(t *testing.T) {
	c := dial(t, start(t, &front.Server{Handler: http.NotFoundHandler()}))
	c.send(expecting)
	if got := c.readResponse(http.MethodPost); got.status != http.StatusNotFound || !got.last {
		t.Errorf("got %+v", got)
	}
	c.wantEnd()
	wantRejected(t, start(t, &front.Server{Handler: http.HandlerFunc(requireFullBody)}), post+"Expect: a\r\nContent-Length: 5\r\n\r\nhello", []int{417})
}

// expectAnswered: a response waits until a concurrent "100 Continue" has been sent.
func expectAnswered(t *testing.T) {
	near, far := net.Pipe()
	defer func() { _ = near.Close() }()
	asking, answered := make(chan struct{}), make(chan struct{})
	srv := &front.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		read := make(chan struct{})
		go func() {
			defer close(read)
			_, _ = io.ReadAll(r.Body)
		}()
		<-asking
		w.WriteHeader(http.StatusAccepted)
		close(answered)
		<-read
	})}
	go srv.ServeConn(t.Context(), far)
	_, _ = io.WriteString(near, expecting)
	first := make([]byte, 1)
	_, _ = io.ReadFull(near, first)
	close(asking)
	select {
	case <-answered:
		t.Error("the answer does not wait")
	case <-time.After(50 * time.Millisecond):
	}
	c := &client{r: bufio.NewReader(io.MultiReader(bytes.NewReader(first), near)), t: t}
	c.want(http.StatusContinue, "")
	_, _ = io.WriteString(near, "hello")
	c.want(http.StatusAccepted, "")
}

// nothingBefore101: without a 101 the connection stays HTTP, whatever the client sends.
func nothingBefore101(t *testing.T) {
	c := dial(t, start(t, &front.Server{Handler: http.NotFoundHandler()}))
	c.send(get + "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n" + get + "\r\n" + "\x81\x05hello")
	for _, want := range []int{404, 404, 400} {
		if got := c.readResponse(http.MethodGet); got.status != want {
			t.Errorf("got %+v, want %d", got, want)
		}
	}
	c.wantEnd()
}

func noH2cUpgrade(t *testing.T) {
	c := dial(t, start(t, &front.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprint(w, r.Header["Upgrade"], r.Header["Http2-Settings"])
	})}))
	c.send(get + "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAAQAAP__\r\n\r\n")
	c.want(200, "[] []")
}

// streamsAtOnce: the client receives each event before the next is written.
func streamsAtOnce(t *testing.T) {
	seen := make(chan struct{})
	c := dial(t, start(t, &front.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		for i := range 3 {
			_, _ = fmt.Fprintf(w, "data: %d\n\n", i)
			_ = http.NewResponseController(w).Flush()
			<-seen
		}
	})}))
	c.send(get + "\r\n")
	for i := range 3 {
		for line := ""; line != fmt.Sprintf("data: %d\n", i); {
			var err error
			if line, err = c.r.ReadString('\n'); err != nil {
				t.Fatal(err)
			}
		}
		seen <- struct{}{}
	}
}

// halfClose: a client that half-closes gets its response; HalfClose decides whether that is a
// disconnect.
func halfClose(t *testing.T) {
	for _, patient := range []bool{true, false} {
		c := dial(t, start(t, &front.Server{HalfClose: patient, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			late := time.After(patience)
			if patient {
				late = time.After(450 * time.Millisecond) // disconnect detection starts after 200 to 400 ms
			}
			select {
			case <-r.Context().Done():
				_, _ = io.WriteString(w, "gone")
			case <-late:
				_, _ = io.WriteString(w, "there")
			}
		})}))
		c.send(get + "\r\n")
		_ = c.CloseWrite()
		c.want(200, map[bool]string{true: "there", false: "gone"}[patient])
	}
}

// phases: each phase of a request has its own timeout.
func phases(t *testing.T) {
	cfg, _ := certificate(t)
	const short = 50 * time.Millisecond
	t.Run("head", func(t *testing.T) {
		testkit.Bubble(t, func(t *testing.T) { // in real time, the timeout could expire before the first byte
			near, far := net.Pipe()
			defer func() { _ = near.Close() }()
			srv := &front.Server{Handler: http.HandlerFunc(requireFullBody), Limits: front.Limits{ReadHeaderTimeout: short}}
			go srv.ServeConn(t.Context(), far)
			_ = near.SetDeadline(time.Now().Add(2 * short))
			_, _ = io.WriteString(near, get)
			c := &client{r: bufio.NewReader(near), t: t}
			if got := c.readResponse(http.MethodGet); got.status != http.StatusRequestTimeout {
				t.Errorf("got %+v, want 408", got)
			}
			c.wantEnd()
		})
	})
	for name, tc := range map[string]struct {
		limits front.Limits
		tls    *tls.Config
		says   string
		status int // of the response before the close; 0 if none
	}{
		"handshake":  {front.Limits{ReadHeaderTimeout: short}, cfg, "\x16", 0},
		"no request": {front.Limits{ReadHeaderTimeout: short}, nil, "", 0},
		"body":       {front.Limits{BodyIdle: short}, nil, post + "Content-Length: 5\r\n\r\nhel", 400},
		"idle":       {front.Limits{IdleTimeout: short}, nil, get + "\r\n", 200},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := dial(t, start(t, &front.Server{Handler: http.HandlerFunc(requireFullBody), TLSConfig: tc.tls, Limits: tc.limits}))
			c.send(tc.says)
			if tc.status != 0 {
				if got := c.readResponse(http.MethodGet); got.status != tc.status {
					t.Errorf("got %+v, want %d", got, tc.status)
				}
			}
			c.wantEnd()
		})
	}
}

// slowClients: clients that trickle bytes or stop reading are disconnected.
func slowClients(t *testing.T) {
	const short = 100 * time.Millisecond
	for name, tc := range map[string]struct {
		limits front.Limits
		begins string
	}{
		"head": {front.Limits{ReadHeaderTimeout: short}, get + "A: "},
		"body": {front.Limits{BodyIdle: short, BodyRate: 10_000}, post + "Content-Length: 1000000\r\n\r\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := dial(t, start(t, &front.Server{Handler: http.HandlerFunc(requireFullBody), Limits: tc.limits}))
			c.send(tc.begins)
			ended := make(chan struct{})
			go func() {
				defer close(ended)
				if _, err := io.Copy(io.Discard, c.r); isLate(err) {
					t.Error("the server did not close the connection")
				}
			}()
			for tick := time.NewTicker(short / 10); ; {
				select {
				case <-tick.C:
					c.send("b")
				case <-ended:
					return
				}
			}
		})
	}
	t.Run("reader", func(t *testing.T) {
		t.Parallel()
		failed := make(chan error, 1)
		c := dial(t, start(t, &front.Server{Limits: front.Limits{AnswerIdle: short}, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			var err error
			for piece := make([]byte, 1<<20); err == nil; {
				_, err = w.Write(piece)
			}
			failed <- err
		})}))
		c.send(get + "\r\n")
		if err := <-failed; !isLate(err) {
			t.Errorf("a client that takes nothing: %v", err)
		}
	})
}

func isLate(err error) bool {
	var late interface{ Timeout() bool }
	return errors.As(err, &late) && late.Timeout()
}

// streamsBothWays: each piece arrives before the next is sent, so neither body is buffered.
func streamsBothWays(t *testing.T) {
	c := dial(t, start(t, &front.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		control := http.NewResponseController(w)
		_ = control.EnableFullDuplex()
		for piece := make([]byte, 100); ; {
			n, err := r.Body.Read(piece)
			_, _ = w.Write(piece[:n])
			_ = control.Flush()
			if err != nil {
				return
			}
		}
	})}))
	c.send(post + "Transfer-Encoding: chunked\r\n\r\n")
	for _, piece := range []string{"one", "two", "three"} {
		c.send(fmt.Sprintf("%x\r\n%s\r\n", len(piece), piece))
		for line := ""; !strings.Contains(line, piece); {
			var err error
			if line, err = c.r.ReadString('\n'); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// clientsApart: concurrent requests on many connections each see their own client.
func clientsApart(t *testing.T) {
	addr := start(t, &front.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, r.RemoteAddr) }),
		Proxied: func(netip.Addr) bool { return true },
	})
	var all []*client
	for i := range 20 {
		c := dial(t, addr)
		c.send(fmt.Sprintf("PROXY TCP4 192.0.2.%d 192.0.2.100 %d 80\r\n", i, 1000+i))
		all = append(all, c)
	}
	for range 5 {
		for _, c := range all {
			c.send(get + "\r\n")
		}
		for i, c := range all {
			c.want(200, fmt.Sprintf("192.0.2.%d:%d", i, 1000+i))
		}
	}
}
