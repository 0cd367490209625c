package front

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"
)

// How long a connection that has become idle keeps its buffers and its goroutine, which
// are large: clients that ask all the time find both in place.
const keepFor = time.Second

// conn is the connection of a client. One goroutine at a time serves it.
type conn struct {
	srv    *Server
	ctx    context.Context //nolint:containedctx // of all its requests
	ends   bool            // it can end
	net    net.Conn
	key    net.Conn             // as which ConnState knows it
	tls    *tls.ConnectionState // nil: plain
	remote string
	in     input
	out    *output       // nil while nothing is written
	blank  bool          // an empty line came before the request
	served bool          // a request, at least
	known  atomic.Bool   // which protocol it speaks
	done   chan struct{} // closed at the end, if somebody waits

	mu       sync.Mutex
	idle     bool      // waits for a request; Shutdown may wake it
	looking  bool      // it has been woken, and looks a last time
	readEnd  time.Time // the deadlines that are set
	writeEnd time.Time
	ownRead  bool // the handler sets them itself
	ownWrite bool
	watcher  watcher
	hijacked bool
}

func newConn(ctx context.Context, s *Server, nc net.Conn) *conn {
	return &conn{srv: s, ctx: ctx, ends: ctx.Done() != nil, net: nc, key: nc}
}

// tell says what has become of the connection.
func (c *conn) tell(state http.ConnState) {
	if c.srv.ConnState != nil {
		c.srv.ConnState(c.key, state)
	}
}

// run serves the connection in this goroutine. A panic of a handler ends the connection only.
func (c *conn) run(serve func()) {
	done := false
	defer func() {
		if done {
			return
		}
		fault := recover()                                                     // nil after runtime.Goexit
		if fault != nil && fault != http.ErrAbortHandler && c.srv.Log != nil { //nolint:errorlint // a panic's value
			c.srv.Log.Error("handler panicked", "remote", c.remote, "panic", fault, "stack", string(debug.Stack()))
		}
		if c.hijacked {
			c.gone()
			return
		}
		if c.out != nil {
			_ = c.flush() // the answer has no end, so nobody takes it for a whole one
		}
		c.end()
	}()
	serve()
	done = true
}

// open begins a new connection.
func (c *conn) open() {
	if !c.greet() {
		return
	}
	if c.tls != nil && c.tls.NegotiatedProtocol == "h2" {
		c.srv.h2.take(c, c.net)
		return
	}
	c.setIdle(true)
	c.requests()
}

// greet reads what comes before the first request: the PROXY header and the TLS handshake.
// It ends the connection when one of them fails.
func (c *conn) greet() bool {
	end := time.Now().Add(c.srv.headerTimeout())
	if err := readProxied(c.net, c.srv.Proxied, end); err != nil {
		c.srv.debug("connection rejected", "remote", c.net.RemoteAddr().String(), "error", err)
		c.end()
		return false
	}
	c.remote = c.net.RemoteAddr().String()
	if nc, ok := c.net.(*either); ok && !c.choose(nc, end) {
		return false
	}
	if nc, ok := c.net.(*tls.Conn); ok && !c.handshake(nc, end) {
		return false
	}
	if nc, ok := c.net.(interface{ ConnectionState() tls.ConnectionState }); ok {
		state := nc.ConnectionState()
		c.tls = &state
	}
	return true
}

// requests answers requests until the connection ends, or nothing comes for a while: then
// a new goroutine waits, which is small.
func (c *conn) requests() {
	for {
		if c.in.r == c.in.w && !c.await() {
			return
		}
		c.blank = false
		text, err := c.readHead()
		if text == prefaceHead && !c.served && c.tls == nil {
			c.setIdle(false)
			c.srv.h2.take(c, replay(c.net, append([]byte(text), c.in.giveAway()...)))
			return
		}
		c.known.Store(true)
		if !c.answer(text, err) {
			return
		}
		c.served = true
		c.setIdle(true)
	}
}

// await waits for the first bytes of a request; false when there is nothing left to do here.
func (c *conn) await() bool {
	if c.served {
		runtime.Gosched() // while others work, the next request may come: then nothing has to wait for it
	}
	err := c.hear(min(keepFor, c.patience()), func() error { return c.in.more(c.net) })
	switch {
	case err == nil:
		return true
	case isTimeout(err) && !c.srv.closing.Load():
		c.in.release()
		c.releaseOutput()
		c.releaseTimer()
		go c.run(c.rest)
	default:
		c.end()
	}
	return false
}

// rest waits for a request for as long as a connection may be idle.
func (c *conn) rest() {
	err := c.hear(c.patience(), func() error {
		n, err := c.net.Read(c.in.ahead[:])
		if c.in.early = n > 0; c.in.early {
			return nil
		}
		return err
	})
	if err != nil {
		c.end()
		return
	}
	c.requests()
}

// patience is how long the connection may be without a request.
func (c *conn) patience() time.Duration {
	if c.served {
		return c.srv.idleTimeout()
	}
	return c.srv.headerTimeout()
}

// hear waits for a request with read, for at least half of that time and at most for all of
// it. When the server ends, it looks only whether one has come already.
func (c *conn) hear(most time.Duration, read func() error) error {
	c.readUntil(time.Now().Add(most/2), most/2)
	err := os.ErrDeadlineExceeded
	if !c.srv.closing.Load() {
		err = read()
	}
	return c.lookAgain(err)
}

// How long a connection that is told to end waits for a request that is on its way.
const (
	lastLook  = 5 * time.Millisecond
	firstLook = 500 * time.Millisecond // no request came on it yet
)

// lookAgain lets the last request of an idle connection in that is told to end: without
// it, what has come already would be lost.
func (c *conn) lookAgain(err error) error {
	if !isTimeout(err) || !c.srv.closing.Load() {
		return err
	}
	c.mu.Lock()
	c.looking = true
	c.mu.Unlock()
	look := lastLook
	if !c.served {
		look = firstLook
	}
	c.readUntil(time.Now().Add(look), 0)
	return c.in.more(c.net)
}

// wake has an idle connection notice that the server ends.
func (c *conn) wake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.idle && !c.looking {
		c.readEnd = time.Unix(1, 0)
		_ = c.net.SetReadDeadline(c.readEnd)
	}
}

func (c *conn) setIdle(idle bool) {
	c.mu.Lock()
	c.idle, c.looking = idle, false
	c.mu.Unlock()
}
