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

// appendRequest writes a request's first line and header, the empty line included.
// Its framing is made anew, so that it has one meaning whatever r.Header says. If ask is
// set, the server says when it wants the body.
func appendRequest(b []byte, r *http.Request, ours []Field, ask bool) ([]byte, error) {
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
	named := r.Header["Connection"]
	for name, values := range r.Header {
		name, ok := canonical(name)
		if !ok {
			return nil, fmt.Errorf("cannot forward header name %q", name)
		}
		if ofRequest(name) || isOurs(ours, name) || (named != nil && httpguts.HeaderValuesContainsToken(named, name)) {
			continue
		}
		for _, v := range values {
			if !httpguts.ValidHeaderFieldValue(v) {
				return nil, fmt.Errorf("header %s contains a control character", name)
			}
			b = appendField(b, name, v)
		}
	}
	for _, f := range ours {
		if name, ok := canonical(f.Name); !ok || name != f.Name || !httpguts.ValidHeaderFieldValue(f.Value) {
			return nil, fmt.Errorf("cannot add malformed header %q", f.Name)
		}
		b = appendField(b, f.Name, f.Value)
	}
	b = appendFraming(b, r, ours)
	if ask {
		b = append(b, "Expect: 100-continue\r\n"...)
	}
	if to := upgrade(r); to != "" {
		b = appendField(append(b, "Connection: Upgrade\r\n"...), "Upgrade", to)
	}
	return append(b, "\r\n"...), nil
}

// ofRequest says whether a field is left out of r.Header, because it is written anew or
// concerns the client's connection alone.
func ofRequest(name string) bool {
	return name == "Host" || name == "Content-Length" || name == "Expect" || hopByHop(name)
}

func isOurs(ours []Field, name string) bool {
	for i := range ours {
		if ours[i].Name == name {
			return true
		}
	}
	return false
}

func appendField(b []byte, name, value string) []byte {
	return append(append(append(append(b, name...), ": "...), value...), "\r\n"...)
}

// appendTarget writes path and query as the client sent them.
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

// appendFraming says how long the body is, or that it is sent in chunks.
func appendFraming(b []byte, r *http.Request, ours []Field) []byte {
	switch {
	case r.ContentLength > 0:
		b = append(strconv.AppendInt(append(b, "Content-Length: "...), r.ContentLength, 10), "\r\n"...)
	case r.ContentLength < 0:
		b = append(b, "Transfer-Encoding: chunked\r\n"...)
		if names := trailerNames(r.Trailer, ours); len(names) > 0 {
			b = appendField(b, "Trailer", strings.Join(names, ", "))
		}
	case r.Method == http.MethodPost, r.Method == http.MethodPut, r.Method == http.MethodPatch:
		b = append(b, "Content-Length: 0\r\n"...)
	}
	return b
}

// trailerNames returns which fields after a body may be sent on, in a fixed order.
func trailerNames(t http.Header, ours []Field) []string {
	var names []string
	for name := range t {
		if as, ok := canonical(name); ok && as == name && !noTrailer(name) && !isOurs(ours, name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// expects says whether the client sends its body only after 100 Continue.
func expects(r *http.Request) bool {
	return r.ContentLength != 0 && len(r.Header["Expect"]) > 0 && r.ProtoAtLeast(1, 1) &&
		strings.EqualFold(r.Header["Expect"][0], "100-continue")
}

// upgrade returns the protocol that the client wants to change to, or "". HTTP/2 is
// none: the far side would speak it with whoever sits between.
func upgrade(r *http.Request) string {
	asked := r.Header["Upgrade"]
	if len(asked) != 1 || r.ProtoMajor != 1 || r.ProtoMinor < 1 || r.ContentLength != 0 {
		return ""
	}
	name, _, _ := strings.Cut(asked[0], "/")
	if !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(asked[0]) || strings.Contains(asked[0], ",") {
		return ""
	}
	switch strings.ToLower(name) {
	case "h2c", "h2", "http":
		return ""
	}
	return asked[0]
}
