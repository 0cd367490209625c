package front

import (
	"bufio"
	"errors"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
)

// exchange is one request and its response. It is the [http.ResponseWriter] that a handler
// receives, and it produces the same bytes as net/http's ResponseWriter.
type exchange struct {
	c      *conn
	req    *http.Request
	method string // a copy, because the handler may change req.Method
	minor  int    // minor HTTP version
	body   body
	ctx    requestContext

	header      http.Header
	status      int         // 0 until WriteHeader
	length      int64       // Content-Length, or -1
	written     int64       // body bytes
	keepAlive10 bool        // an HTTP/1.0 client asked for keep-alive
	closing     bool        // close the connection after the response
	duplex      bool        // the handler may read the body while it writes
	handlerDone bool        // the handler has returned
	finished    atomic.Bool // the connection may already serve another request

	headWritten bool // the head is buffered or sent
	chunked     bool
	hasTrailers bool     // trailers were declared
	trailers    []string // declared trailer names

	mu sync.Mutex // orders "100 Continue" and the response
}

// errFinished is returned by writes to a response after its handler has returned.
var errFinished = errors.New("the request is finished: its handler has returned")

// Header implements http.ResponseWriter.
func (x *exchange) Header() http.Header { return x.header }

// WriteHeader implements http.ResponseWriter. A 1xx response is sent immediately. For a final
// status, it copies the current header fields, to be sent later.
func (x *exchange) WriteHeader(status int) {
	switch {
	case x.c.hijacked || x.status != 0 || x.finished.Load():
		x.c.srv.debug("handler wrote status twice", "status", status, "path", x.req.URL.Path)
		return
	case status < 100 || status > 999:
		x.c.srv.debug("handler wrote invalid status", "status", status, "path", x.req.URL.Path)
		status = http.StatusInternalServerError
	case status < 200 && status != http.StatusSwitchingProtocols:
		x.writeInformational(status)
		return
	}
	x.body.cancelContinue()
	x.status = status
	x.snapshotHeader()
}

// writeInformational sends a 1xx response, except to HTTP/1.0 clients, which do not support them.
func (x *exchange) writeInformational(status int) {
	if x.minor == 0 {
		return
	}
	if status == http.StatusContinue {
		x.body.cancelContinue()
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.snapshotHeader()
	x.writeStatusLine(status)
	x.writeFields(omitLength | omitTransferEncoding)
	x.c.writeString("\r\n")
	_ = x.c.flush()
}

// Write implements http.ResponseWriter.
func (x *exchange) Write(p []byte) (int, error) {
	if err := x.prepareWrite(len(p)); err != nil || len(p) == 0 {
		return 0, err
	}
	o := x.c.out
	for rest := p; len(rest) > 0 && o.err == nil; {
		switch free := len(o.stage) - o.staged; {
		case len(rest) <= free:
			o.staged += copy(o.stage[o.staged:], rest)
			rest = nil
		case o.staged == 0:
			x.writeBody(rest)
			rest = nil
		default:
			o.staged += copy(o.stage[o.staged:], rest)
			rest = rest[free:]
			x.flushStagingBuffer()
		}
	}
	return x.writeResult(len(p))
}

// WriteString implements io.StringWriter.
func (x *exchange) WriteString(s string) (int, error) {
	if err := x.prepareWrite(len(s)); err != nil || s == "" {
		return 0, err
	}
	o, n := x.c.out, len(s)
	for len(s) > len(o.stage)-o.staged && o.err == nil {
		fits := copy(o.stage[o.staged:], s)
		o.staged += fits
		s = s[fits:]
		x.flushStagingBuffer()
	}
	o.staged += copy(o.stage[o.staged:], s)
	return x.writeResult(n)
}

// prepareWrite checks that n more body bytes may be written, and counts them. It sets status 200
// if there is none yet.
func (x *exchange) prepareWrite(n int) error {
	switch {
	case x.c.hijacked:
		return http.ErrHijacked
	case x.finished.Load():
		return errFinished
	case x.status == 0:
		x.WriteHeader(http.StatusOK)
	}
	if n == 0 {
		return nil
	}
	if !statusAllowsBody(x.status) {
		return http.ErrBodyNotAllowed
	}
	if x.written += int64(n); x.length >= 0 && x.written > x.length {
		return http.ErrContentLength
	}
	return nil
}

// writeResult returns the result of writing n body bytes: n, or the connection's write error if
// there is one.
func (x *exchange) writeResult(n int) (int, error) {
	if err := x.c.out.err; err != nil {
		return 0, err
	}
	return n, nil
}

// flushStagingBuffer moves the body bytes in the staging buffer, which collects small writes, to the output
// buffer.
func (x *exchange) flushStagingBuffer() {
	if o := x.c.out; o.staged > 0 {
		n := o.staged
		o.staged = 0
		x.writeBody(o.stage[:n])
	}
}

// writeBody writes part of the body, framed as a chunk if the response is chunked. It writes the
// status line and headers first if they have not been written.
func (x *exchange) writeBody(p []byte) {
	if !x.headWritten {
		x.writeHead(p)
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

// FlushError supports [http.ResponseController].
func (x *exchange) FlushError() error {
	if err := x.prepareWrite(0); err != nil {
		return err
	}
	x.flushStagingBuffer()
	if !x.headWritten {
		x.writeHead(nil)
	}
	return x.c.flush()
}

// EnableFullDuplex supports [http.ResponseController].
func (x *exchange) EnableFullDuplex() error {
	x.duplex = true
	return nil
}

// finish sends the rest of the response and reports whether the connection can be reused.
func (x *exchange) finish() bool {
	x.handlerDone = true
	if x.status == 0 {
		x.WriteHeader(http.StatusOK)
	}
	x.flushStagingBuffer()
	if !x.headWritten {
		x.writeHead(nil)
	}
	if x.chunked {
		x.c.writeString("0\r\n")
		x.writeTrailers()
		x.c.writeString("\r\n")
	}
	err := x.c.flush()
	x.finished.Store(true)
	short := x.length >= 0 && x.written != x.length && statusAllowsBody(x.status) && x.method != http.MethodHead
	return err == nil && !short && !x.closing
}

// Hijack implements http.Hijacker. The returned reader holds any input that was already buffered.
func (x *exchange) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	c := x.c
	if c.hijacked || x.finished.Load() {
		return nil, nil, http.ErrHijacked
	}
	x.body.cancelContinue()
	if x.status != 0 {
		_ = x.FlushError()
	}
	c.stopWatcher()
	c.hijacked = true
	buffered := c.in.takeBuffered() // frees the buffer: a WebSocket may last for days
	c.releaseOutput()
	c.readDeadline, c.writeDeadline = noTime, noTime
	err := c.net.SetDeadline(noTime)
	r := bufio.NewReaderSize(newPrefixConn(c.net, buffered), max(inputBufferSize, len(buffered)))
	if len(buffered) > 0 {
		_, _ = r.Peek(len(buffered)) // reads from memory
	}
	c.untrack(http.StateHijacked)
	return c.net, bufio.NewReadWriter(r, bufio.NewWriter(c.net)), err
}
