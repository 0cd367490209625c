package app

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
)

const (
	// renewAfter is half of a token's 12 hours, so that a sign-in outlasts a long outage of the ODB.
	renewAfter = 6 * time.Hour
	// renewRetry is the shortest time between two attempts.
	renewRetry = 10 * time.Second
)

func newRenewalSecret() string { return rand.Text() + rand.Text() }

// hasStatus reports whether err is a cluster's response with the given HTTP status.
func hasStatus(err error, status int) bool {
	p, ok := errors.AsType[*adminapi.Problem](err)
	return ok && p.Status == status
}

// renewalDue reports whether the credential should be renewed now. rejected is a token that the cluster
// has just rejected, or empty.
func (c *conn) renewalDue(rejected string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cred == nil || c.cred.Renewal == "" || c.now().Sub(c.renewTried).Abs() < renewRetry {
		return false
	}
	return c.cred.Token == rejected || c.cred.Next != "" || c.now().Sub(c.cred.Issued) >= cmp.Or(c.mem.RenewAfter, renewAfter)
}

// awaitsRenewal reports whether the cluster has rejected the token and could not renew it yet.
func (c *conn) awaitsRenewal() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.cred != nil && c.gone != ""
}

// renewIfDue renews the sign-in if necessary, or waits for a renewal that is in progress.
func (c *conn) renewIfDue(ctx context.Context, rejected string) {
	if !c.renewalDue(rejected) {
		return
	}
	c.signing.Lock()
	defer c.signing.Unlock()
	if c.renewalDue(rejected) {
		c.renew(ctx)
	}
}

// renew replaces the token, and signs out if the cluster has ended the sign-in. The caller holds c.signing.
func (c *conn) renew(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, refreshTime)
	defer cancel()
	err := c.exchangeSecret(ctx)
	if hasStatus(err, http.StatusUnauthorized) {
		c.revoke(ctx, c.previous(ctx)) // after a password change, the token is still listed
		err = c.forget(ctx, reason(err))
	}
	if err != nil {
		c.log.Warn("cannot renew sign-in", "error", reason(err))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.renewTried = c.now()
}

// exchangeSecret stores the next secret before it sends it. If the response is lost, or the app exits, the
// same request can then be repeated.
func (c *conn) exchangeSecret(ctx context.Context) error {
	cred := c.previous(ctx)
	if cred.Renewal == "" {
		return errors.New("the credential store is locked or not responding")
	}
	if cred.Next == "" {
		cred.Next = newRenewalSecret()
		if err := c.replaceCredential(ctx, cred); err != nil {
			return err
		}
	}
	cl, err := c.client(c.via(), "")
	if err != nil {
		return err
	}
	c.mu.Lock()
	account, grant := c.mem.Account, c.mem.Grant
	c.mu.Unlock()
	me, err := cl.Call(ctx, signinapi.RenewSignInOp, wire.WithBody(signinapi.RenewSignIn{Account: account, Renewal: cred.Renewal, Next: cred.Next, Grant: grant}))
	if p, ok := errors.AsType[*adminapi.Problem](err); ok && p.Grant != "" { // the provider has replaced the refresh token
		c.mu.Lock()
		c.mem.Grant = p.Grant
		c.remember()
		c.mu.Unlock()
	}
	if err != nil {
		return err
	}
	if me.Bearer == "" {
		return errors.New("the cluster returned no token")
	}
	c.mu.Lock() // first, because a repeated request returns no grant
	c.mem.Grant, c.mem.RenewAfter = cmp.Or(me.Grant, grant), time.Duration(me.RenewAfterSeconds)*time.Second
	c.remember()
	c.mu.Unlock()
	if err := c.replaceCredential(ctx, credential{Token: me.Bearer, Session: true, Renewal: cred.Next, Issued: c.now()}); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gone, c.mem.Role, c.mem.Expires = "", string(me.Role), me.Expires
	c.remember()
	c.tell(api.ChangeSignIn)
	c.poke()
	return nil
}

func (c *conn) replaceCredential(ctx context.Context, cred credential) error {
	text, err := json.Marshal(cred)
	if err != nil {
		return err
	}
	if err := c.vault.Store(ctx, c.id, string(text)); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cred = &cred
	return nil
}

// maintainSignIn handles the result of a status request that was sent with token.
func (c *conn) maintainSignIn(ctx context.Context, token string, result error) {
	if down, _ := unreachable(result); down {
		return
	}
	if !hasStatus(result, http.StatusUnauthorized) {
		c.renewIfDue(ctx, "")
		return
	}
	c.renewIfDue(ctx, token)
	c.mu.Lock()
	awaitsRenewal := c.cred != nil && c.cred.Token == token && c.cred.Renewal != ""
	if awaitsRenewal && c.gone == "" { // the last known health must not be shown as current
		c.gone = "the sign-in could not be renewed; the app keeps trying, and a local account can sign in even without a quorum"
		c.tell(api.ChangeSignIn)
	}
	c.mu.Unlock()
	if !awaitsRenewal {
		c.refused(ctx, token, reason(result))
	}
}
