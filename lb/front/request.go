package front

import (
	"net/http"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// parse makes the request of a head, whose text ends with an empty line, as net/http would.
func (x *exchange) parse(r *http.Request, text string) *fault {
	line, fields, _ := strings.Cut(text[:len(text)-2], "\r\n")
	var minor int
	var f *fault
	if r.Method, r.RequestURI, minor, f = parseLine(line); f != nil {
		return f
	}
	x.method, x.minor = r.Method, minor
	r.Proto, r.ProtoMajor, r.ProtoMinor = "HTTP/1.1", 1, minor
	if minor == 0 {
		r.Proto = "HTTP/1.0"
	}
	if r.Method == http.MethodConnect {
		return faultConnect
	}
	if len(r.RequestURI) > maxTarget {
		return faultLong
	}
	if r.URL, f = parseTarget(r.Method, r.RequestURI); f != nil {
		return f
	}
	h := r.Header
	if f = parseFields(fields, x.c.srv.headers(), h); f != nil {
		return f
	}
	if r.Host, f = hostOf(r.URL, h["Host"], minor); f != nil {
		return f
	}
	delete(h, "Host")
	if r.ContentLength, f = framing(minor, h); f != nil {
		return f
	}
	return x.wishes(r)
}

// wishes reads what the header says of the exchange itself: whether the connection stays,
// what the client expects, which protocol it would change to.
func (x *exchange) wishes(r *http.Request) *fault {
	h := r.Header
	connection := h["Connection"]
	r.Close = httpguts.HeaderValuesContainsToken(connection, "close")
	if r.ProtoMinor == 0 {
		// An HTTP/1.0 intermediary may not expect a body with these methods, so nothing after one is trusted.
		ambiguous := r.ContentLength > 0 && isBare(r.Method)
		x.stays10 = httpguts.HeaderValuesContainsToken(connection, "keep-alive") && !r.Close && !ambiguous
		r.Close = !x.stays10
	}
	x.closing = r.Close
	if r.ContentLength == chunked {
		r.TransferEncoding = []string{"chunked"}
		if f := declareTrailers(r); f != nil {
			return f
		}
	}
	if pragma := h["Pragma"]; len(pragma) > 0 && pragma[0] == "no-cache" && h["Cache-Control"] == nil {
		h["Cache-Control"] = []string{"no-cache"}
	}
	if r.ProtoMinor == 0 || httpguts.HeaderValuesContainsToken(h["Upgrade"], "h2c") { // nobody behind may change to a protocol that we would not see through
		delete(h, "Upgrade")
		delete(h, "Http2-Settings")
	}
	if expect := h["Expect"]; len(expect) > 0 && r.ProtoMinor > 0 {
		if len(expect) > 1 || !strings.EqualFold(expect[0], "100-continue") {
			return faultExpect
		}
		x.body.awaited = r.ContentLength != 0
	}
	return nil
}

// declareTrailers notes which trailers will come.
func declareTrailers(r *http.Request) *fault {
	for _, line := range r.Header["Trailer"] {
		for name := range strings.SplitSeq(line, ",") {
			name = http.CanonicalHeaderKey(strings.Trim(name, " \t"))
			switch {
			case name == "":
			case notInTrailers(name):
				return faultTrailer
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

// notInTrailers are the fields that say where a message ends, whom it is for or what a
// connection does: after the body it is too late for them.
func notInTrailers(name string) bool {
	switch name {
	case "Transfer-Encoding", "Content-Length", "Trailer", "Host", "Connection", "Keep-Alive", "Proxy-Connection", "Te", "Upgrade", "Expect":
		return true
	}
	return false
}
