package access

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/identity"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// providerTime limits the requests to a provider for one sign-in, so that the route has time left to report a failure.
const providerTime = 12 * time.Second

// IdentityProviders lists the enabled identity providers.
func (a *Manager) IdentityProviders() []signinapi.IdentityProvider {
	items := []signinapi.IdentityProvider{}
	if snap := a.env.Running(); snap != nil && a.cfg.Identities != nil {
		for _, def := range odb.Each[*odb.IdentitySpec](snap) {
			if def.S.Enabled {
				items = append(items, signinapi.IdentityProvider{Name: def.Name, Type: def.S.Type, Label: cmp.Or(def.S.Label, def.Name)})
			}
		}
	}
	return items
}

// provider returns the enabled provider of a name and type.
func (a *Manager) provider(c *endpoint.Call, name, typ string) (identity.Provider, error) {
	p, ok := identity.Find(a.env.Running(), name)
	if !ok || p.Type != typ || a.cfg.Identities == nil {
		return p, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "the cluster has no enabled identity provider %.150q of type %s", name, typ)
	}
	c.About(identity.Kind, name)
	return p, nil
}

// AdmitSignIn rejects requests from other sites, and from addresses and for keys that have failed too often.
func (a *Manager) AdmitSignIn(c *endpoint.Call, keys ...string) error {
	if !SameOrigin(c.Request) {
		return endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "cross-site sign-in requests are not allowed")
	}
	for _, key := range append(keys, AddrKey(c.Addr())) {
		if wait := a.guard.wait(key); wait > 0 {
			c.Server.CountDenied("throttled")
			return tooMany(wait)
		}
	}
	return nil
}

// signInFailure converts the error of a provider or of [Manager.syncAccount]. An outage does not count as a failed attempt,
// so that it cannot delay the sign-in of a local administrator from the same address.
func (a *Manager) signInFailure(c *endpoint.Call, p identity.Provider, err error) error {
	if rejected, ok := errors.AsType[*identity.RejectedError](err); ok {
		a.guard.failed(AddrKey(c.Addr()))
		c.Server.CountDenied("identity")
		if explained := identity.Explain(err); explained != rejected.Reason { // the reason is logged with the request
			a.env.Log.WarnContext(c.Context(), "identity provider rejected a sign-in", "cid", c.CID(), "identity", p.Name, "error", explained)
		}
		denied := a.unauthorized(c, rejected.Reason)
		denied.Diagnosis = rejected.Cause
		return denied
	}
	if _, stored := errors.AsType[*odb.Error](err); stored {
		return err
	}
	if errors.Is(err, identity.ErrLockedOut) {
		return endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "%v", err)
	}
	if _, misconfigured := errors.AsType[*identity.ConfigError](err); misconfigured {
		a.env.Log.WarnContext(c.Context(), "identity provider is misconfigured", "cid", c.CID(), "identity", p.Name, "error", identity.Explain(err))
		return endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable,
			"the identity provider %s is misconfigured: %v. A test sign-in or the node's log shows the details. Local accounts still work", p.Name, err)
	}
	a.env.Log.WarnContext(c.Context(), "identity provider is unavailable", "cid", c.CID(), "identity", p.Name, "error", identity.Explain(err))
	cause := "the node's log has the cause under this correlation ID"
	if p.Type == odb.IdentityOIDC { // unlike a directory's, its address is public
		cause = err.Error()
	}
	return endpoint.Reject(http.StatusServiceUnavailable, api.CodeUnavailable, "the identity provider %s is unavailable: %s. Local accounts still work", p.Name, cause)
}

// startKey counts the unfinished flows of an address, because each one causes a request to the provider.
func startKey(c *endpoint.Call) string { return "oidc " + AddrKey(c.Addr()) }

// StartOIDC starts a sign-in with OpenID Connect.
func (a *Manager) StartOIDC(c *endpoint.Call, in base.StartOIDC) (base.OIDCFlow, error) {
	if err := a.AdmitSignIn(c, startKey(c)); err != nil {
		return base.OIDCFlow{}, err
	}
	p, err := a.provider(c, in.Identity, odb.IdentityOIDC)
	if err != nil {
		return base.OIDCFlow{}, err
	}
	a.guard.failed(startKey(c))
	ctx, cancel := context.WithTimeout(c.Context(), providerTime)
	defer cancel()
	flow, err := a.cfg.Identities.Start(ctx, p, in)
	if err != nil {
		return base.OIDCFlow{}, a.signInFailure(c, p, err)
	}
	c.Notes.Quiet = true // the audit log records how it finishes
	return flow, nil
}

// FinishOIDC completes a sign-in with OpenID Connect. The caller must have passed [Manager.AdmitSignIn].
func (a *Manager) FinishOIDC(c *endpoint.Call, in signinapi.FinishOIDC) (signinapi.Me, error) {
	if a.cfg.Identities == nil {
		return signinapi.Me{}, endpoint.Reject(http.StatusNotFound, api.CodeNotFound, "the cluster has no identity provider")
	}
	flow, err := a.cfg.Identities.OpenFlow(in.Flow)
	if err != nil {
		return signinapi.Me{}, a.signInFailure(c, identity.Provider{}, err)
	}
	p, err := a.provider(c, flow.Provider, odb.IdentityOIDC)
	if err != nil {
		return signinapi.Me{}, err
	}
	user, err := a.finishFlow(c.Context(), p, flow, in.Response)
	if pending := devicePending(c, err); pending != nil {
		return signinapi.Me{}, pending
	}
	if err != nil {
		return signinapi.Me{}, a.signInFailure(c, p, err)
	}
	a.guard.good(startKey(c))
	a.logMissingRole(c, p, user)
	return a.signInExternal(c, p, user, signinapi.SignIn{Token: in.Token, Renewal: in.Renewal})
}

// devicePending returns the response for a device flow that is still waiting for the user, or nil.
func devicePending(c *endpoint.Call, err error) error {
	code := signinapi.CodePending
	if errors.Is(err, identity.ErrSlowDown) {
		code = signinapi.CodeSlowDown
	} else if !errors.Is(err, identity.ErrPending) {
		return nil
	}
	c.Notes.Quiet = true // a poll is not an attempt
	return endpoint.Reject(http.StatusConflict, code, "%v", err)
}

// finishFlow consumes a flow. A device flow is polled, so only its success consumes it.
func (a *Manager) finishFlow(ctx context.Context, p identity.Provider, flow identity.Flow, response string) (identity.User, error) {
	if flow.DeviceCode == "" {
		if err := a.consumeFlow(ctx, flow); err != nil {
			return identity.User{}, err
		}
	}
	limited, cancel := context.WithTimeout(ctx, providerTime)
	defer cancel()
	user, err := a.cfg.Identities.Finish(limited, p, flow, response)
	if err == nil && flow.DeviceCode != "" {
		err = a.consumeFlow(ctx, flow)
	}
	return user, err
}

// consumeFlow succeeds once for a flow in the whole cluster.
func (a *Manager) consumeFlow(ctx context.Context, flow identity.Flow) error {
	const keep = 6 * identity.FlowLifetime // allows for clocks that differ
	holder := odb.NewID()
	once, err := a.env.Store.BeginOnce(ctx, "sign-in/"+security.HashToken(flow.State), holder, keep, false)
	if err != nil {
		return err
	}
	if once.Holder != holder {
		return &identity.RejectedError{Reason: "the state of this sign-in was already used; start it again"}
	}
	return a.env.Store.EndOnce(ctx, once, keep)
}

// directoryKey counts the password attempts for a user of a directory.
func directoryKey(p identity.Provider, username string) string {
	return "ldap " + p.Name + "/" + strings.ToLower(textlimit.Prefix(identity.WithoutDomain(username), maxExternalName))
}

// SignInDirectory checks a password with a provider of type ldap.
func (a *Manager) SignInDirectory(c *endpoint.Call, in signinapi.SignIn) (signinapi.Me, error) {
	if in.Bearer != "" {
		return signinapi.Me{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "provide either a bearer token or an identity provider, not both")
	}
	p, err := a.provider(c, in.Identity, odb.IdentityLDAP)
	if err != nil {
		return signinapi.Me{}, err
	}
	username := strings.TrimSpace(in.Account)
	userKey := directoryKey(p, username)
	if err := a.AdmitSignIn(c, userKey); err != nil {
		return signinapi.Me{}, err
	}
	a.guard.failed(userKey) // in advance, so that concurrent guesses count too
	ctx, cancel := context.WithTimeout(c.Context(), providerTime)
	defer cancel()
	user, err := a.cfg.Identities.Authenticate(ctx, p, username, in.Password)
	if err != nil {
		return signinapi.Me{}, a.signInFailure(c, p, err)
	}
	a.guard.good(userKey)
	a.logMissingRole(c, p, user)
	return a.signInExternal(c, p, user, in)
}

// signInExternal issues what in asks for: a renewable token, a token or a session. A session is backed by a token too,
// so that revoking it works on every node.
func (a *Manager) signInExternal(c *endpoint.Call, p identity.Provider, user identity.User, in signinapi.SignIn) (signinapi.Me, error) {
	account, err := a.syncAccount(c, p, user)
	if err != nil {
		return signinapi.Me{}, a.signInFailure(c, p, err)
	}
	if in.Renewal != "" && user.Grant != "" {
		t, err := a.issueRenewable(c.Context(), account, in.Renewal, a.latestExpiry())
		if err != nil {
			return signinapi.Me{}, err
		}
		return withGrant(a.renewableResponse(c, "token created", account, t, in.Renewal), p, user.Grant), nil
	}
	secret, hash := security.NewToken()
	expires := a.env.Now().UTC().Truncate(time.Second).Add(p.Recheck.Std())
	t := odb.Token{ID: odb.NewID(), Account: account.Name, Role: account.Role, Note: signInNote, Hash: hash, Expires: expires}
	if !in.Token {
		t.Note = sessionNote
	}
	if err := a.env.Store.CreateToken(c.Context(), t); err != nil {
		return signinapi.Me{}, err
	}
	c.Caller.Account, c.Caller.Role = account.Name, account.Role
	c.Audit("token created", "subject", t.Account, "token", t.ID, "role", string(t.Role))
	me := signinapi.Me{Account: account.Name, Role: account.Role, Token: t.ID, Expires: &expires, Identity: p.Name}
	if in.Token {
		me.Bearer = secret
	} else {
		me.CSRF = a.openSession(c, session{account: account.Name, token: hash, expires: expires}).csrf
	}
	return me, nil
}

func withGrant(me signinapi.Me, p identity.Provider, grant string) signinapi.Me {
	me.Identity, me.Grant, me.RenewAfterSeconds = p.Name, grant, int(p.Recheck.Std().Seconds()/2)
	return me
}

// renewExternal asks the provider for the user's groups before it replaces the token. While the provider is
// unavailable, the old token and its secret stay as they are.
func (a *Manager) renewExternal(c *endpoint.Call, account odb.Account, in signinapi.RenewSignIn) (signinapi.Me, error) {
	p, enabled := identity.Find(a.env.Running(), ProviderOf(account))
	if !enabled || a.cfg.Identities == nil {
		return signinapi.Me{}, odb.Errorf(odb.NotFound, "renew sign-in", account.Name, "its identity provider is disabled or deleted")
	}
	old, err := a.findRenewable(c.Context(), account, in.Renewal)
	if odb.KindOf(err) == odb.NotFound { // the client may be repeating a request whose response was lost
		t, err := a.repeatedRenewal(c, account, in)
		if err != nil {
			return signinapi.Me{}, err
		}
		return withGrant(a.renewableResponse(c, "token renewed", account, t, in.Next), p, ""), nil
	}
	if err != nil {
		return signinapi.Me{}, err
	}
	c.Notes.Tried = account.Name
	user, err := a.recheck(c, p, in.Grant, old.Created)
	var current odb.Account
	if err == nil {
		current, err = a.syncAccount(c, p, user)
	}
	if err == nil && current.Name != account.Name {
		err = &identity.RejectedError{Reason: "the grant belongs to another user"}
	}
	if _, rejected := errors.AsType[*identity.RejectedError](err); rejected {
		if err := a.env.Store.DeleteToken(c.Context(), old.ID); err != nil && odb.KindOf(err) != odb.NotFound {
			return signinapi.Me{}, err
		}
	}
	if err != nil {
		return signinapi.Me{}, retryWithGrant(c, a.signInFailure(c, p, err), user.Grant)
	}
	t, err := a.rotateToken(c, current, in)
	if err != nil {
		return signinapi.Me{}, retryWithGrant(c, err, user.Grant)
	}
	return withGrant(a.renewableResponse(c, "token renewed", current, t, in.Next), p, user.Grant), nil
}

func (a *Manager) recheck(c *endpoint.Call, p identity.Provider, grant string, confirmed time.Time) (identity.User, error) {
	ctx, cancel := context.WithTimeout(c.Context(), providerTime)
	defer cancel()
	user, err := a.cfg.Identities.Recheck(ctx, p, grant, confirmed)
	if err == nil {
		a.logMissingRole(c, p, user)
	}
	return user, err
}

// retryWithGrant adds the grant to a temporary failure, because the provider may have invalidated the previous one.
func retryWithGrant(c *endpoint.Call, err error, grant string) error {
	p := c.Server.Problem(err)
	if grant == "" || p.Status < http.StatusInternalServerError {
		return err
	}
	p.Grant = grant
	if errors.Is(err, p) {
		return err
	}
	return errors.Join(p, err) // the log needs the cause
}
