package front

import (
	"errors"
	"maps"
	"net/http"
	"time"
)

// fault is why the front does not take a request. Its code never changes its meaning.
type fault struct {
	status int
	code   string
	detail string
}

// Error implements error. A handler sees it when the body is at fault.
func (f *fault) Error() string { return f.detail }

// faultOf returns the fault that err is; nil if it is none.
func faultOf(err error) *fault {
	var f *fault
	errors.As(err, &f)
	return f
}

func malformed(detail string) *fault {
	return &fault{http.StatusBadRequest, "malformed_request", detail}
}

var (
	faultLine    = malformed("the request line is not METHOD TARGET HTTP/1.1")
	faultLineEnd = malformed("a line of the request does not end with CR LF")
	faultEnd     = malformed("the request is incomplete")
	faultTarget  = malformed("the request target is malformed or invalid for this method")
	faultNoHost  = malformed("the request must have exactly one Host header")
	faultHost    = malformed("the host is malformed")
	faultHosts   = malformed("Host and the request target name different hosts")
	faultName    = malformed("a header line does not start with a name and a colon")
	faultFolded  = malformed("a header line starts with whitespace")
	faultValue   = malformed("a header value contains a control character")
	faultTwins   = malformed("a header name containing _ or . could be confused with another header")
	faultLength  = malformed("Content-Length must be a single number")
	faultCodings = malformed("Transfer-Encoding is invalid for this request")
	faultBoth    = malformed("the request has both Content-Length and Transfer-Encoding")
	faultChunk   = malformed("the chunked body is malformed")
	faultTrailer = malformed("the request trailers are malformed")

	faultPlain   = &fault{http.StatusBadRequest, "tls_required", "a plain HTTP request was sent to an HTTPS port"}
	faultSlow    = &fault{http.StatusRequestTimeout, "request_timeout", "timed out waiting for the request headers"}
	faultConnect = &fault{http.StatusMethodNotAllowed, "method_not_allowed", "the CONNECT method is not supported"}
	faultLong    = &fault{http.StatusRequestURITooLong, "target_too_long", "the request target is too long"}
	faultExpect  = &fault{http.StatusExpectationFailed, "expectation_failed", "the only supported expectation is 100-continue"}
	faultLarge   = &fault{http.StatusRequestHeaderFieldsTooLarge, "header_too_large", "the request headers are too large or too numerous"}
	faultCoding  = &fault{http.StatusNotImplemented, "unknown_transfer_encoding", "the only supported transfer encoding is chunked"}
	faultVersion = &fault{http.StatusHTTPVersionNotSupported, "unsupported_version", "the supported versions are HTTP/1.0, HTTP/1.1 and HTTP/2"}
)

// Refused returns how many requests no handler saw, by code.
func (s *Server) Refused() map[string]int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.refused)
}

// refuse answers a request that no handler sees. The connection ends after it.
func (s *Server) refuse(w http.ResponseWriter, r *http.Request, f *fault) {
	s.mu.Lock()
	if s.refused == nil {
		s.refused = map[string]int64{}
	}
	s.refused[f.code]++
	s.mu.Unlock()
	w.Header()["Connection"] = []string{"close"}
	if f == faultConnect {
		w.Header()["Allow"] = []string{"GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS"}
	}
	s.debug("request rejected", "remote", r.RemoteAddr, "code", f.code, "reason", f.detail)
	if s.Refuse != nil {
		s.Refuse(w, r, f.status, f.code, f.detail, time.Duration(0))
		return
	}
	http.Error(w, f.detail, f.status)
}
