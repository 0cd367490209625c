package admin

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
)

// A renewable sign-in is one ordinary token in the ODB, so it is listed, revoked and backed up like any other.
// Its stored expiry is the end of the whole sign-in, but it authenticates requests only for [sessionLife]. The
// token is derived from a secret that the client sends only to renew it, so a leaked token cannot be renewed.
const (
	renewablePrefix       = "sb_renewable_"
	renewableNote         = "renewable sign-in"
	defaultSignInLifetime = 30 * 24 * time.Hour
	minRenewalSecret      = 32 // bytes
	maxRenewalSecret      = 200
)

// renewableToken derives the token of a renewal secret. It depends on the credentials, so that a new
// password or second factor invalidates every secret.
func renewableToken(account odb.Account, secret string) string {
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write([]byte(account.Name + "\x00" + credentialVersion(account)))
	return renewablePrefix + base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

func isRenewable(token string) bool { return strings.HasPrefix(token, renewablePrefix) }

func checkRenewalSecret(pointer, secret string, faults *odb.Faults) {
	if len(secret) < minRenewalSecret || len(secret) > maxRenewalSecret {
		faults.Add(pointer, "must be a random text of %d to %d bytes", minRenewalSecret, maxRenewalSecret)
	}
}

// checkRenewable validates the part of a sign-in request that asks for a renewable token.
func checkRenewable(in api.SignIn) error {
	if in.Renewal == "" {
		return nil
	}
	var faults odb.Faults
	checkRenewalSecret("/renewal", in.Renewal, &faults)
	if !in.Token {
		faults.Add("/renewal", "requires token=true; browser sessions cannot be renewed")
	}
	return faults.Err("sign in", "")
}

// byBearer authenticates a request by its token. One that is overdue for renewal can only revoke itself.
func (a *API) byBearer(c *call, token string) (principal, error) {
	who, err := a.byToken(c, security.HashToken(token))
	if err == nil && isRenewable(token) && a.cfg.Now().Sub(who.issued) >= sessionLife && c.route.id != "signOut" {
		a.counters.refused("expired")
		return principal{}, a.unauthorized(c, "the token is more than 12 hours old; renew it or sign in again")
	}
	return who, err
}

// issueRenewable stores the token of a renewal secret.
func (a *API) issueRenewable(ctx context.Context, account odb.Account, secret string, expires time.Time) (odb.Token, error) {
	t := odb.Token{
		ID: odb.NewID(), Account: account.Name, Role: account.Role, Note: renewableNote,
		Hash: security.HashToken(renewableToken(account, secret)), Expires: expires,
	}
	return t, a.cfg.Store.CreateToken(ctx, t)
}

// latestExpiry returns when a sign-in that starts now ends.
func (a *API) latestExpiry() time.Time {
	return a.cfg.Now().UTC().Truncate(time.Second).Add(a.cfg.SignInLifetime)
}

// signInRenewable starts a renewable sign-in for an account whose password was verified.
func (a *API) signInRenewable(c *call, account odb.Account, secret string) (any, error) {
	t, err := a.issueRenewable(c.Context(), account, secret, a.latestExpiry())
	if err != nil {
		return nil, err
	}
	return a.renewableResponse(c, "token created", account, t, secret), nil
}

func (a *API) renewableResponse(c *call, action string, account odb.Account, t odb.Token, secret string) api.Me {
	c.who.account, c.who.role = account.Name, account.Role
	a.audit(c, action, "subject", t.Account, "token", t.ID, "role", string(t.Role))
	return api.Me{Account: account.Name, Role: account.Role, Token: t.ID, Expires: &t.Expires, Bearer: renewableToken(account, secret)}
}

// renewSignIn replaces a renewable token. Unknown accounts and wrong secrets get the same response.
func (a *API) renewSignIn(c *call) (any, error) {
	in, err := decode[api.RenewSignIn](c)
	if err != nil {
		return nil, err
	}
	var faults odb.Faults
	checkRenewalSecret("/renewal", in.Renewal, &faults)
	checkRenewalSecret("/next", in.Next, &faults)
	if in.Next == in.Renewal {
		faults.Add("/next", "must differ from renewal")
	}
	if err := faults.Err("renew sign-in", ""); err != nil {
		return nil, err
	}
	address := addrKey(c.addr())
	if wait := a.guard.wait(address); wait > 0 {
		a.counters.refused("throttled")
		return nil, tooMany(wait)
	}
	var me any
	account, err := a.cfg.Store.Account(c.Context(), in.Account)
	if err == nil {
		c.about("account", account.Name)
		me, err = a.renew(c, account, in)
	}
	if kind := odb.KindOf(err); kind == odb.NotFound || kind == odb.Invalid {
		a.guard.failed(address)
		a.counters.refused("token")
		return nil, a.unauthorized(c, "the sign-in has expired or was revoked, or the account has changed; sign in again")
	}
	return me, err
}

func (a *API) renew(c *call, account odb.Account, in api.RenewSignIn) (any, error) {
	if providerOf(account) != "" {
		return a.renewExternal(c, account, in)
	}
	t, err := a.rotateToken(c.Context(), account, in)
	if err != nil {
		return nil, err
	}
	return a.renewableResponse(c, "token renewed", account, t, in.Next), nil
}

// rotateToken replaces the token of in.Renewal with that of in.Next. The deletion succeeds only once in the
// whole cluster, which makes each secret single-use. If the token of in.Next already exists, the client is
// repeating a request whose response was lost.
func (a *API) rotateToken(ctx context.Context, account odb.Account, in api.RenewSignIn) (odb.Token, error) {
	// A client that disconnects must not stop this between the deletion and the creation.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	old, err := a.findRenewable(ctx, account, in.Renewal)
	if err == nil {
		err = a.cfg.Store.DeleteToken(ctx, old.ID)
	}
	if odb.KindOf(err) == odb.NotFound {
		return a.findRenewable(ctx, account, in.Next)
	}
	if err != nil {
		return odb.Token{}, err
	}
	expires := old.Expires
	if latest := a.latestExpiry(); latest.Before(expires) { // the setting was lowered
		expires = latest
	}
	return a.issueRenewable(ctx, account, in.Next, expires)
}

// findRenewable returns the token of a renewal secret, or NotFound if it can no longer be used.
func (a *API) findRenewable(ctx context.Context, account odb.Account, secret string) (odb.Token, error) {
	t, err := a.cfg.Store.TokenByHash(ctx, security.HashToken(renewableToken(account, secret)))
	if err == nil && (account.Disabled || !a.cfg.Now().Before(t.Expires)) {
		return odb.Token{}, odb.Errorf(odb.NotFound, "renew sign-in", account.Name, "the sign-in has ended")
	}
	return t, err
}

func (a *API) renewalRoute() route {
	return route{
		method: http.MethodPost, path: "/session/renew", id: "renewSignIn", timeout: 15 * time.Second, body: api.RenewSignIn{}, answer: api.Me{}, handle: a.renewSignIn,
		summary: "Replace the token and the secret of a renewable sign-in. Repeating a request returns the same token. No prior authentication required.",
	}
}
