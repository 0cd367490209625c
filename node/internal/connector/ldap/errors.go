package ldap

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	goldap "github.com/go-ldap/ldap/v3"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/service"
)

// resultOf returns the result code of an error, and whether the server sent it.
func resultOf(err error) (code uint16, responded bool) {
	if e, ok := errors.AsType[*goldap.Error](err); ok && e.Packet != nil && e.ResultCode != goldap.ErrorNetwork {
		return e.ResultCode, true
	}
	return 0, false
}

// unavailable reports whether a result describes the state of the server instead of the request.
func unavailable(code uint16) bool {
	return code == goldap.LDAPResultBusy || code == goldap.LDAPResultUnavailable
}

// describe formats an error of the client without credentials.
func (c *conn) describe(err error) string {
	e, ok := errors.AsType[*goldap.Error](err)
	if !ok || e.Err == nil {
		return c.hidden.Clean(err.Error())
	}
	diagnostic := c.hidden.Clean(strings.TrimRight(e.Err.Error(), "\x00"))
	code, responded := resultOf(err)
	if !responded {
		return diagnostic
	}
	text := strings.TrimSpace(fmt.Sprintf("%s (result %d)", goldap.LDAPResultCodeMap[code], code))
	if diagnostic != "" {
		text += ": " + diagnostic
	}
	switch code {
	case goldap.LDAPResultReferral:
		text += "; referrals are not followed, so define a connection to the server that holds the entry"
	case goldap.LDAPResultSizeLimitExceeded, goldap.LDAPResultAdminLimitExceeded:
		text += "; narrow the filter, lower ldap.page_size, or raise the server's limit for this user"
	case goldap.LDAPResultUnavailableCriticalExtension:
		text += "; the server does not support a requested control, or not for this search"
	case goldap.LDAPResultConfidentialityRequired, goldap.LDAPResultStrongAuthRequired:
		text += "; the server requires TLS or a login"
	}
	return text
}

// do runs a request on a pooled connection and converts its error. what names the request.
func (l *link) do(ctx context.Context, what string, request func(c *conn) error) error {
	return l.pool.Transfer(ctx, func(c *conn, timeout *progress.Timeout) (bool, error) {
		timeout.Observe(progress.NewProbe(c.socket, progress.Unlimited))
		c.limit.left.Store(int64(l.spec.LDAP.MaxResult))
		err := request(c)
		if _, ready := errors.AsType[*service.Error](err); ready || err == nil {
			return err == nil && !c.spent, err
		}
		if c.limit.exceeded.Load() {
			return false, l.tooLarge("the response exceeds ldap.max_result (%s) or %d levels; request fewer attributes or entries", l.spec.LDAP.MaxResult, maxDepth)
		}
		code, responded := resultOf(err)
		if !responded {
			return false, errors.New(c.describe(err))
		}
		seen := connector.Rejected(l.host.Name(), fmt.Errorf("%s: %s", c.hidden.Clean(what), c.describe(err)))
		seen.Down = unavailable(code)
		if details, ok := seen.Err.Details.(map[string]any); ok {
			details["result"] = int(code)
		}
		return !seen.Down && !c.spent, seen
	})
}

func (l *link) tooLarge(format string, args ...any) error {
	e := service.Errorf(http.StatusInternalServerError, service.CodeTooLarge, "%s: %s", l.host.Name(), fmt.Sprintf(format, args...))
	e.Details = map[string]any{"connection": l.host.Name()}
	return &connector.Seen{Err: e}
}
