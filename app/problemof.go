package app

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"signalbox.internal/app/problem"
	"signalbox.internal/app/vault"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/admin/client"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/odb/message"
)

// problemOf makes a problem of any error; one that is not meant for the user becomes
// the hint to look into the log.
func problemOf(err error) *adminapi.Problem {
	var foreign *foreignAuthorityError
	var kept *vault.Error
	switch p, ok := errors.AsType[*adminapi.Problem](err); {
	case ok:
		return p
	case errors.As(err, &foreign):
		return diagnosed(problem.Refuse(http.StatusBadGateway, api.CodeWrongAuthority, "%s", foreign.Error()), err)
	case errors.As(err, &kept):
		return problem.Refuse(kept.Status, kept.Code, "%s", kept.Error())
	case errors.Is(err, client.ErrUnreachable):
		return diagnosed(problem.Refuse(http.StatusBadGateway, api.CodeUnreachable, "%s", reason(err)), err)
	case errors.Is(err, context.DeadlineExceeded):
		return problem.Refuse(http.StatusGatewayTimeout, adminapi.CodeTimeout, "timed out waiting for the cluster to respond")
	case errors.Is(err, context.Canceled):
		return problem.Refuse(http.StatusServiceUnavailable, adminapi.CodeUnavailable, "the request was cancelled")
	}
	return problem.Refuse(http.StatusInternalServerError, adminapi.CodeInternal, "internal error; see the app's log for details")
}

// causeResponseLost is the diagnosis of a change that was sent, but got no response.
const causeResponseLost = "admin_response_lost"

// diagnosed adds the cause of err to p.
func diagnosed(p *adminapi.Problem, err error) *adminapi.Problem {
	p.Diagnosis = causeOf(err)
	if unreachable, ok := errors.AsType[*client.Unreachable](err); ok && unreachable.Sent {
		p.Diagnosis = message.NewCause(causeResponseLost)
	}
	return p
}

// problemText returns what is wrong with an input in one line.
func problemText(err error) error {
	p, ok := errors.AsType[*adminapi.Problem](err)
	if !ok || len(p.Errors) == 0 {
		return err
	}
	texts := make([]string, len(p.Errors))
	for i, one := range p.Errors {
		texts[i] = strings.TrimPrefix(one.Pointer, "/") + ": " + one.Message
	}
	return errors.New(strings.Join(texts, "; "))
}
