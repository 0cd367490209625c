package front

import (
	"net/http"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// parse parses head, the request line and headers including the final empty line, and fills in r as
// net/http would.
func (x *exchange) parse(r *http.Request, head string) *requestError {
	line, fields, _ := strings.Cut(head[:len(head)-2], "\r\n")
	var minor int
	var reqErr *requestError
	if r.Method, r.RequestURI, minor, reqErr = parseRequestLine(line); reqErr != nil {
		return reqErr
	}
	x.method, x.minor = r.Method, minor
	r.Proto, r.ProtoMajor, r.ProtoMinor = "HTTP/1.1", 1, minor
	if minor == 0 {
		r.Proto = "HTTP/1.0"
	}
	if r.Method == http.MethodConnect {
		return errConnectMethod
	}
	if len(r.RequestURI) > maxTargetLen {
		return errTargetTooLong
	}
	if r.URL, reqErr = parseTarget(r.Method, r.RequestURI); reqErr != nil {
		return reqErr
	}
	h := r.Header
	if reqErr = parseFields(fields, x.c.srv.maxHeaders(), h); reqErr != nil {
		return reqErr
	}
	if r.Host, reqErr = requestHost(r.URL, h["Host"], minor); reqErr != nil {
		return reqErr
	}
	delete(h, "Host")
	if r.ContentLength, reqErr = bodyLength(minor, h); reqErr != nil {
		return reqErr
	}
	return x.applyControlHeaders(r)
}

// applyControlHeaders applies the headers that control the exchange itself, such as Connection,
// Expect and Upgrade.
func (x *exchange) applyControlHeaders(r *http.Request) *requestError {
	h := r.Header
	connection := h["Connection"]
	r.Close = httpguts.HeaderValuesContainsToken(connection, "close")
	if r.ProtoMinor == 0 {
		// An HTTP/1.0 intermediary may not expect a body with these methods, so nothing after one is trusted.
		ambiguous := r.ContentLength > 0 && usuallyLacksBody(r.Method)
		x.keepAlive10 = httpguts.HeaderValuesContainsToken(connection, "keep-alive") && !r.Close && !ambiguous
		r.Close = !x.keepAlive10
	}
	x.closing = r.Close
	if r.ContentLength == chunkedLength {
		r.TransferEncoding = []string{"chunked"}
		if reqErr := declareTrailers(r); reqErr != nil {
			return reqErr
		}
	}
	if pragma := h["Pragma"]; len(pragma) > 0 && pragma[0] == "no-cache" && h["Cache-Control"] == nil {
		h["Cache-Control"] = []string{"no-cache"}
	}
	if r.ProtoMinor == 0 || httpguts.HeaderValuesContainsToken(h["Upgrade"], "h2c") { // a backend must not upgrade to HTTP that bypasses these checks
		delete(h, "Upgrade")
		delete(h, "Http2-Settings")
	}
	if expect := h["Expect"]; len(expect) > 0 && r.ProtoMinor > 0 {
		if len(expect) > 1 || !strings.EqualFold(expect[0], "100-continue") {
			return errExpectation
		}
		x.body.expectsContinue = r.ContentLength != 0
	}
	return nil
}

// declareTrailers moves the names in the Trailer header to r.Trailer.
func declareTrailers(r *http.Request) *requestError {
	for _, line := range r.Header["Trailer"] {
		for name := range strings.SplitSeq(line, ",") {
			name = http.CanonicalHeaderKey(strings.Trim(name, " \t"))
			switch {
			case name == "":
			case isForbiddenTrailer(name):
				return errTrailer
			case r.Trailer == nil:
				r.Trailer = http.Header{name: nil}
			default:
				r.Trailer[name] = nil
			}
		}
	}
	delete(r.Header, "Trailer")
	return nil
}

// isForbiddenTrailer reports whether a field controls framing, routing or the connection, and so
// must not follow the body.
func isForbiddenTrailer(name string) bool {
	switch name {
	case "Transfer-Encoding", "Content-Length", "Trailer", "Host", "Connection", "Keep-Alive", "Proxy-Connection", "Te", "Upgrade", "Expect":
		return true
	}
	return false
}
