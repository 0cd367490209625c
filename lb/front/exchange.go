package front

import (
	"net/http"
	"net/url"
)

// answer has one request answered, whose head came as text or could not be read; false
// when the connection is over, or somebody else's.
func (c *conn) answer(text string, err error) bool {
	x := &exchange{c: c, header: http.Header{}}
	x.life.c = c
	request := new(http.Request).WithContext(&x.life)
	request.Header, request.RemoteAddr, request.TLS = http.Header{}, c.remote, c.tls
	x.req = request
	var f *fault
	if err == nil {
		f = x.parse(request, text)
	} else if f = faultOf(err); f == nil {
		c.end() // the client went away
		return false
	}
	c.beginWatch(&x.life, f == nil && request.ContentLength == 0, c.srv.detaches(request.Method))
	c.tell(http.StateActive)
	if c.ends {
		x.life.share() // it can end by itself, and say why
	}
	defer x.end()
	if f != nil {
		x.refuse(f)
		return false
	}
	x.body.open(x, request.ContentLength)
	request.Body = http.NoBody
	if request.ContentLength != 0 {
		request.Body = &x.body
	}
	if x.method == http.MethodOptions && x.req.RequestURI == "*" { // about no handler, but the server
		x.header["Content-Length"] = []string{"0"}
	} else {
		c.srv.Handler.ServeHTTP(x, x.req)
	}
	if c.hijacked {
		c.gone()
		return false
	}
	stays := x.finish()
	c.unwatch()
	if stays && x.body.skip() {
		c.tell(http.StateIdle)
		return true
	}
	c.finish(!x.body.ended || len(c.in.held()) > 0)
	return false
}

// end ends what a handler may still hold, also after a panic.
func (x *exchange) end() {
	x.over.Store(true)
	x.c.mu.Lock()
	x.life.end()
	x.c.mu.Unlock()
	if !x.done {
		x.c.unwatch()
	}
}

// refuse answers what is no request, as far as it could be read, and ends the connection.
func (x *exchange) refuse(f *fault) {
	request := x.req
	if request.URL == nil {
		request.URL = &url.URL{Path: "/"}
	}
	if request.Method == "" {
		request.Method = http.MethodGet
	}
	request.ContentLength, request.Body = 0, http.NoBody
	x.method, x.minor, x.closing = request.Method, 1, true
	x.body.ended = true
	x.c.srv.refuse(x, x.req, f)
	x.finish()
	x.c.finish(true)
}
