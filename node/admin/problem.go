package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/deployplan"
	"signalbox.internal/node/internal/platform/problem"
	"signalbox.internal/node/internal/runtime/deploy"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var (
	requestTimedOut = message.Template{Code: "request_timed_out", Text: "the request timed out; check the current state before retrying a change"}
	internalError   = message.Template{Code: "internal_error", Text: internalDetail}
	notCompiled     = message.Template{Code: "not_compiled", Text: "the code does not compile; nothing was changed"}
)

// internalDetail is all that callers learn of what went wrong inside.
const internalDetail = "internal error; search the node's log for this correlation ID"

// problemOf makes a problem of any error. What is not meant for callers is
// replaced by the hint to look under the cid.
func problemOf(err error) *api.Problem {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return p
	}
	p := classify(err)
	if p.Code != api.CodeInternal {
		p.Diagnosis = cmp.Or(p.Diagnosis, message.CauseOf(err))
	}
	return p
}

// classify returns the problem for the kind of an error.
func classify(err error) *api.Problem {
	if builds := deploy.BuildErrors(err); len(builds) > 0 {
		p := endpoint.RejectWith(http.StatusUnprocessableEntity, api.CodeBuild, notCompiled.New())
		for _, b := range builds {
			p.Messages = append(p.Messages, deployplan.MessagesOf(b.Package, b.Messages)...)
		}
		return p
	}
	e, ours := errors.AsType[*odb.Error](err)
	switch {
	case ours && e.Kind == odb.Invalid:
		return invalid(e)
	case ours && e.Kind == odb.NotFound:
		return endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "%s", e.Error())
	case ours && e.Kind == odb.Conflict:
		return endpoint.Reject(http.StatusConflict, api.CodeConflict, "%s", e.Error())
	case ours && e.Kind == odb.Denied:
		return endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "%s", e.Error())
	case errors.Is(err, context.DeadlineExceeded):
		return endpoint.RejectWith(http.StatusGatewayTimeout, api.CodeTimeout, requestTimedOut.New())
	case errors.Is(err, context.Canceled):
		return endpoint.Reject(499, api.CodeTimeout, "the client disconnected")
	case closedODB(err) != nil:
		p := endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "%s", closedODB(err).Error())
		p.RetryAfter = 5 * time.Second
		return p
	case ours && e.Kind == odb.Unavailable:
		return unavailable(err)
	}
	return endpoint.RejectWith(http.StatusInternalServerError, api.CodeInternal, internalError.New())
}

// closedODB returns why the ODB takes no changes now, when that is the reason.
func closedODB(err error) error {
	if f, ok := errors.AsType[*odb.Frozen](err); ok {
		return f
	}
	if m, ok := errors.AsType[*odb.Moved](err); ok {
		return m
	}
	return nil
}

// invalid makes the problem of a faulty input.
func invalid(e *odb.Error) *api.Problem {
	if len(e.Faults) == 0 {
		return endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "%s", e.Error())
	}
	what := e.Op
	if e.Key != "" {
		what += " " + e.Key
	}
	if what != "" {
		what += ": "
	}
	count := fmt.Sprintf("%d validation errors", len(e.Faults))
	if len(e.Faults) == 1 {
		count = "1 validation error"
	}
	p := endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "%sthe input has %s", what, count)
	p.Errors, p.Diagnosis = e.Faults, base.NewCause(base.CauseInputInvalid)
	return p
}

// writeProblem answers with p and the request's correlation id.
func writeProblem(w http.ResponseWriter, r *http.Request, p *api.Problem) {
	out := *p
	out.Type = "about:blank"
	out.Title = problem.StatusText(out.Status)
	out.CID = r.Header.Get("X-Correlation-ID")
	h := w.Header()
	h.Del("ETag")
	h.Del("Location")
	if out.Status >= http.StatusInternalServerError {
		h.Del(endpoint.StaleHeader) // nothing was read
	}
	if out.RetryAfter > 0 {
		h.Set("Retry-After", strconv.FormatInt(int64((out.RetryAfter+time.Second-1)/time.Second), 10))
	}
	body, err := endpoint.Marshal(out)
	if err != nil { // a service's details are the only part that may not encode
		out.Details = nil
		body, _ = endpoint.Marshal(out)
	}
	write(w, out.Status, problem.ContentType, body)
}

// write sends an answer whole.
func write(w http.ResponseWriter, status int, contentType string, body []byte) {
	h := w.Header()
	if contentType != "" {
		h.Set("Content-Type", contentType)
	}
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	_, _ = w.Write(body)
}
