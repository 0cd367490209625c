package upstream

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"signalbox.internal/lb/front"
)

const (
	maxInlineBody   = 24 << 10               // a body up to this size is sent together with its header
	continueTimeout = time.Second            // wait for "100 Continue" before a larger body is sent anyway
	lingerTimeout   = 500 * time.Millisecond // how long a client may keep sending after the complete response
	// maxInlineBodyWait is how long a client may take to send a small request body. After a longer wait, the
	// server may have closed the pooled connection, so a new connection is dialed.
	maxInlineBodyWait = time.Second
)

// Options controls how one request is forwarded.
type Options struct {
	Header []Field // extra fields, which replace those of the same name in r.Header and r.Trailer
	Line   *Line   // cancellation handle for other goroutines; may be nil
	// OnHeader is called before any of the final response is sent to the client. It may modify h,
	// which is valid only during the call. If it returns false, the response is dropped.
	OnHeader func(status int, h http.Header) bool
}

// Result describes the outcome of forwarding one request.
type Result struct {
	Err     error         // nil if the whole response was relayed or dropped
	Sent    bool          // part of the request may have reached the server
	Begun   bool          // the response has started; if Err is set, the caller must abort the client connection
	Dropped bool          // Options.OnHeader discarded the response
	Reused  bool          // the connection had been used before
	Status  int           // response status; 0 if there was none
	In      int64         // request body bytes read; if above 0, the body cannot be read again
	Out     int64         // response body bytes written to the client
	Connect time.Duration // time to dial; 0 if a connection was reused
}

// exchange is one request and its response.
type exchange struct {
	w         http.ResponseWriter
	r         *http.Request
	opts      Options
	res       Result
	c         *conn
	stopAbort func() bool // stops the request context from aborting the connection

	stopHangUp func() bool // stops a client that has gone from causing [conn.hangUp]; nil until the body is on its way

	streamed     bool        // the body is sent separately from the header
	sender       *bodySender // of a streamed body, once it has started
	slowBody     bool        // an inline body took so long that the server may have closed the connection
	needsFlush   bool        // output to the client may still be buffered
	connReusable bool        // the response is complete, allows keep-alive, and no bytes followed it
}

// Forward sends r to the server and streams the response to w. Hop-by-hop headers are omitted,
// except for Upgrade. r.Body is read only once there is a connection, and a large body only after
// the server sends "100 Continue" or continueTimeout passes. Canceling the context of r aborts the
// exchange and closes the connection.
func (p *Pool) Forward(w http.ResponseWriter, r *http.Request, opts Options) Result {
	x := exchange{w: w, r: r, opts: opts}
	err := x.sendRequest(r.Context(), p)
	if err == nil {
		if !x.streamed {
			x.stopHangUp = front.AfterClientGone(r.Context(), x.c.hangUp)
		}
		h, _ := headerPool.Get().(http.Header)
		err = x.relayResponses(h) //nolint:contextcheck // it uses the context of x.r
		clear(h)
		headerPool.Put(h)
	}
	if x.c != nil {
		err = x.releaseConn(p, err)
	}
	if err != nil {
		err = x.failureCause(err)
	}
	x.res.Err = err
	return x.res
}

// failureCause returns why the exchange failed. An abort or cancellation takes precedence over the
// I/O error that it caused.
func (x *exchange) failureCause(err error) error {
	if why := x.opts.Line.setAbort(nil); why != nil {
		return fmt.Errorf("the exchange was aborted: %w", why)
	}
	cause := x.r.Context().Err()
	switch {
	case cause == nil:
		return err
	case errors.Is(cause, context.Canceled):
		return fmt.Errorf("%w: the request was canceled: %w", ErrClient, cause)
	}
	return fmt.Errorf("the request was canceled: %w", cause)
}

// sendRequest gets a connection and sends the request, or only its header if the body is streamed.
// It dials a new connection if a reused connection fails before any byte is written, or if reading
// the body took so long that the server may have closed the connection.
func (x *exchange) sendRequest(ctx context.Context, p *Pool) error {
	x.streamed = x.r.ContentLength < 0 || x.r.ContentLength > maxInlineBody || expectsContinue(x.r)
	var request []byte
	var prev *conn
	for forceDial := false; ; forceDial = true {
		c, err := p.get(ctx, forceDial, x.opts.Line)
		if err != nil {
			return err
		}
		x.res.Reused, x.res.Connect = c.used, c.dialTime
		if prev != nil {
			c.pooled, c.buf, prev.pooled = prev.pooled, prev.buf, nil // the buffer holds the request
		} else {
			c.acquireBuf()
			if request, err = x.buildRequest(c.buf); err != nil {
				p.put(c)
				return fmt.Errorf("%w: %w", ErrClient, err)
			}
			if x.slowBody {
				c.abort()
				prev = c
				continue
			}
		}
		x.c, x.stopAbort = c, afterFunc(ctx, c.abort)
		aborted := x.opts.Line.setAbort(c.abort)
		n, err := c.Write(request)
		x.res.Sent = n > 0
		switch {
		case err == nil:
			return nil
		case n > 0 || !c.used || aborted != nil || ctx.Err() != nil:
			return fmt.Errorf("send the request: %w", err)
		}
		x.stopAbort()
		c.abort()
		x.c, prev = nil, c
	}
}

// afterFunc is like [context.AfterFunc], but it calls the context's own, cheaper AfterFunc method
// if there is one.
func afterFunc(ctx context.Context, f func()) (stop func() bool) {
	if custom, ok := ctx.(interface{ AfterFunc(f func()) func() bool }); ok {
		return custom.AfterFunc(f)
	}
	return context.AfterFunc(ctx, f)
}

// buildRequest serializes the request into buf: the header, followed by the body unless the body is
// streamed separately.
func (x *exchange) buildRequest(buf []byte) ([]byte, error) {
	b, err := appendRequest(buf[:0], x.r, x.opts.Header, x.streamed)
	if err != nil || x.streamed || x.r.ContentLength == 0 {
		return b, err
	}
	headLen, length := len(b), int(x.r.ContentLength)
	b = slices.Grow(b, length)[:headLen+length]
	start := time.Now()
	n, err := io.ReadFull(x.r.Body, b[headLen:])
	x.res.In, x.slowBody = int64(n), time.Since(start) > maxInlineBodyWait
	if err != nil {
		return nil, fmt.Errorf("read request body: %w", err)
	}
	return b, nil
}

// startSender starts to stream the request body, concurrently with reading the response.
func (x *exchange) startSender() {
	_ = http.NewResponseController(x.w).EnableFullDuplex() // HTTP/2 is always full duplex
	x.sender = &bodySender{c: x.c, r: x.r, overrides: x.opts.Header, done: make(chan struct{})}
	x.stopHangUp = front.AfterClientGone(x.r.Context(), x.sender.hangUp)
	go x.sender.run()
}

// relayResponses reads and relays any 1xx responses and then the final response. h is an empty map
// in which to store the parsed header fields.
func (x *exchange) relayResponses(h http.Header) error {
	for {
		block, err := x.awaitHead()
		if err != nil {
			return err
		}
		resp, err := parseResponseHead(block, x.r.Method, h)
		if err != nil {
			return err
		}
		switch {
		case resp.status == http.StatusSwitchingProtocols:
			return x.tunnel(&resp)
		case resp.status >= 200:
			return x.relayResponse(&resp)
		case resp.status != http.StatusContinue:
			x.relayInformational(&resp)
		case x.streamed && x.sender == nil:
			x.startSender() // the first read of the body sends "100 Continue" to the client
		}
		clear(h)
	}
}

// awaitHead reads the status line and header of the next response. If the server does not send "100
// Continue" for a streamed request body within continueTimeout, it starts sending the body anyway.
func (x *exchange) awaitHead() ([]byte, error) {
	awaitingContinue := x.streamed && x.sender == nil
	if awaitingContinue {
		x.c.readTimeout = continueTimeout
	}
	b, err := x.c.readHeaderBlock()
	x.c.readTimeout = 0
	if awaitingContinue && errors.Is(err, os.ErrDeadlineExceeded) {
		x.startSender()
		b, err = x.c.readHeaderBlock()
	}
	if err != nil {
		return nil, fmt.Errorf("wait for response: %w", err)
	}
	return b, nil
}

// relayInformational relays a 1xx response.
func (x *exchange) relayInformational(resp *responseHead) {
	if !x.r.ProtoAtLeast(1, 1) {
		return
	}
	h := x.w.Header()
	saved := maps.Clone(h)
	clear(h)
	maps.Copy(h, resp.header)
	x.w.WriteHeader(resp.status)
	clear(h)
	maps.Copy(h, saved)
}

// relayResponse relays the final response.
func (x *exchange) relayResponse(resp *responseHead) error {
	c := x.c
	x.res.Status = resp.status
	if x.opts.OnHeader != nil && !x.opts.OnHeader(resp.status, resp.header) {
		x.res.Dropped = true
		x.connReusable = !resp.mustClose && resp.length == int64(c.w-c.r)
		return nil
	}
	var err error
	if resp.length < 0 {
		err = x.relayChunked(resp)
	} else {
		err = x.relayFixedLength(resp)
	}
	if err != nil {
		return err
	}
	x.connReusable = !resp.mustClose && c.r == c.w
	return nil
}

// writeHeader writes the status and header to the client. It adds Connection: close if an HTTP/1
// request's body has not been read completely.
func (x *exchange) writeHeader(resp *responseHead) {
	h := x.w.Header()
	maps.Copy(h, resp.header)
	if resp.length < 0 && len(resp.trailer) > 0 {
		h["Trailer"] = []string{strings.Join(resp.trailer, ", ")}
	}
	if x.r.ProtoMajor == 1 && !x.requestFullyRead() {
		h["Connection"] = []string{"close"}
	}
	x.res.Begun, x.needsFlush = true, true
	x.w.WriteHeader(resp.status)
}

// requestFullyRead reports whether the client's whole request has been read.
func (x *exchange) requestFullyRead() bool {
	return !x.streamed || (x.sender != nil && x.sender.bodyRead.Load())
}

// releaseConn returns the connection to the pool if both request and response are complete, and closes it
// otherwise. err is the exchange's error so far. releaseConn returns err, unless its root cause was a failure
// to read the client's body, in which case it returns that failure.
func (x *exchange) releaseConn(p *Pool, err error) error {
	reusable := err == nil && x.connReusable && !x.streamed
	if x.sender != nil {
		reusable = x.stopSender(err) && x.connReusable
		if x.sender.clientFailed.Load() && err != nil {
			err = x.sender.err
		}
	}
	if x.stopHangUp != nil && !x.stopHangUp() {
		reusable = false
	}
	if aborted := x.opts.Line.setAbort(nil); !x.stopAbort() || aborted != nil || !reusable {
		x.c.abort()
		x.c.releaseBuf()
		return err
	}
	p.put(x.c)
	return err
}

// stopSender stops the goroutine that sends the request body and waits for it to exit, because the body must
// not be read after Forward returns. It returns true only if the whole body was sent and responseErr is nil.
// After a complete response, the goroutine gets up to lingerTimeout to finish, because many clients do not
// read the response until they have sent the whole request.
func (x *exchange) stopSender(responseErr error) bool {
	s := x.sender
	if responseErr == nil && !s.isDone() && x.flush() == nil {
		wait := time.NewTimer(lingerTimeout)
		select {
		case <-s.done:
		case <-wait.C:
		}
		wait.Stop()
	}
	if !s.isDone() {
		s.stopped.Store(true)
		x.c.abort()
		_ = http.NewResponseController(x.w).SetReadDeadline(expiredDeadline)
	}
	<-s.done
	x.res.In = s.sent
	return responseErr == nil && s.err == nil
}
