package api

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

// The codes of problems that the API itself gives. Services and the ODB add
// their own ("invalid_input", …), which mean what they mean there.
const (
	CodeBadRequest    = "bad_request"           // 400: not JSON, or a parameter is wrong
	CodeInvalid       = "invalid"               // 422: Errors lists every fault
	CodeBuild         = "build_failed"          // 422: Messages lists what the compiler says
	CodeUnauthorized  = "unauthorized"          // 401: no token, or one that is not valid
	CodeForbidden     = "forbidden"             // 403: the role does not allow it
	CodeNotFound      = "not_found"             // 404
	CodeMethod        = "method_not_allowed"    // 405
	CodeConflict      = "conflict"              // 409: someone else changed it; Current is what it is now
	CodeTooLarge      = "too_large"             // 413
	CodeMediaType     = "unsupported_type"      // 415: bodies are application/json
	CodePrecondition  = "precondition_required" // 428: If-Match is missing
	CodeTooMany       = "too_many_requests"     // 429: too many wrong tokens or passwords
	CodeInternal      = "internal"              // 500: look under the cid in the node's log
	CodeUnavailable   = "unavailable"           // 503: the ODB cannot be reached, or the node is too busy
	CodeTimeout       = "timeout"               // 504
	CodeNotApplicable = "not_applicable"        // 400: this kind of object cannot do that

	CodeSecondFactor = "second_factor_required" // 401: the password is correct, but the code is missing or wrong
	CodeEnrollment   = "enrollment_required"    // 401: the account must set up a second factor; see Problem.Enrollment
)

// Problem is what the API answers when it refuses or fails
// (application/problem+json, RFC 9457). As an error it is a [*Problem].
type Problem struct {
	Type     string          `json:"type" jsonschema:"always about:blank; use code to distinguish errors"`
	Title    string          `json:"title" jsonschema:"HTTP status text"`
	Status   int             `json:"status" jsonschema:"HTTP status"`
	Code     string          `json:"code" jsonschema:"stable, machine-readable error code"`
	Detail   string          `json:"detail,omitempty" jsonschema:"human-readable description of what failed and why"`
	CID      string          `json:"cid,omitempty" jsonschema:"correlation ID, also recorded in the node's log"`
	Errors   []odb.Fault     `json:"errors,omitempty" jsonschema:"every validation error with its JSON pointer"`
	Current  json.RawMessage `json:"current,omitempty" jsonschema:"for a conflict, the current object"`
	Messages []BuildMessage  `json:"messages,omitempty" jsonschema:"compiler messages, if a deployment does not compile"`
	Service  string          `json:"service,omitempty" jsonschema:"name of the failed service; absent if the error comes from the API itself"`
	Details  json.RawMessage `json:"details,omitempty" jsonschema:"additional details provided by the failed service"`
	Cause    string          `json:"cause,omitempty" jsonschema:"underlying cause of a service or deployment failure; returned only to developers"`
	Stack    string          `json:"stack,omitempty" jsonschema:"stack trace of the failed service; returned only to developers"`

	Enrollment *base.Enrollment `json:"enrollment,omitempty" jsonschema:"with enrollment_required, the second factor to set up; repeat the sign-in with its ticket and a code"`

	Grant string `json:"grant,omitempty" jsonschema:"after a renewal that failed temporarily, the grant for the next attempt, if it has changed"`

	RetryAfter time.Duration `json:"-"` // from the header Retry-After; 0 when there is none

	Diagnosis *base.Cause `json:"diagnosis,omitempty" jsonschema:"the code and parameters of the detail, if it has them"`
}

// Error returns the detail and every fault in one line.
func (p *Problem) Error() string {
	var b strings.Builder
	b.WriteString(p.Detail)
	if p.Detail == "" {
		fmt.Fprintf(&b, "the admin API returned %d %s", p.Status, p.Title)
	}
	if len(p.Errors) > 0 {
		b.WriteString(": " + odb.Faults(p.Errors).Error())
	}
	for _, m := range p.Messages {
		b.WriteString("\n" + m.String())
	}
	return b.String()
}
