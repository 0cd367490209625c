package upstream

import (
	"net/http"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// Field is a line of a header.
type Field struct{ Name, Value string } // Name in its canonical form, as http.CanonicalHeaderKey gives it

// canonical returns the canonical form of a name, and false if it is no name.
func canonical(name string) (string, bool) {
	if isCanonical(name) {
		return name, true
	}
	return http.CanonicalHeaderKey(name), httpguts.ValidHeaderFieldName(name)
}

// isCanonical reports whether a name is one in its canonical form, as most are. It may deny
// that of others, but takes none that is not.
func isCanonical(name string) bool {
	begins := true // a part of the name
	for i := range len(name) {
		c := name[i]
		isLetter := begins && 'A' <= c && c <= 'Z' || !begins && 'a' <= c && c <= 'z'
		if begins = c == '-'; !begins && !isLetter && (c < '0' || c > '9') {
			return false
		}
	}
	return name != ""
}

// hopByHop says whether a field concerns one connection alone. Framing is among them:
// each side writes its own.
func hopByHop(name string) bool {
	switch name {
	case "Connection", "Keep-Alive", "Proxy-Connection", "Te", "Trailer", "Transfer-Encoding", "Upgrade", "Http2-Settings":
		return true
	}
	return false
}

// noTrailer says whether a field has no business after a body, because whoever took it
// for one of the header would frame, route, admit or read the message otherwise.
func noTrailer(name string) bool {
	switch name {
	case "Authorization", "Cache-Control", "Content-Encoding", "Content-Length", "Content-Range", "Content-Type", "Cookie",
		"Expect", "Forwarded", "Host", "Location", "Max-Forwards", "Pragma", "Proxy-Authenticate", "Proxy-Authorization",
		"Range", "Set-Cookie", "Vary", "Www-Authenticate":
		return true
	}
	return hopByHop(name) || strings.HasPrefix(name, "If-") || strings.HasPrefix(name, "X-Forwarded-")
}
