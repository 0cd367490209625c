package admin

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/odb"
)

func (a *API) secondFactorRoutes() []route {
	const own, other, post = "/me/second-factor", "/accounts/{name}/second-factor", http.MethodPost
	return []route{
		{method: http.MethodGet, path: own, role: odb.Viewer, id: "showSecondFactor", summary: "Get the status of the caller's second factor.", answer: api.SecondFactor{}, handle: a.showSecondFactor},
		{
			method: post, path: own + "/enrollment", effect: mutating, role: odb.Viewer, id: "startEnrollment", answer: api.Enrollment{}, handle: a.startEnrollment,
			summary: "Generate a TOTP key and recovery codes for the caller. They are returned only in this response, and have no effect until they are enabled.",
		},
		{
			method: post, path: own + "/enable", effect: mutating, role: odb.Viewer, id: "enableSecondFactor", timeout: 15 * time.Second, body: api.EnableSecondFactor{}, answer: api.SecondFactor{}, handle: a.enableSecondFactor,
			summary: "Complete an enrollment, replacing any previous second factor of the caller. The account's other sign-ins end.",
		},
		{
			method: post, path: own + "/disable", effect: mutating, role: odb.Viewer, id: "disableSecondFactor", timeout: 15 * time.Second, body: api.DisableSecondFactor{}, answer: api.SecondFactor{}, handle: a.disableSecondFactor,
			summary: "Remove the caller's second factor, unless an administrator requires one.",
		},
		{
			method: post, path: other, effect: destructive, role: odb.Admin, id: "requireSecondFactor", body: api.RequireSecondFactor{}, answer: api.Account{}, handle: a.requireSecondFactor,
			summary: "Set whether an account must have a second factor. If it has none, its sign-ins end and it must enroll at the next one.",
		},
		{
			method: http.MethodDelete, path: other, role: odb.Admin, id: "resetSecondFactor", answer: api.Account{}, handle: a.resetSecondFactor,
			summary: "Remove an account's second factor and recovery codes, end its sign-ins and unlock it. A requirement remains.",
		},
	}
}

// hasLocalPassword is false for token-only accounts and for those of an identity provider.
func hasLocalPassword(s secondfactor.State) bool {
	return s.Hash != "" && !strings.HasPrefix(s.Hash, externalPrefix)
}

func secondFactorOf(account odb.Account) api.SecondFactor {
	s := secondfactor.Parse(account.Password)
	return api.SecondFactor{Available: hasLocalPassword(s), Enrolled: s.Enrolled(), Required: s.Required(), RecoveryCodes: s.RecoveryCodes()}
}

func (a *API) showSecondFactor(c *endpoint.Call) (any, error) {
	if c.Caller.Local {
		return api.SecondFactor{}, nil
	}
	account, err := a.account(c, c.Caller.Account)
	return secondFactorOf(account), err
}

func errNoPassword(name string) error {
	return endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "%s has no local password; a second factor protects only sign-ins with one", name)
}

// passwordAccount returns the caller's account if it has a password.
func (a *API) passwordAccount(c *endpoint.Call) (odb.Account, error) {
	if c.Caller.Local {
		return odb.Account{}, errNoPassword("the node's local token")
	}
	c.About("account", c.Caller.Account)
	account, err := a.cfg.Store.Account(c.Context(), c.Caller.Account)
	if err == nil && !secondFactorOf(account).Available {
		err = errNoPassword(account.Name)
	}
	return account, err
}

// enrollingAccount is [API.passwordAccount], provided that every member supports second factors.
func (a *API) enrollingAccount(c *endpoint.Call) (odb.Account, error) {
	account, err := a.passwordAccount(c)
	if err != nil {
		return account, err
	}
	return account, a.cfg.AdmitSecondFactor(c.Context())
}

func (a *API) startEnrollment(c *endpoint.Call) (any, error) {
	account, err := a.enrollingAccount(c)
	if err != nil {
		return nil, err
	}
	return a.factors.Offer(account)
}

func errWrongPassword() error {
	return invalidField("/password", "is not the password of this account")
}

func (a *API) enableSecondFactor(c *endpoint.Call) (any, error) {
	in, err := decode[api.EnableSecondFactor](c)
	if err != nil {
		return nil, err
	}
	account, err := a.enrollingAccount(c)
	if err != nil {
		return nil, err
	}
	// The new code is checked first, so that a typo in it does not consume a recovery code.
	install, err := a.factors.Confirm(c.Context(), account, in.Ticket, in.Code)
	switch {
	case errors.Is(err, secondfactor.ErrInvalidTicket):
		return nil, invalidField("/ticket", err.Error())
	case errors.Is(err, secondfactor.ErrWrongCode):
		return nil, invalidField("/code", wrongFirstCode)
	case err != nil:
		return nil, err
	}
	if _, err := a.reverify(c, in.Password, in.CurrentCode, errWrongPassword(), "/current_code"); err != nil {
		return nil, err
	}
	if account, err = a.changeOwnFactor(c, account, install); err != nil {
		return nil, err
	}
	c.Audit("second factor enabled", "subject", account.Name)
	return secondFactorOf(account), nil
}

func (a *API) disableSecondFactor(c *endpoint.Call) (any, error) {
	in, err := decode[api.DisableSecondFactor](c)
	if err != nil {
		return nil, err
	}
	account, err := a.passwordAccount(c)
	if err != nil {
		return nil, err
	}
	switch status := secondFactorOf(account); {
	case status.Required:
		return nil, endpoint.Reject(http.StatusConflict, api.CodeConflict, "an administrator requires a second factor for %s; you can replace it, but not remove it", account.Name)
	case !status.Enrolled:
		return nil, endpoint.Reject(http.StatusConflict, api.CodeConflict, "%s has no second factor", account.Name)
	}
	if _, err := a.reverify(c, in.Password, in.Code, errWrongPassword(), "/code"); err != nil {
		return nil, err
	}
	if account, err = a.changeOwnFactor(c, account, (*secondfactor.State).Reset); err != nil {
		return nil, err
	}
	c.Audit("second factor disabled", "subject", account.Name)
	return secondFactorOf(account), nil
}

func (a *API) requireSecondFactor(c *endpoint.Call) (any, error) {
	in, err := decode[api.RequireSecondFactor](c)
	if err != nil {
		return nil, err
	}
	if in.Required {
		if err := a.cfg.AdmitSecondFactor(c.Context()); err != nil {
			return nil, err
		}
	}
	name := odb.CleanName(c.Param("name"))
	account, err := a.changeFactor(c, name, func(s *secondfactor.State) error {
		if !hasLocalPassword(*s) {
			return errNoPassword(name)
		}
		s.Require(in.Required)
		return nil
	})
	if err != nil {
		return nil, err
	}
	c.Audit("second factor policy changed", "subject", name, "required", in.Required)
	return a.shown(c.Context(), account)
}

func (a *API) resetSecondFactor(c *endpoint.Call) (any, error) {
	account, err := a.changeFactor(c, odb.CleanName(c.Param("name")), func(s *secondfactor.State) error {
		s.Reset()
		return nil
	})
	if err != nil {
		return nil, err
	}
	c.Audit("second factor reset", "subject", account.Name)
	return accountOf(account, odb.Lockout{}), a.locks.forget(c.Context(), account.Name)
}

// changeOwnFactor is [API.changeFactor], provided that the account still has the credentials that were verified.
func (a *API) changeOwnFactor(c *endpoint.Call, verified odb.Account, change func(*secondfactor.State)) (odb.Account, error) {
	return a.changeFactor(c, verified.Name, func(s *secondfactor.State) error {
		if s.Version() != credentialVersion(verified) {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict, "the password or second factor of %s was changed meanwhile; start again", verified.Name)
		}
		change(s)
		return nil
	})
}

// changeFactor updates an account's second factor. If that changes its credentials, it ends every sign-in of
// the account except the caller's, which can no longer be renewed.
func (a *API) changeFactor(c *endpoint.Call, name string, change func(*secondfactor.State) error) (odb.Account, error) {
	var before string
	account, err := a.factors.Update(c.Context(), name, func(_ *odb.Account, s *secondfactor.State) error {
		before = s.Version()
		return change(s)
	})
	// Repeating a requirement revokes again, in case the first attempt failed halfway.
	if err != nil || credentialVersion(account) == before && !mustEnroll(account) {
		return account, err
	}
	a.sessions.endOthers(account, sessionOf(c))
	return account, a.revokeKinds(c.Context(), account.Name, c.Caller.CredentialID(), signInKinds()...)
}

// signInKinds returns the kinds of credentials that signing in issues.
func signInKinds() []string {
	return []string{api.TokenSignIn, api.TokenRenewable, api.TokenSession, api.TokenOutage}
}

// reencryptFactors is the step of a key rotation that re-encrypts the second factors.
func (a *API) reencryptFactors(ctx context.Context, r *api.Rotation) error {
	unreadable, err := a.factors.Reencrypt(ctx)
	for _, name := range unreadable {
		r.Failed = append(r.Failed, api.UnsealProblem{
			Kind: "account", Name: name, Reason: "its second factor cannot be decrypted; start a node that has the key, or run signalbox accounts second-factor reset",
		})
	}
	return err
}

// checkFactorKeys returns a conflict if deleting all keys but the primary would lose a second factor.
func (a *API) checkFactorKeys(ctx context.Context) error {
	stale, err := a.factors.Stale(ctx)
	if len(stale) > 0 {
		return endpoint.Reject(http.StatusConflict, api.CodeConflict, "the second factor of %s is still encrypted with an old key; rotate the keys first (signalbox secrets rotate)", stale[0].Name)
	}
	return err
}
