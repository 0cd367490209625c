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
)

const (
	atOnce   = 24 << 10               // a body of at most so many bytes is sent together with its header
	patience = time.Second            // how long a server may take to ask for a longer one; then it gets it unasked
	linger   = 500 * time.Millisecond // how long a client may go on sending after its whole answer
	quick    = time.Second            // how long a connection without a request is good at least
)

// Options say how one request is to be forwarded.
type Options struct {
	Header []Field // further lines; what r.Header and r.Trailer have by these names is left out
	Line   *Line   // by which others can end the exchange; nil: nobody but the client can
	// OnHeader is called before anything of the answer goes to the client, 1xx apart. It
	// may change h, which is good until it returns. After false the answer is dropped.
	OnHeader func(status int, h http.Header) bool
}

// Result says how an exchange ended.
type Result struct {
	Err     error         // nil: the whole answer went to the client, or was dropped
	Sent    bool          // a byte of the request may have reached the server
	Begun   bool          // the client has the answer's header: after an Err its connection must be cut
	Dropped bool          // by OnHeader
	Reused  bool          // the connection had been used before
	Status  int           // of the answer; 0 if there was none
	In      int64         // bytes that were read of the request's body; above 0, it cannot be read again
	Out     int64         // bytes of the answer's body that went to the client
	Connect time.Duration // the making of a new connection; 0 if there was one
}

// exchange is one request and its answer.
type exchange struct {
	w    http.ResponseWriter
	r    *http.Request
	o    Options
	res  Result
	c    *conn
	stop func() bool // the client's going ends the connection no more

	streamed bool    // the body does not go with the header
	sender   *sender // of such a body, once the server wants it
	late     bool    // another body came so slowly that the server may have ended the connection
	held     bool    // the client has been given something that may not have been sent
	clean    bool    // the answer was read to its end, and nothing came behind it
}

// Forward sends a request to the server and gives the answer to w as it comes. The
// headers that concern the client's connection are left out, but for an Upgrade. Nothing
// of r.Body is read before there is a connection; of a long one, before the server asks
// for it. When the context of r ends, so do exchange and connection.
func (p *Pool) Forward(w http.ResponseWriter, r *http.Request, o Options) Result {
	x := exchange{w: w, r: r, o: o}
	err := x.open(r.Context(), p)
	if err == nil {
		h, _ := headers.Get().(http.Header)
		err = x.receive(h)
		clear(h)
		headers.Put(h)
	}
	if x.c != nil {
		err = x.leave(p, err)
	}
	if err != nil {
		err = x.reason(err)
	}
	x.res.Err = err
	return x.res
}

// reason returns why the exchange failed: if somebody ended it, what happened then is no news.
func (x *exchange) reason(err error) error {
	if why := x.o.Line.carry(nil); why != nil {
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

// open finds a connection and sends the request by it, or its header if the body is long.
// A connection that takes nothing, or may not any more, is replaced.
func (x *exchange) open(ctx context.Context, p *Pool) error {
	x.streamed = x.r.ContentLength < 0 || x.r.ContentLength > atOnce || expects(x.r)
	var first []byte
	var last *conn
	for fresh := false; ; fresh = true {
		c, err := p.get(ctx, fresh, x.o.Line)
		if err != nil {
			return err
		}
		x.res.Reused, x.res.Connect = c.used, c.made
		if last != nil {
			c.mem, c.buf, last.mem = last.mem, last.buf, nil // the request is in it
		} else {
			c.hold()
			if first, err = x.first(c.buf); err != nil {
				p.put(c)
				return fmt.Errorf("%w: %w", ErrClient, err)
			}
			if x.late {
				c.cut()
				last = c
				continue
			}
		}
		x.c, x.stop = c, afterFunc(ctx, c.cut)
		ended := x.o.Line.carry(c.cut)
		n, err := c.Write(first)
		x.res.Sent = n > 0
		switch {
		case err == nil:
			return nil
		case n > 0 || !c.used || ended != nil || ctx.Err() != nil:
			return fmt.Errorf("send the request: %w", err)
		}
		x.stop()
		c.cut()
		x.c, last = nil, c
	}
}

// afterFunc is [context.AfterFunc], or the cheaper one that the context of a server has.
func afterFunc(ctx context.Context, f func()) (stop func() bool) {
	if own, ok := ctx.(interface{ AfterFunc(f func()) func() bool }); ok {
		return own.AfterFunc(f)
	}
	return context.AfterFunc(ctx, f)
}

// first makes what is sent first: the header, and a short body.
func (x *exchange) first(buf []byte) ([]byte, error) {
	b, err := appendRequest(buf[:0], x.r, x.o.Header, x.streamed)
	if err != nil || x.streamed || x.r.ContentLength == 0 {
		return b, err
	}
	head, length := len(b), int(x.r.ContentLength)
	b = slices.Grow(b, length)[:head+length]
	began := time.Now()
	n, err := io.ReadFull(x.r.Body, b[head:])
	x.res.In, x.late = int64(n), time.Since(began) > quick
	if err != nil {
		return nil, fmt.Errorf("read request body: %w", err)
	}
	return b, nil
}

// start lets the body flow, beside the answer.
func (x *exchange) start() {
	_ = http.NewResponseController(x.w).EnableFullDuplex() // HTTP/2 always is
	x.sender = &sender{c: x.c, r: x.r, ours: x.o.Header, done: make(chan struct{})}
	go x.sender.run()
}

// receive reads answers up to the last one, and passes them on.
func (x *exchange) receive(h http.Header) error {
	for {
		block, err := x.block()
		if err != nil {
			return err
		}
		a, err := parseAnswer(block, x.r.Method, h)
		if err != nil {
			return err
		}
		switch {
		case a.status == http.StatusSwitchingProtocols:
			return x.tunnel(&a)
		case a.status >= 200:
			return x.deliver(&a)
		case a.status != http.StatusContinue:
			x.inform(&a)
		case x.streamed && x.sender == nil:
			x.start() // the first read of the body tells the client to go on
		}
		clear(h)
	}
}

// block waits for the header of an answer.
func (x *exchange) block() ([]byte, error) {
	asking := x.streamed && x.sender == nil
	if asking {
		x.c.wait = patience
	}
	b, err := x.c.block()
	x.c.wait = 0
	if asking && errors.Is(err, os.ErrDeadlineExceeded) {
		x.start()
		b, err = x.c.block()
	}
	if err != nil {
		return nil, fmt.Errorf("wait for response: %w", err)
	}
	return b, nil
}

// inform passes an answer on that comes before the real one.
func (x *exchange) inform(a *answer) {
	if !x.r.ProtoAtLeast(1, 1) {
		return
	}
	h := x.w.Header()
	kept := maps.Clone(h)
	clear(h)
	maps.Copy(h, a.header)
	x.w.WriteHeader(a.status)
	clear(h)
	maps.Copy(h, kept)
}

// deliver passes the real answer on.
func (x *exchange) deliver(a *answer) error {
	c := x.c
	x.res.Status = a.status
	if x.o.OnHeader != nil && !x.o.OnHeader(a.status, a.header) {
		x.res.Dropped = true
		x.clean = !a.last && a.length == int64(c.w-c.r)
		return nil
	}
	var err error
	if a.length < 0 {
		err = x.chunked(a)
	} else {
		err = x.fixed(a)
	}
	if err != nil {
		return err
	}
	x.clean = !a.last && c.r == c.w
	return nil
}

// begin gives the client status and header. A client that is still sending, and may not
// be heard to the end, is told that the connection ends.
func (x *exchange) begin(a *answer) {
	h := x.w.Header()
	maps.Copy(h, a.header)
	if a.length < 0 && len(a.trailer) > 0 {
		h["Trailer"] = []string{strings.Join(a.trailer, ", ")}
	}
	if x.r.ProtoMajor == 1 && !x.heard() {
		h["Connection"] = []string{"close"}
	}
	x.res.Begun, x.held = true, true
	x.w.WriteHeader(a.status)
}

// heard says whether the client's whole request has been read.
func (x *exchange) heard() bool {
	return !x.streamed || (x.sender != nil && x.sender.whole.Load())
}

// leave ends the use of the connection, which is kept if both sides are through with it.
// It returns why the exchange failed, if it did.
func (x *exchange) leave(p *Pool, err error) error {
	through := err == nil && x.clean && !x.streamed
	if x.sender != nil {
		through = x.endBody(err) && x.clean
		if x.sender.short.Load() && err != nil {
			err = x.sender.err
		}
	}
	if ended := x.o.Line.carry(nil); !x.stop() || ended != nil || !through {
		x.c.cut()
		x.c.release()
		return err
	}
	p.put(x.c)
	return err
}

// endBody waits for the sender, which must not read the body once Forward has returned,
// and says whether all was sent. After a whole answer it may go on for a moment, because
// many a client reads only when it has said all.
func (x *exchange) endBody(err error) bool {
	s := x.sender
	if err == nil && !s.through() && x.flush() == nil {
		wait := time.NewTimer(linger)
		select {
		case <-s.done:
		case <-wait.C:
		}
		wait.Stop()
	}
	if !s.through() {
		s.stopped.Store(true)
		x.c.cut()
		_ = http.NewResponseController(x.w).SetReadDeadline(longAgo)
	}
	<-s.done
	x.res.In = s.sent
	return err == nil && s.err == nil
}
