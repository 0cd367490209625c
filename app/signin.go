package app

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/app/problem"
	"signalbox.internal/app/vault"
	"signalbox.internal/frontend/api"
	"signalbox.internal/node/admin/client"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var (
	appLoginTwice     = message.Template{Code: "app_login_twice", Text: "provide either a token or an account and password, not both"}
	appTokenMalformed = message.Template{Code: "app_token_malformed", Text: "is not a valid token; copy the entire token"}
	appLoginMissing   = message.Template{Code: "app_login_missing", Text: "provide an account and password, or a token"}
)

// signTime is how long signing in may take; revokeTime is how long signing out waits
// for the cluster.
const (
	signTime   = 30 * time.Second
	revokeTime = 5 * time.Second
)

// token returns the bearer token of the cluster; empty: nobody is signed in.
func (c *conn) token(ctx context.Context) (string, error) {
	c.mu.Lock()
	cred, account := c.cred, c.mem.Account
	c.mu.Unlock()
	if cred != nil {
		return cred.Token, nil
	}
	if account == "" {
		return "", nil
	}
	text, err := c.vault.Load(ctx, c.id)
	if err != nil {
		return "", err
	}
	cred = &credential{}
	if text != "" {
		err = json.Unmarshal([]byte(text), cred)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cred != nil { // somebody signed in meanwhile
		return c.cred.Token, nil
	}
	if err != nil || cred.Token == "" {
		c.gone = "the credential is missing from the current credential store; sign in again"
		c.tell(api.ChangeSignIn)
		return "", nil
	}
	c.cred = cred
	return cred.Token, nil
}

// dropCredential forgets the credential until it is read from the vault again.
func (c *conn) dropCredential() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cred = nil
	c.poke()
}

// signIn signs in by account and password or by token.
func (c *conn) signIn(ctx context.Context, in api.SignIn) error {
	in.Account, in.Token = strings.TrimSpace(in.Account), strings.TrimSpace(in.Token)
	var f problem.Faults
	switch {
	case in.Token != "" && (in.Account != "" || in.Password != ""):
		f.Report("/token", appLoginTwice.New())
	case len(in.Token) > 1024 || strings.ContainsFunc(in.Token, func(r rune) bool { return r <= ' ' || r > '~' }):
		f.Report("/token", appTokenMalformed.New())
	case in.Token == "" && in.Account == "":
		f.Report("/account", appLoginMissing.New())
	case in.Token == "" && in.Password == "":
		f.Report("/password", invalid.Required.New())
	}
	if err := f.Err(); err != nil {
		return err
	}
	c.signing.Lock()
	defer c.signing.Unlock()
	if err := c.vaultOpen(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, signTime)
	defer cancel()
	cl, err := c.client(c.via(), in.Token)
	if err != nil {
		return err
	}
	if in.Token != "" {
		me, err := cl.Call(ctx, signinapi.GetMe, wire.None{})
		if err != nil {
			return err
		}
		return c.signedIn(ctx, credential{Token: in.Token}, me)
	}
	if in.Identity != "" {
		return c.signInToDirectory(ctx, cl, in)
	}
	return c.signInAs(ctx, cl, signinapi.SignIn{Account: in.Account, Password: in.Password, Code: in.Code, Ticket: in.Ticket})
}

// claim makes the cluster's first administrator with a one-time code and signs in as
// that.
func (c *conn) claim(ctx context.Context, in signinapi.Claim) error {
	c.signing.Lock()
	defer c.signing.Unlock()
	if err := c.vaultOpen(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, signTime)
	defer cancel()
	cl, err := c.client(c.via(), "")
	if err != nil {
		return err
	}
	claimed, err := cl.Call(ctx, signinapi.ClaimOp, wire.WithBody(in))
	if err != nil {
		return err
	}
	if claimed.Token == "" { // claimed, but no token could be made
		return c.signInAs(ctx, cl, signinapi.SignIn{Account: claimed.Account, Password: in.Password})
	}
	me := signinapi.Me{Account: claimed.Account, Role: claimed.Role, Expires: claimed.Expires}
	if err := c.signedIn(ctx, credential{Token: claimed.Token, Session: true}, me); err != nil {
		return err
	}
	if err := c.signInAs(ctx, cl, signinapi.SignIn{Account: claimed.Account, Password: in.Password}); err != nil { // the claim's token is not renewable
		c.log.Info("cannot start a renewable sign-in; this one ends after 12 hours", "error", reason(err))
	}
	return nil
}

func (c *conn) signInAs(ctx context.Context, cl *client.Client, in signinapi.SignIn) error {
	in.Token, in.Renewal = true, newRenewalSecret()
	me, err := cl.Call(ctx, signinapi.SignInOp, wire.WithBody(in))
	if hasStatus(err, http.StatusBadRequest) || hasStatus(err, http.StatusUnprocessableEntity) { // a release without renewals needs a sign-in for its upgrade
		in.Renewal = ""
		me, err = cl.Call(ctx, signinapi.SignInOp, wire.WithBody(in))
	}
	if err != nil {
		return err
	}
	if me.Bearer == "" {
		return problem.Refuse(http.StatusBadGateway, adminapi.CodeInternal, "the cluster returned no token at sign-in; its release is too old for this app")
	}
	if me.OutageNode != "" { // the cluster could not store the secret
		in.Renewal = ""
	}
	return c.signedIn(ctx, credential{Token: me.Bearer, Session: true, Renewal: in.Renewal, Issued: c.now()}, me)
}

// vaultOpen refuses early what could not be kept: no password is sent for nothing.
func (c *conn) vaultOpen(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*vault.RingTime)
	defer cancel()
	if err := c.vault.Await(ctx); err != nil {
		return err
	}
	if c.vault.Show().Locked {
		return vault.LockedError()
	}
	return nil
}

// signedIn keeps a credential that the cluster has taken. One that cannot be kept is
// revoked again; the one before is, when it came from a sign-in here.
func (c *conn) signedIn(ctx context.Context, cred credential, me signinapi.Me) error {
	old := c.previous(ctx)
	text, err := json.Marshal(cred)
	if err != nil {
		return err
	}
	if err := c.vault.Store(ctx, c.id, string(text)); err != nil {
		c.revoke(ctx, cred)
		return err
	}
	c.mu.Lock()
	c.cred, c.gone, c.toldSoon, c.toldEnd, c.renewTried = &cred, "", false, false, time.Time{}
	c.mem.Account, c.mem.Role, c.mem.Expires = me.Account, string(me.Role), me.Expires
	c.mem.Grant, c.mem.RenewAfter = me.Grant, time.Duration(me.RenewAfterSeconds)*time.Second
	c.remember()
	c.mu.Unlock()
	c.tell(api.ChangeSignIn)
	c.poke()
	if old.Token != cred.Token { // last, because a rejection of the current token deletes the stored credential
		c.revoke(ctx, old)
	}
	return nil
}

// previous returns the credential before a new one; the zero one when there is none.
func (c *conn) previous(ctx context.Context) credential {
	if _, err := c.token(ctx); err != nil {
		return credential{}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cred == nil {
		return credential{}
	}
	return *c.cred
}

// revoke ends a token of a sign-in at the cluster; what cannot be reached does not
// matter, the token ends by itself.
func (c *conn) revoke(ctx context.Context, cred credential) {
	if !cred.Session || cred.Token == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, revokeTime)
	defer cancel()
	cl, err := c.client(c.via(), cred.Token)
	if err == nil {
		err = cl.Do(ctx, signinapi.SignOut, signinapi.SignOutInput{})
	}
	if err != nil {
		c.log.Info("cannot revoke token; it remains valid until it expires", "error", reason(err))
	}
}

// signOut revokes the token and forgets it. It is forgotten also when the cluster
// cannot be reached.
func (c *conn) signOut(ctx context.Context, in api.SignOut) (api.SignedOut, error) {
	c.signing.Lock()
	defer c.signing.Unlock()
	if c.previous(ctx).Next != "" { // the cluster may already have replaced the stored token
		c.renew(ctx)
	}
	cred := c.previous(ctx)
	var out api.SignedOut
	switch {
	case cred.Token == "":
		out.Why = "no credential was stored"
	case !cred.Session && !in.Revoke:
		out.Why = "the token was created elsewhere and may still be in use, so it was only removed from this machine"
	default:
		out = c.endToken(ctx, cred.Token)
	}
	return out, c.forget(ctx, "")
}

func (c *conn) endToken(ctx context.Context, token string) api.SignedOut {
	ctx, cancel := context.WithTimeout(ctx, revokeTime)
	defer cancel()
	cl, err := c.client(c.via(), token)
	if err == nil {
		err = cl.Do(ctx, signinapi.SignOut, signinapi.SignOutInput{})
	}
	p, refused := errors.AsType[*adminapi.Problem](err)
	if err == nil || refused && p.Status == http.StatusUnauthorized {
		return api.SignedOut{Revoked: true}
	}
	return api.SignedOut{Why: "the cluster did not revoke the token: " + reason(err)}
}

// forget drops the credential; why is shown to the user and empty when it was wished.
func (c *conn) forget(ctx context.Context, why string) error {
	err := c.vault.Store(ctx, c.id, "")
	c.mu.Lock()
	c.cred, c.gone = nil, why
	c.mem.Account, c.mem.Role, c.mem.Expires, c.mem.Grant = "", "", nil, ""
	c.remember()
	c.mu.Unlock()
	c.tell(api.ChangeSignIn)
	c.poke()
	return err
}

// refused is told that the cluster did not take a token. It is not tried again: a
// cluster slows down who tries wrong ones.
func (c *conn) refused(ctx context.Context, token, detail string) {
	c.mu.Lock()
	current := c.cred != nil && c.cred.Token == token
	renewable := current && c.cred.Renewal != ""
	c.mu.Unlock()
	if !current {
		return // an answer to the token before
	}
	if renewable {
		c.renewIfDue(ctx, token)
		return
	}
	c.signing.Lock() // a sign-in may be storing the token's successor
	defer c.signing.Unlock()
	c.mu.Lock()
	current = c.cred != nil && c.cred.Token == token
	c.mu.Unlock()
	if !current {
		return
	}
	if detail == "" {
		detail = "the cluster no longer accepts the credential"
	}
	if err := c.forget(ctx, detail); err != nil {
		c.log.Warn("cannot remove invalid credential", "error", err)
	}
}
