package admin

import (
	"crypto/subtle"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// admit finds out who calls and whether the route takes the role.
func (a *API) admit(c *endpoint.Call) error {
	if c.Route.Role == "" {
		return nil
	}
	who, err := a.authenticate(c)
	if err != nil {
		return err
	}
	c.Caller = who
	if c.Route.Method == http.MethodGet && a.cfg.Away() {
		c.MarkStale()
	}
	if !who.Role.Includes(c.Route.Role) {
		a.counters.refused("role")
		return endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "this requires the role %s; %s has the role %s", c.Route.Role, who.Account, who.Role)
	}
	return nil
}

// authenticate takes a bearer token, else a session's cookie.
func (a *API) authenticate(c *endpoint.Call) (endpoint.Caller, error) {
	header := c.Header.Values("Authorization")
	if len(header) == 0 {
		if cookie, err := sessionCookie(c.Request); err == nil {
			return a.bySession(c, cookie.Value)
		}
		a.counters.refused("missing")
		return endpoint.Caller{}, a.unauthorized(c, "authentication required: send the header Authorization: Bearer TOKEN")
	}
	scheme, token, _ := strings.Cut(header[0], " ")
	token = strings.TrimSpace(token)
	if len(header) > 1 || !strings.EqualFold(scheme, "Bearer") || token == "" || len(token) > 200 {
		a.guard.failed(addrKey(c.Addr()))
		a.counters.refused("malformed")
		return endpoint.Caller{}, a.unauthorized(c, "the Authorization header must have the form Bearer TOKEN")
	}
	return a.byBearer(c, token)
}

// byToken looks the token up. An address that keeps presenting wrong ones has to
// wait, except with a token that was good before.
func (a *API) byToken(c *endpoint.Call, hash string) (endpoint.Caller, error) {
	if a.cfg.LocalTokenHash != "" && subtle.ConstantTimeCompare([]byte(hash), []byte(a.cfg.LocalTokenHash)) == 1 {
		return endpoint.Caller{Account: "local", Role: odb.Admin, Local: true}, nil
	}
	key := addrKey(c.Addr())
	// Without the ODB a lookup costs nothing, and an unknown token may just be newer than the cache.
	exempt := a.cfg.Away() || a.guard.isKnown(hash)
	if wait := a.guard.wait(key); wait > 0 && !exempt {
		a.counters.refused("throttled")
		return endpoint.Caller{}, tooMany(wait)
	}
	t, err := a.token(c, hash)
	if odb.KindOf(err) == odb.NotFound {
		// A revoked token is not a guess. It bypasses the wait above, so counting it would block
		// renewals and sign-ins from its address for as long as a client keeps sending it.
		if !exempt {
			a.guard.failed(key)
		}
		a.counters.refused("token")
		return endpoint.Caller{}, a.unauthorized(c, "the token is not valid; it may have been revoked")
	}
	if err != nil {
		return endpoint.Caller{}, err
	}
	if !t.Expires.IsZero() && !a.cfg.Now().Before(t.Expires) {
		a.counters.refused("expired")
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
	a.noteUse(c, t.ID)
	return endpoint.Caller{Account: t.Account, Role: role, Token: t.ID, Expires: t.Expires, Issued: t.Created, Provider: providerOf(account)}, nil
}

// usable returns an account that is there and not disabled.
func (a *API) usable(c *endpoint.Call, name string) (odb.Account, error) {
	c.Notes.Tried = name
	account, err := a.account(c, name)
	if odb.KindOf(err) == odb.NotFound || err == nil && account.Disabled {
		a.counters.refused("account")
		return odb.Account{}, a.unauthorized(c, "the account "+name+" is disabled or deleted")
	}
	return account, err
}

func (a *API) unauthorized(c *endpoint.Call, detail string) error {
	c.Writer.Header().Set("WWW-Authenticate", `Bearer realm="signalbox"`)
	return endpoint.Reject(http.StatusUnauthorized, api.CodeUnauthorized, "%s", detail)
}

func tooMany(wait time.Duration) error {
	p := endpoint.Reject(http.StatusTooManyRequests, api.CodeTooMany, "too many failed authentication attempts; retry in %s", max(wait, time.Second).Round(time.Second))
	p.RetryAfter = wait
	return p
}

// me tells the caller who it is.
func (a *API) me(c *endpoint.Call) (any, error) {
	m := api.Me{Account: c.Caller.Account, Role: c.Caller.Role, Token: c.Caller.Token, Identity: c.Caller.Provider}
	if !c.Caller.Expires.IsZero() {
		m.Expires = &c.Caller.Expires
	}
	if c.Caller.Session != nil {
		m.CSRF = sessionOf(c).csrf
		if sessionOf(c).row.Note == outageNote {
			m.OutageNode = a.cfg.Node
		}
	}
	return m, nil
}
