package front

import (
	"errors"
	"maps"
	"net/http"
	"time"
)

// requestError is the reason why the server rejects a request: an HTTP status, a machine-readable
// code that never changes, and a message.
type requestError struct {
	status int
	code   string
	detail string
}

// Error implements error. Handlers see it when they read a malformed body.
func (e *requestError) Error() string { return e.detail }

// asRequestError returns the requestError in err's chain, or nil.
func asRequestError(err error) *requestError {
	var reqErr *requestError
	errors.As(err, &reqErr)
	return reqErr
}

// malformedError returns a requestError with status 400 and the code malformed_request.
func malformedError(detail string) *requestError {
	return &requestError{http.StatusBadRequest, "malformed_request", detail}
}

var (
	errRequestLine       = malformedError("the request line is not METHOD TARGET HTTP/1.1")
	errLineEnding        = malformedError("a line of the request does not end with CR LF")
	errIncomplete        = malformedError("the request is incomplete")
	errTarget            = malformedError("the request target is malformed or invalid for this method")
	errHostCount         = malformedError("the request must have exactly one Host header")
	errHost              = malformedError("the host is malformed")
	errHostMismatch      = malformedError("Host and the request target name different hosts")
	errHeaderName        = malformedError("a header line does not start with a name and a colon")
	errFoldedHeader      = malformedError("a header line starts with whitespace")
	errHeaderValue       = malformedError("a header value contains a control character")
	errAmbiguousHeader   = malformedError("a header name containing _ or . could be confused with another header")
	errContentLength     = malformedError("Content-Length must be a single number")
	errInvalidEncoding   = malformedError("Transfer-Encoding is invalid for this request")
	errLengthAndEncoding = malformedError("the request has both Content-Length and Transfer-Encoding")
	errChunk             = malformedError("the chunked body is malformed")
	errTrailer           = malformedError("the request trailers are malformed")

	errTLSRequired         = &requestError{http.StatusBadRequest, "tls_required", "a plain HTTP request was sent to an HTTPS port"}
	errHeaderTimeout       = &requestError{http.StatusRequestTimeout, "request_timeout", "timed out waiting for the request headers"}
	errConnectMethod       = &requestError{http.StatusMethodNotAllowed, "method_not_allowed", "the CONNECT method is not supported"}
	errTargetTooLong       = &requestError{http.StatusRequestURITooLong, "target_too_long", "the request target is too long"}
	errExpectation         = &requestError{http.StatusExpectationFailed, "expectation_failed", "the only supported expectation is 100-continue"}
	errHeaderTooLarge      = &requestError{http.StatusRequestHeaderFieldsTooLarge, "header_too_large", "the request headers are too large or too numerous"}
	errUnsupportedEncoding = &requestError{http.StatusNotImplemented, "unknown_transfer_encoding", "the only supported transfer encoding is chunked"}
	errVersion             = &requestError{http.StatusHTTPVersionNotSupported, "unsupported_version", "the supported versions are HTTP/1.0, HTTP/1.1 and HTTP/2"}
)

// Refused returns the number of requests rejected before they reached the handler, by error code.
func (s *Server) Refused() map[string]int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.rejected)
}

// reject sends the error response for an invalid request, without calling the handler, and counts
// the rejection. The connection is closed afterward.
func (s *Server) reject(w http.ResponseWriter, r *http.Request, reqErr *requestError) {
	s.mu.Lock()
	if s.rejected == nil {
		s.rejected = map[string]int64{}
	}
	s.rejected[reqErr.code]++
	s.mu.Unlock()
	w.Header()["Connection"] = []string{"close"}
	if reqErr == errConnectMethod {
		w.Header()["Allow"] = []string{"GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS"}
	}
	s.debug("request rejected", "remote", r.RemoteAddr, "code", reqErr.code, "reason", reqErr.detail)
	if s.Refuse != nil {
		s.Refuse(w, r, reqErr.status, reqErr.code, reqErr.detail, time.Duration(0))
		return
	}
	http.Error(w, reqErr.detail, reqErr.status)
}
