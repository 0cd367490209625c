package client

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api"
)

// These constants are documented in package [api].
const (
	CodeBadRequest    = api.CodeBadRequest
	CodeInvalid       = api.CodeInvalid
	CodeBuild         = api.CodeBuild
	CodeUnauthorized  = api.CodeUnauthorized
	CodeForbidden     = api.CodeForbidden
	CodeNotFound      = api.CodeNotFound
	CodeMethod        = api.CodeMethod
	CodeConflict      = api.CodeConflict
	CodeTooLarge      = api.CodeTooLarge
	CodeMediaType     = api.CodeMediaType
	CodePrecondition  = api.CodePrecondition
	CodeTooMany       = api.CodeTooMany
	CodeInternal      = api.CodeInternal
	CodeUnavailable   = api.CodeUnavailable
	CodeTimeout       = api.CodeTimeout
	CodeNotApplicable = api.CodeNotApplicable
	CodeSecondFactor  = api.CodeSecondFactor
	CodeEnrollment    = api.CodeEnrollment
)

// Problem is an alias for [api.Problem].
type Problem = api.Problem

// readProblem makes a problem of any answer that is not a success, also of one
// that a proxy between gave.
func readProblem(resp *http.Response, raw []byte) *Problem {
	p := &Problem{}
	isProblem := strings.HasPrefix(resp.Header.Get("Content-Type"), "application/problem+json")
	if !isProblem || json.Unmarshal(raw, p) != nil {
		*p = Problem{Detail: fmt.Sprintf("%s returned %s without a problem document; is this the control address of a node?", resp.Request.URL.Host, resp.Status)}
	}
	p.Status = resp.StatusCode
	if p.Title == "" {
		p.Title = http.StatusText(resp.StatusCode)
	}
	if p.CID == "" {
		p.CID = resp.Header.Get("X-Correlation-ID")
	}
	if s, err := strconv.Atoi(resp.Header.Get("Retry-After")); err == nil && s >= 0 {
		p.RetryAfter = time.Duration(s) * time.Second
	}
	return p
}
