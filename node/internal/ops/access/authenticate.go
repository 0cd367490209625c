package access

import (
	"crypto/subtle"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var tooManyLogins = message.Template{Code: "too_many_logins", Text: "too many failed authentication attempts; retry in {wait}"}

// Authenticate identifies the caller by its bearer token, or else by its session cookie. It does not check the role.
func (a *Manager) Authenticate(c *endpoint.Call) (endpoint.Caller, error) {
	header := c.Header.Values("Authorization")
	if len(header) == 0 {
		if cookie, err := sessionCookie(c.Request); err == nil {
			return a.bySession(c, cookie.Value)
		}
		c.Server.CountDenied("missing")
		return endpoint.Caller{}, a.unauthorized(c, "authentication required: send the header Authorization: Bearer TOKEN")
	}
	scheme, token, _ := strings.Cut(header[0], " ")
	token = strings.TrimSpace(token)
	if len(header) > 1 || !strings.EqualFold(scheme, "Bearer") || token == "" || len(token) > 200 {
		a.guard.failed(AddrKey(c.Addr()))
		c.Server.CountDenied("malformed")
		return endpoint.Caller{}, a.unauthorized(c, "the Authorization header must have the form Bearer TOKEN")
	}
	return a.byBearer(c, token)
}

// byToken looks the token up. An address that keeps presenting wrong ones has to
// wait, except with a token that was good before.
func (a *Manager) byToken(c *endpoint.Call, hash string) (endpoint.Caller, error) {
	if a.cfg.LocalTokenHash != "" && subtle.ConstantTimeCompare([]byte(hash), []byte(a.cfg.LocalTokenHash)) == 1 {
		return endpoint.Caller{Account: "local", Role: odb.Admin, Local: true}, nil
	}
	key := AddrKey(c.Addr())
	// Without the ODB a lookup costs nothing, and an unknown token may just be newer than the cache.
	exempt := a.cfg.Away() || a.guard.isKnown(hash)
	if wait := a.guard.wait(key); wait > 0 && !exempt {
		c.Server.CountDenied("throttled")
		return endpoint.Caller{}, tooMany(wait)
	}
	t, err := a.token(c, hash)
	if odb.KindOf(err) == odb.NotFound {
		// A revoked token is not a guess. It bypasses the wait above, so counting it would block
		// renewals and sign-ins from its address for as long as a client keeps sending it.
		if !exempt {
			a.guard.failed(key)
		}
		c.Server.CountDenied("token")
		return endpoint.Caller{}, a.unauthorized(c, "the token is not valid; it may have been revoked")
	}
	if err != nil {
		return endpoint.Caller{}, err
	}
	if !t.Expires.IsZero() && !a.env.Now().Before(t.Expires) {
		c.Server.CountDenied("expired")
		c.Notes.Tried = t.Account
		return endpoint.Caller{}, a.unauthorized(c, "the token expired at "+t.Expires.UTC().Format(time.RFC3339))
	}
	account, err := a.usable(c, t.Account)
	if err == nil {
		err = a.checkExternal(c, account, t)
	}
	if err != nil {
		return endpoint.Caller{}, err
	}
	role := account.Role
	if !t.Role.Includes(role) {
		role = t.Role
	}
	a.guard.know(hash)
	a.NoteUse(c, t.ID)
	return endpoint.Caller{Account: t.Account, Role: role, Token: t.ID, Expires: t.Expires, Issued: t.Created, Provider: ProviderOf(account)}, nil
}

// usable returns an account that is there and not disabled.
func (a *Manager) usable(c *endpoint.Call, name string) (odb.Account, error) {
	c.Notes.Tried = name
	account, err := a.Account(c, name)
	if odb.KindOf(err) == odb.NotFound || err == nil && account.Disabled {
		c.Server.CountDenied("account")
		return odb.Account{}, a.unauthorized(c, "the account "+name+" is disabled or deleted")
	}
	return account, err
}

func (a *Manager) unauthorized(c *endpoint.Call, detail string) *api.Problem {
	c.Writer.Header().Set("WWW-Authenticate", `Bearer realm="signalbox"`)
	return endpoint.Reject(http.StatusUnauthorized, api.CodeUnauthorized, "%s", detail)
}

func tooMany(wait time.Duration) error {
	p := endpoint.RejectWith(http.StatusTooManyRequests, api.CodeTooMany, tooManyLogins.New("wait", max(wait, time.Second).Round(time.Second).String()))
	p.RetryAfter = wait
	return p
}

// Me describes the authenticated caller.
func (a *Manager) Me(c *endpoint.Call) signinapi.Me {
	m := signinapi.Me{Account: c.Caller.Account, Role: c.Caller.Role, Token: c.Caller.Token, Identity: c.Caller.Provider}
	if !c.Caller.Expires.IsZero() {
		m.Expires = &c.Caller.Expires
	}
	if c.Caller.Session != nil {
		m.CSRF = sessionOf(c).csrf
		if sessionOf(c).row.Note == outageNote {
			m.OutageNode = a.env.Node
		}
	}
	return m
}

// Throttled reports whether the caller's address must wait after too many failed attempts.
func (a *Manager) Throttled(c *endpoint.Call) bool { return a.guard.wait(AddrKey(c.Addr())) > 0 }

// CheckThrottle rejects a request whose address must wait.
func (a *Manager) CheckThrottle(c *endpoint.Call) error {
	if wait := a.guard.wait(AddrKey(c.Addr())); wait > 0 {
		c.Server.CountDenied("throttled")
		return tooMany(wait)
	}
	return nil
}

// CountGuess counts an incorrect secret against the caller's address, and in the metric of rejections.
func (a *Manager) CountGuess(c *endpoint.Call, reason string) {
	a.guard.failed(AddrKey(c.Addr()))
	c.Server.CountDenied(reason)
}
