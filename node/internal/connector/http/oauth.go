package http

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/httpproxy"
	"signalbox.internal/node/service"
)

// sendAuthorized sends a request, and once more with a new access token if the first was rejected.
// A rejection means that the request had no effect, so this is safe for every method.
func (h *link) sendAuthorized(ctx context.Context, p plan) attempt {
	a := h.send(ctx, p)
	rejected, bearer := strings.CutPrefix(a.authorization, "Bearer ")
	if !bearer || a.err != nil || !rejectsToken(a.answer) || h.present == nil {
		return a
	}
	next, err := h.token(ctx, rejected)
	if errors.Is(err, connector.ErrNoOAuth) || next == rejected || len(a.answer.redirects) > 0 {
		return a
	}
	if a.answer.Blob != nil {
		p.spool.Release(*a.answer.Blob)
	}
	if err != nil {
		failure := h.credentialFailure(err)
		failure.Message += "; the server had rejected the previous access token with status " + strconv.Itoa(a.answer.Status)
		return attempt{err: failure}
	}
	return h.send(ctx, p)
}

var invalidToken = regexp.MustCompile(`(?i)\berror\s*=\s*"?invalid_token\b`)

// rejectsToken reports whether a response rejects the access token. Some APIs do that with 403.
func rejectsToken(r response) bool {
	return r.Status == http.StatusUnauthorized ||
		r.Status == http.StatusForbidden && slices.ContainsFunc(r.Header.Values("Www-Authenticate"), invalidToken.MatchString)
}

// credentialFailure is the error of a request whose credentials are unavailable.
func (h *link) credentialFailure(err error) *service.Error {
	if failed, ok := errors.AsType[*connector.StepError](err); ok {
		e := h.fail(http.StatusBadGateway, service.CodeOutgoing, failed.Error(), map[string]any{"sent": false, "step": string(failed.Step)})
		if cause := connector.Classify(failed); cause != nil && cause.Params["security"] != "" { // such as a missing sign-in
			e.Diagnosis = cause
		}
		return e
	}
	return &service.Error{
		Code: service.CodeOutDown, Status: http.StatusServiceUnavailable, Cause: err, Details: map[string]any{"connection": h.name},
		Message: `the credentials of the outgoing connection "` + h.name + `" cannot be used`,
	}
}

// stepOf returns the step at which connecting failed, or "" for any other error.
func stepOf(err error) connector.Step {
	_, dns := errors.AsType[*net.DNSError](err)
	_, certificate := errors.AsType[*tls.CertificateVerificationError](err)
	_, record := errors.AsType[tls.RecordHeaderError](err)
	proxy, _ := errors.AsType[*httpproxy.RefusedError](err)
	op, _ := errors.AsType[*net.OpError](err)
	switch {
	case dns:
		return connector.StepDNS
	case certificate, record, errors.Is(err, http.ErrSchemeMismatch), op != nil && op.Op == "remote error":
		return connector.StepTLS
	case proxy != nil && proxy.Status == http.StatusProxyAuthRequired:
		return connector.StepLogin
	case proxy != nil && proxy.Status == http.StatusForbidden:
		return connector.StepPermission
	case proxy != nil, op != nil && (op.Op == "dial" || op.Op == "proxyconnect"):
		return connector.StepTCP
	}
	return ""
}
