package access

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"time"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// A renewable sign-in is one ordinary token in the ODB, so it is listed, revoked and backed up like any other.
// Its stored expiry is the end of the whole sign-in, but it authenticates requests only for [sessionLife]. The
// token is derived from a secret that the client sends only to renew it, so a leaked token cannot be renewed.
const (
	renewablePrefix       = "sb_renewable_"
	renewableNote         = "renewable sign-in"
	defaultSignInLifetime = 30 * 24 * time.Hour
)

// renewableToken derives the token of a renewal secret. It depends on the credentials, so that a new
// password or second factor invalidates every secret.
func renewableToken(account odb.Account, secret string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(account.Name + "\x00" + credentialVersion(account)))
	return renewablePrefix + base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

func isRenewable(token string) bool { return strings.HasPrefix(token, renewablePrefix) }

// byBearer authenticates a request by its token. One that is overdue for renewal can only revoke itself.
func (a *Manager) byBearer(c *endpoint.Call, token string) (endpoint.Caller, error) {
	if strings.HasPrefix(token, outagePrefix) {
		return a.byOutageToken(c, token)
	}
	who, err := a.byToken(c, security.HashToken(token))
	if err == nil && isRenewable(token) && a.env.Now().Sub(who.Issued) >= sessionLife && c.Route.ID != signinapi.SignOut.ID {
		c.Server.CountDenied("expired")
		return endpoint.Caller{}, a.unauthorized(c, "the token is more than 12 hours old; renew it or sign in again")
	}
	return who, err
}

// issueRenewable stores the token of a renewal secret.
func (a *Manager) issueRenewable(ctx context.Context, account odb.Account, secret string, expires time.Time) (odb.Token, error) {
	t := odb.Token{
		ID: odb.NewID(), Account: account.Name, Role: account.Role, Note: renewableNote,
		Hash: security.HashToken(renewableToken(account, secret)), Expires: expires,
	}
	return t, a.env.Store.CreateToken(ctx, t)
}

// latestExpiry returns when a sign-in that starts now ends.
func (a *Manager) latestExpiry() time.Time {
	return a.env.Now().UTC().Truncate(time.Second).Add(a.cfg.SignInLifetime)
}

// signInRenewable starts a renewable sign-in for an account whose password was verified.
func (a *Manager) signInRenewable(c *endpoint.Call, account odb.Account, secret string) (signinapi.Me, error) {
	t, err := a.issueRenewable(c.Context(), account, secret, a.latestExpiry())
	if err == nil {
		err = a.confirmCredentials(c, account, t)
	}
	if err != nil {
		return signinapi.Me{}, err
	}
	return a.renewableResponse(c, "token created", account, t, secret), nil
}

func (a *Manager) renewableResponse(c *endpoint.Call, action string, account odb.Account, t odb.Token, secret string) signinapi.Me {
	c.Caller.Account, c.Caller.Role = account.Name, account.Role
	a.NoteUse(c, t.ID)
	c.Audit(action, "subject", t.Account, "token", t.ID, "role", string(t.Role))
	return signinapi.Me{Account: account.Name, Role: account.Role, Token: t.ID, Expires: &t.Expires, Bearer: renewableToken(account, secret)}
}

// Renew replaces a renewable token. Unknown accounts and wrong secrets get the same response.
func (a *Manager) Renew(c *endpoint.Call, in signinapi.RenewSignIn) (signinapi.Me, error) {
	if err := a.CheckThrottle(c); err != nil {
		return signinapi.Me{}, err
	}
	var me signinapi.Me
	account, err := a.env.Store.Account(c.Context(), in.Account)
	if err == nil {
		c.About("account", account.Name)
		me, err = a.renewAccount(c, account, in)
	}
	if kind := odb.KindOf(err); kind == odb.NotFound || kind == odb.Invalid {
		a.CountGuess(c, "token")
		return signinapi.Me{}, a.unauthorized(c, "the sign-in has expired or was revoked, or the account has changed; sign in again")
	}
	return me, err
}

func (a *Manager) renewAccount(c *endpoint.Call, account odb.Account, in signinapi.RenewSignIn) (signinapi.Me, error) {
	if ProviderOf(account) != "" {
		return a.renewExternal(c, account, in)
	}
	t, err := a.rotateToken(c, account, in)
	if err != nil {
		return signinapi.Me{}, err
	}
	return a.renewableResponse(c, "token renewed", account, t, in.Next), nil
}

// rotateToken replaces the token of in.Renewal with that of in.Next, under the same ID.
func (a *Manager) rotateToken(c *endpoint.Call, account odb.Account, in signinapi.RenewSignIn) (t odb.Token, err error) {
	if _, err = a.findRenewable(c.Context(), account, in.Renewal); err == nil { // a wrong secret must not cost a lease
		err = credential.Exclusive(c.Context(), a.env.Store, func(ctx context.Context, lease odb.Lease) (err error) {
			t, err = a.replaceToken(ctx, lease, account, in)
			return err
		})
	}
	if odb.KindOf(err) == odb.NotFound {
		return a.repeatedRenewal(c, account, in)
	}
	return t, err
}

func (a *Manager) replaceToken(ctx context.Context, lease odb.Lease, account odb.Account, in signinapi.RenewSignIn) (odb.Token, error) {
	t, err := a.findRenewable(ctx, account, in.Renewal)
	if err != nil {
		return t, err
	}
	a.warnUnrecorded(ctx, a.records.Spent.Update(ctx, lease, renewableToken(account, in.Renewal), func(id *string) { *id = t.ID }))
	if err := a.env.Store.DeleteToken(ctx, t.ID); err != nil {
		return t, err
	}
	t.Role, t.Hash = account.Role, security.HashToken(renewableToken(account, in.Next))
	if latest := a.latestExpiry(); latest.Before(t.Expires) { // the setting was lowered
		t.Expires = latest
	}
	return t, a.env.Store.CreateToken(ctx, t)
}

// repeatedRenewal handles a secret that is not current. If the token of in.Next exists, the client is repeating a
// request whose response was lost. Otherwise, a spent secret proves that two clients share the sign-in, which ends.
func (a *Manager) repeatedRenewal(c *endpoint.Call, account odb.Account, in signinapi.RenewSignIn) (t odb.Token, err error) {
	id, err := a.records.Spent.Get(c.Context(), renewableToken(account, in.Renewal))
	if err != nil {
		return t, err
	}
	if id == "" { // an earlier release may have handled the first request
		return a.findRenewable(c.Context(), account, in.Next)
	}
	reused := false
	err = credential.Exclusive(c.Context(), a.env.Store, func(ctx context.Context, lease odb.Lease) error {
		if _, err := a.env.Store.TokenByHash(ctx, security.HashToken(renewableToken(account, in.Next))); odb.KindOf(err) != odb.NotFound {
			return err
		}
		if err := a.env.Store.DeleteToken(ctx, id); err != nil {
			return err
		}
		reused = true
		a.recordEvent(ctx, lease, account.Name, func(e *credential.Events) { e.Reused = a.env.Now() })
		return nil
	})
	if err != nil {
		return t, err
	}
	if !reused {
		return a.findRenewable(c.Context(), account, in.Next)
	}
	c.Notes.Tried = account.Name
	a.recordAside(c, "reuseRenewalSecret", account.Name) // rejected requests can be omitted from the audit log
	a.AnnounceChange(c)
	c.Server.CountDenied("token")
	return t, a.unauthorized(c, "the renewal secret was already used, so the sign-in "+id+" may have been copied and was revoked; sign in again")
}

// findRenewable returns the token of a renewal secret, or NotFound if it can no longer be used.
func (a *Manager) findRenewable(ctx context.Context, account odb.Account, secret string) (odb.Token, error) {
	t, err := a.env.Store.TokenByHash(ctx, security.HashToken(renewableToken(account, secret)))
	valid := err == nil && !account.Disabled && a.env.Now().Before(t.Expires)
	if provider := ProviderOf(account); valid && provider != "" {
		valid, err = a.sameProvider(ctx, provider, t.Created)
	}
	if err == nil && !valid {
		return odb.Token{}, odb.Errorf(odb.NotFound, "renew sign-in", account.Name, "the sign-in has ended")
	}
	return t, err
}
