package front

import (
	"bufio"
	"errors"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
)

// exchange is one request and its answer: the [http.ResponseWriter] that a handler gets.
// It does what net/http's does, to the byte.
type exchange struct {
	c      *conn
	req    *http.Request
	method string // the handler may change the request's
	minor  int    // of HTTP/1.minor
	body   body
	life   lifetime

	header  http.Header
	status  int         // 0 until WriteHeader
	length  int64       // Content-Length, or -1
	written int64       // bytes of the body
	stays10 bool        // a client of HTTP/1.0 that wants to keep the connection
	closing bool        // the connection ends after the answer
	duplex  bool        // the handler reads on while it writes
	done    bool        // the handler has returned
	over    atomic.Bool // the connection may serve another request

	begun    bool // the head is on its way
	chunked  bool
	trailing bool // trailers were announced
	trailers []string

	mu sync.Mutex // between "100 Continue" and the answer
}

var errOver = errors.New("the request is finished: its handler has returned")

// Header implements http.ResponseWriter.
func (x *exchange) Header() http.Header { return x.header }

// WriteHeader implements http.ResponseWriter. 1xx answers go out at once; the last one
// takes the header as it is now.
func (x *exchange) WriteHeader(status int) {
	switch {
	case x.c.hijacked || x.status != 0 || x.over.Load():
		x.c.srv.debug("handler wrote status twice", "status", status, "path", x.req.URL.Path)
		return
	case status < 100 || status > 999:
		x.c.srv.debug("handler wrote invalid status", "status", status, "path", x.req.URL.Path)
		status = http.StatusInternalServerError
	case status < 200 && status != http.StatusSwitchingProtocols:
		x.inform(status)
		return
	}
	x.body.forgo()
	x.status = status
	x.takeHeader()
}

// inform sends a 1xx answer, which HTTP/1.0 does not know.
func (x *exchange) inform(status int) {
	if x.minor == 0 {
		return
	}
	if status == http.StatusContinue {
		x.body.forgo()
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.takeHeader()
	x.writeStatus(status)
	x.writeFields(dropLength | dropCodings)
	x.c.writeString("\r\n")
	_ = x.c.flush()
}

// Write implements http.ResponseWriter.
func (x *exchange) Write(p []byte) (int, error) {
	if err := x.admit(len(p)); err != nil || len(p) == 0 {
		return 0, err
	}
	o := x.c.out
	for rest := p; len(rest) > 0 && o.err == nil; {
		switch room := len(o.stage) - o.staged; {
		case len(rest) <= room:
			o.staged += copy(o.stage[o.staged:], rest)
			rest = nil
		case o.staged == 0:
			x.emit(rest)
			rest = nil
		default:
			o.staged += copy(o.stage[o.staged:], rest)
			rest = rest[room:]
			x.unstage()
		}
	}
	return x.wrote(len(p))
}

// WriteString implements io.StringWriter.
func (x *exchange) WriteString(s string) (int, error) {
	if err := x.admit(len(s)); err != nil || s == "" {
		return 0, err
	}
	o, n := x.c.out, len(s)
	for len(s) > len(o.stage)-o.staged && o.err == nil {
		fits := copy(o.stage[o.staged:], s)
		o.staged += fits
		s = s[fits:]
		x.unstage()
	}
	o.staged += copy(o.stage[o.staged:], s)
	return x.wrote(n)
}

// admit says whether so much more of a body may be written.
func (x *exchange) admit(n int) error {
	switch {
	case x.c.hijacked:
		return http.ErrHijacked
	case x.over.Load():
		return errOver
	case x.status == 0:
		x.WriteHeader(http.StatusOK)
	}
	if n == 0 {
		return nil
	}
	if !hasBody(x.status) {
		return http.ErrBodyNotAllowed
	}
	if x.written += int64(n); x.length >= 0 && x.written > x.length {
		return http.ErrContentLength
	}
	return nil
}

func (x *exchange) wrote(n int) (int, error) {
	if err := x.c.out.err; err != nil {
		return 0, err
	}
	return n, nil
}

// unstage sends what is staged on its way.
func (x *exchange) unstage() {
	if o := x.c.out; o.staged > 0 {
		n := o.staged
		o.staged = 0
		x.emit(o.stage[:n])
	}
}

// emit writes a part of the body, after the head and as a chunk if need be.
func (x *exchange) emit(p []byte) {
	if !x.begun {
		x.begin(p)
	}
	c := x.c
	switch {
	case x.method == http.MethodHead:
	case x.chunked:
		c.writeInt(int64(len(p)), 16)
		c.writeString("\r\n")
		c.write(p)
		c.writeString("\r\n")
	default:
		c.write(p)
	}
}

// Flush implements http.Flusher.
func (x *exchange) Flush() { _ = x.FlushError() }

// FlushError is Flush for [http.ResponseController].
func (x *exchange) FlushError() error {
	if err := x.admit(0); err != nil {
		return err
	}
	x.unstage()
	if !x.begun {
		x.begin(nil)
	}
	return x.c.flush()
}

// EnableFullDuplex is for [http.ResponseController].
func (x *exchange) EnableFullDuplex() error {
	x.duplex = true
	return nil
}

// finish sends the rest of the answer and says whether the connection can serve another
// request.
func (x *exchange) finish() bool {
	x.done = true
	if x.status == 0 {
		x.WriteHeader(http.StatusOK)
	}
	x.unstage()
	if !x.begun {
		x.begin(nil)
	}
	if x.chunked {
		x.c.writeString("0\r\n")
		x.writeTrailers()
		x.c.writeString("\r\n")
	}
	err := x.c.flush()
	x.over.Store(true)
	short := x.length >= 0 && x.written != x.length && hasBody(x.status) && x.method != http.MethodHead
	return err == nil && !short && !x.closing
}

// Hijack implements http.Hijacker: the connection is the handler's, with what came early.
func (x *exchange) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	c := x.c
	if c.hijacked || x.over.Load() {
		return nil, nil, http.ErrHijacked
	}
	x.body.forgo()
	if x.status != 0 {
		_ = x.FlushError()
	}
	c.unwatch()
	c.hijacked = true
	early := c.in.giveAway() // a WebSocket may last for days
	c.releaseOutput()
	c.readEnd, c.writeEnd = noTime, noTime
	err := c.net.SetDeadline(noTime)
	r := bufio.NewReaderSize(replay(c.net, early), max(inputSize, len(early)))
	if len(early) > 0 {
		_, _ = r.Peek(len(early)) // it is in memory
	}
	c.leave(http.StateHijacked)
	return c.net, bufio.NewReadWriter(r, bufio.NewWriter(c.net)), err
}
