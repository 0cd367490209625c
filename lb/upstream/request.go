package upstream

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// appendRequest appends the request line and header, including the empty line. The fields in overrides are
// added, and replace those of the same name in r.Header. Content-Length and Transfer-Encoding are generated,
// not copied, so the body's length is unambiguous whatever r.Header contains.
func appendRequest(b []byte, r *http.Request, overrides []Field, expectContinue bool) ([]byte, error) {
	if !httpguts.ValidHeaderFieldName(r.Method) || r.Method == http.MethodConnect {
		return nil, fmt.Errorf("cannot forward method %q", r.Method)
	}
	b = append(append(b, r.Method...), ' ')
	b, err := appendTarget(b, r.URL)
	if err != nil {
		return nil, err
	}
	if !httpguts.ValidHeaderFieldValue(r.Host) || strings.ContainsAny(r.Host, " \t") {
		return nil, fmt.Errorf("cannot forward host %q", r.Host)
	}
	b = append(append(append(b, " HTTP/1.1\r\nHost: "...), r.Host...), "\r\n"...)
	connectionOptions := r.Header["Connection"]
	for name, values := range r.Header {
		name, ok := canonicalName(name)
		if !ok {
			return nil, fmt.Errorf("cannot forward header name %q", name)
		}
		if skipRequestField(name) || hasField(overrides, name) || (connectionOptions != nil && httpguts.HeaderValuesContainsToken(connectionOptions, name)) {
			continue
		}
		for _, v := range values {
			if !httpguts.ValidHeaderFieldValue(v) {
				return nil, fmt.Errorf("header %s contains a control character", name)
			}
			b = appendField(b, name, v)
		}
	}
	for _, f := range overrides {
		if name, ok := canonicalName(f.Name); !ok || name != f.Name || !httpguts.ValidHeaderFieldValue(f.Value) {
			return nil, fmt.Errorf("cannot add malformed header %q", f.Name)
		}
		b = appendField(b, f.Name, f.Value)
	}
	b = appendFraming(b, r, overrides)
	if expectContinue {
		b = append(b, "Expect: 100-continue\r\n"...)
	}
	if to := requestedUpgrade(r); to != "" {
		b = appendField(append(b, "Connection: Upgrade\r\n"...), "Upgrade", to)
	}
	return append(b, "\r\n"...), nil
}

// skipRequestField reports whether a field of r.Header is omitted because it is regenerated or
// hop-by-hop.
func skipRequestField(name string) bool {
	return name == "Host" || name == "Content-Length" || name == "Expect" || isHopByHop(name)
}

// hasField reports whether fields contains a field with the given name.
func hasField(fields []Field, name string) bool {
	for i := range fields {
		if fields[i].Name == name {
			return true
		}
	}
	return false
}

// appendField appends the header line "name: value" and its CR LF.
func appendField(b []byte, name, value string) []byte {
	return append(append(append(append(b, name...), ": "...), value...), "\r\n"...)
}

// appendTarget appends the path and query as the client sent them.
func appendTarget(b []byte, u *url.URL) ([]byte, error) {
	if u.Path == "*" && u.RawQuery == "" {
		return append(b, '*'), nil
	}
	from := len(b)
	b = append(b, u.EscapedPath()...)
	if len(b) == from || b[from] != '/' {
		return nil, fmt.Errorf("cannot forward path %q", u.Path)
	}
	if u.RawQuery != "" || u.ForceQuery {
		b = append(append(b, '?'), u.RawQuery...)
	}
	for _, c := range b[from:] {
		if c <= ' ' || c == 0x7f || c == '#' {
			return nil, fmt.Errorf("cannot forward request target %q", b[from:])
		}
	}
	return b, nil
}

// appendFraming appends Content-Length, or Transfer-Encoding and a Trailer header that omits the names
// in overrides.
func appendFraming(b []byte, r *http.Request, overrides []Field) []byte {
	switch {
	case r.ContentLength > 0:
		b = append(strconv.AppendInt(append(b, "Content-Length: "...), r.ContentLength, 10), "\r\n"...)
	case r.ContentLength < 0:
		b = append(b, "Transfer-Encoding: chunked\r\n"...)
		if names := trailerNames(r.Trailer, overrides); len(names) > 0 {
			b = appendField(b, "Trailer", strings.Join(names, ", "))
		}
	case r.Method == http.MethodPost, r.Method == http.MethodPut, r.Method == http.MethodPatch:
		b = append(b, "Content-Length: 0\r\n"...)
	}
	return b
}

// trailerNames returns the sorted names of the trailers that may be forwarded. It omits those that a
// header field in overrides replaces.
func trailerNames(trailer http.Header, overrides []Field) []string {
	var names []string
	for name := range trailer {
		if canonical, ok := canonicalName(name); ok && canonical == name && !isForbiddenTrailer(name) && !hasField(overrides, name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// expectsContinue reports whether the client waits for "100 Continue" before it sends its body.
func expectsContinue(r *http.Request) bool {
	return r.ContentLength != 0 && len(r.Header["Expect"]) > 0 && r.ProtoAtLeast(1, 1) &&
		strings.EqualFold(r.Header["Expect"][0], "100-continue")
}

// requestedUpgrade returns the protocol to which the client asks to upgrade, or "". It ignores a request to
// upgrade to HTTP/2, because the server would treat the tunneled requests as coming from this proxy.
func requestedUpgrade(r *http.Request) string {
	requested := r.Header["Upgrade"]
	if len(requested) != 1 || r.ProtoMajor != 1 || r.ProtoMinor < 1 || r.ContentLength != 0 {
		return ""
	}
	name, _, _ := strings.Cut(requested[0], "/")
	if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(requested[0]) || strings.Contains(requested[0], ",") {
		return ""
	}
	switch strings.ToLower(name) {
	case "h2c", "h2", "http":
		return ""
	}
	return requested[0]
}
