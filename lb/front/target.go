package front

import (
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
	"unicode/utf8"
)

// parseRequestLine parses a request line. protoMinor is 0 for HTTP/1.0 and 1 for HTTP/1.1.
func parseRequestLine(line string) (method, target string, protoMinor int, reqErr *requestError) {
	method, rest, _ := strings.Cut(line, " ")
	target, proto, _ := strings.Cut(rest, " ")
	if !allInClass(method, classToken) || target == "" {
		return "", "", 0, errRequestLine
	}
	switch {
	case proto == "HTTP/1.1":
		return method, target, 1, nil
	case proto == "HTTP/1.0":
		return method, target, 0, nil
	case len(proto) == len("HTTP/1.1") && proto[:5] == "HTTP/" && proto[6] == '.' && byteClasses[proto[5]]&byteClasses[proto[7]]&classDigit != 0:
		return "", "", 0, errVersion
	}
	return "", "", 0, errRequestLine
}

// parseTarget parses a request target: a path, an absolute URL, or * for OPTIONS. Unescaped UTF-8
// is accepted, because users type it.
func parseTarget(method, target string) (*url.URL, *requestError) {
	if target[0] == '/' {
		path, query, hasQuery := strings.Cut(target, "?")
		if allInClass(path, classPlainPath) && emptyOrInClass(query, classTarget) && (query != "" || !hasQuery) {
			return &url.URL{Path: path, RawQuery: query}, nil
		}
	}
	if !hasValidTargetChars(target) {
		return nil, errTarget
	}
	u, err := url.ParseRequestURI(target)
	switch {
	case err != nil:
		return nil, errTarget
	case target[0] == '/' || target == "*" && method == http.MethodOptions:
		return u, nil
	case (u.Scheme == "http" || u.Scheme == "https") && u.User == nil && u.Opaque == "" && isAuthority(u.Host):
		return u, nil
	}
	return nil, errTarget
}

// hasValidTargetChars reports whether target is valid UTF-8 without spaces, control characters or a
// fragment.
func hasValidTargetChars(target string) bool {
	for i := range len(target) {
		if c := target[i]; c < utf8.RuneSelf && byteClasses[c]&classTarget == 0 {
			return false
		}
	}
	return utf8.ValidString(target)
}

// requestHost returns the request's host from its URL or its Host header. It fails if Host is repeated,
// malformed, missing in HTTP/1.1, or different from the URL's host.
func requestHost(u *url.URL, hostHeaders []string, protoMinor int) (string, *requestError) {
	switch {
	case len(hostHeaders) > 1 || len(hostHeaders) == 0 && protoMinor > 0:
		return "", errHostCount
	case len(hostHeaders) == 1 && hostHeaders[0] != "" && !isAuthority(hostHeaders[0]):
		return "", errHost
	case u.Host == "" && len(hostHeaders) == 0:
		return "", nil
	case u.Host == "":
		return hostHeaders[0], nil
	case len(hostHeaders) == 1 && !sameHost(u.Scheme, u.Host, hostHeaders[0]):
		return "", errHostMismatch
	}
	return u.Host, nil
}

// isAuthority reports whether s is a host with or without a port.
func isAuthority(s string) bool {
	host, _, ok := cutPort(s)
	return ok && host != ""
}

// cutPort splits "host" or "host:port" into its parts. ok reports whether both parts are
// well-formed.
func cutPort(s string) (host, port string, ok bool) {
	if strings.HasPrefix(s, "[") {
		end := strings.IndexByte(s, ']')
		if end < 0 {
			return "", "", false
		}
		addr, err := netip.ParseAddr(s[1:end])
		if err != nil || !addr.Is6() || addr.Zone() != "" {
			return "", "", false
		}
		host, port = s[:end+1], s[end+1:]
		if port != "" && port[0] != ':' {
			return "", "", false
		}
		port = strings.TrimPrefix(port, ":")
	} else {
		host, port, _ = strings.Cut(s, ":")
		if !emptyOrInClass(host, classHost) {
			return "", "", false
		}
	}
	if port == "" {
		return host, "", true
	}
	_, err := strconv.ParseUint(port, 10, 16)
	return host, port, err == nil && allInClass(port, classDigit)
}

// sameHost reports whether a and b name the same host and port. A missing port means the scheme's
// default port.
func sameHost(scheme, a, b string) bool {
	hostA, portA, _ := cutPort(a)
	hostB, portB, _ := cutPort(b)
	defaultPort := map[string]string{"http": "80", "https": "443"}[scheme]
	if portA == "" {
		portA = defaultPort
	}
	if portB == "" {
		portB = defaultPort
	}
	return strings.EqualFold(hostA, hostB) && portA == portB
}
