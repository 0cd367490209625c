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
	faultEnd     = malformed("the request broke off")
	faultTarget  = malformed("the request target is malformed, or is not for this method")
	faultNoHost  = malformed("the request needs exactly one Host field")
	faultHost    = malformed("the host is malformed")
	faultHosts   = malformed("Host and the request target name different hosts")
	faultName    = malformed("a header line does not begin with a name and a colon")
	faultFolded  = malformed("a header line begins with a space")
	faultValue   = malformed("a header value has a control character")
	faultTwins   = malformed("a header name with _ or . can be taken for another one")
	faultLength  = malformed("Content-Length is not one number")
	faultCodings = malformed("Transfer-Encoding is not allowed as it is")
	faultBoth    = malformed("the request has both Content-Length and Transfer-Encoding")
	faultChunk   = malformed("the chunked body is malformed")
	faultTrailer = malformed("the trailers of the body are malformed")

	faultPlain   = &fault{http.StatusBadRequest, "tls_required", "this port speaks HTTPS, and the request came without TLS"}
	faultSlow    = &fault{http.StatusRequestTimeout, "request_timeout", "the head of the request did not come in time"}
	faultConnect = &fault{http.StatusMethodNotAllowed, "method_not_allowed", "the method CONNECT is not offered: nothing is tunnelled here"}
	faultLong    = &fault{http.StatusRequestURITooLong, "target_too_long", "the request target is too long"}
	faultExpect  = &fault{http.StatusExpectationFailed, "expectation_failed", "the one expectation that can be met is 100-continue"}
	faultLarge   = &fault{http.StatusRequestHeaderFieldsTooLarge, "header_too_large", "the header is too long or has too many lines"}
	faultCoding  = &fault{http.StatusNotImplemented, "unknown_transfer_encoding", "the one transfer encoding that is understood is chunked"}
	faultVersion = &fault{http.StatusHTTPVersionNotSupported, "unsupported_version", "HTTP/1.0, HTTP/1.1 and HTTP/2 are spoken here"}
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
	s.debug("request refused", "remote", r.RemoteAddr, "code", f.code, "reason", f.detail)
	if s.Refuse != nil {
		s.Refuse(w, r, f.status, f.code, f.detail, time.Duration(0))
		return
	}
	http.Error(w, f.detail, f.status)
}
