package access

import (
	"errors"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

// signInNote marks the 12-hour token of a sign-in with a password.
const signInNote = "sign-in"

// credentialVersion changes when an account's password or second factor does.
func credentialVersion(account odb.Account) string {
	return secondfactor.Parse(account.Password).Version()
}

// confirmCredentials revokes a new sign-in token if the account's credentials have changed since they were
// verified. A concurrent [Manager.revokeKinds] may have missed the token.
func (a *Manager) confirmCredentials(c *endpoint.Call, verified odb.Account, t odb.Token) error {
	ctx := c.Context()
	a.NoteUse(c, t.ID)
	current, err := a.env.Store.Account(ctx, verified.Name)
	if err != nil || credentialVersion(current) == credentialVersion(verified) && !current.Disabled {
		return err
	}
	if err := a.env.Store.DeleteToken(ctx, t.ID); err != nil && odb.KindOf(err) != odb.NotFound {
		return err
	}
	return endpoint.Reject(http.StatusUnauthorized, api.CodeUnauthorized, "the account, its password or its second factor was changed during the sign-in; sign in again")
}

// verifyCode checks the second factor, if there is one, of an account whose password was correct. A missing
// code is not a failed attempt, because clients learn from this response that they must ask for one.
func (a *Manager) verifyCode(c *endpoint.Call, account odb.Account, code string) error {
	if !secondfactor.Parse(account.Password).Enrolled() {
		return nil
	}
	missing, advice := "a code from the authenticator app or a recovery code is required", "wait for the next code, check the device's clock, or use a recovery code"
	if a.cfg.Away() {
		missing, advice = "a code from the authenticator app is required; recovery codes do not work while the ODB is unavailable", "wait for the next code, or check the device's clock"
	}
	if code == "" {
		return endpoint.Reject(http.StatusUnauthorized, api.CodeSecondFactor, "%s", missing)
	}
	recovery, err := a.factors.Verify(c.Context(), account, code)
	if errors.Is(err, secondfactor.ErrWrongCode) {
		a.countFailure(c, account.Name, "code")
		return endpoint.Reject(http.StatusUnauthorized, api.CodeSecondFactor, "%v; %s", err, advice)
	}
	if err == nil && recovery {
		a.recordAside(c, "useRecoveryCode", account.Name)
	}
	return err
}

// countFailure counts a wrong password or code against the caller's address and the account.
func (a *Manager) countFailure(c *endpoint.Call, name, reason string) {
	a.guard.failed(AddrKey(c.Addr()))
	if a.locks.failed(c.Context(), name) {
		a.recordLock(c, name)
	}
	c.Server.CountDenied(reason)
}

// recordAside adds an audit entry for something that an account did as part of another call.
func (a *Manager) recordAside(c *endpoint.Call, action, account string) {
	actor := c.Actor()
	a.cfg.Audit.Write(odb.AuditEntry{
		Actor: account, Source: actor.Source, Addr: actor.Addr, Action: action, Subject: "account/" + account, Outcome: odb.AuditDone, CID: c.CID(),
	})
}

// verifySignIn is [Manager.verify] for a sign-in. An account that lacks a required second factor is offered
// one, and signs in by repeating the request with the ticket and the first code.
func (a *Manager) verifySignIn(c *endpoint.Call, name string, in signinapi.SignIn) (odb.Account, error) {
	account, err := a.verify(c, name, in.Password, in.Code)
	if err != nil || !mustEnroll(account) {
		return account, err
	}
	install, err := a.factors.Confirm(c.Context(), account, in.Ticket, in.Code)
	switch {
	case errors.Is(err, secondfactor.ErrInvalidTicket):
		return odb.Account{}, a.demandEnrollment(account)
	case errors.Is(err, secondfactor.ErrWrongCode):
		return odb.Account{}, endpoint.Reject(http.StatusUnauthorized, api.CodeSecondFactor, "the code %s", WrongFirstCode)
	case err != nil:
		return odb.Account{}, err
	}
	if account, err = a.ChangeOwnFactor(c, account, install); err != nil {
		return odb.Account{}, err
	}
	a.recordAside(c, "enableSecondFactor", account.Name)
	return account, nil
}

// WrongFirstCode describes an incorrect code during an enrollment.
const WrongFirstCode = "does not match the new key; check the entry in the authenticator app and the device's clock"

func mustEnroll(account odb.Account) bool {
	state := secondfactor.Parse(account.Password)
	return state.Required() && !state.Enrolled()
}

func (a *Manager) demandEnrollment(account odb.Account) error {
	offer, err := a.factors.Offer(account)
	if err != nil {
		return err
	}
	p := endpoint.Reject(http.StatusUnauthorized, api.CodeEnrollment, "the account must set up a second factor; do so by signing in with a current release of the web console, the desktop app or signalbox login")
	p.Enrollment = &offer
	return p
}

// Reverify checks the password and second factor of a caller who is already signed in. It reports wrong
// ones as validation errors at the given pointers, because clients discard their token after a 401.
func (a *Manager) Reverify(c *endpoint.Call, password, code string, wrongPassword error, codePointer string) (odb.Account, error) {
	account, err := a.verify(c, c.Caller.Account, password, code)
	p, rejected := errors.AsType[*api.Problem](err)
	switch {
	case rejected && p.Code == api.CodeSecondFactor:
		return account, InvalidField(codePointer, p.Detail)
	case rejected && p.Status == http.StatusUnauthorized:
		return account, wrongPassword
	}
	return account, err
}

// InvalidField returns the validation error for an incorrect password, code or ticket.
func InvalidField(pointer, message string) error {
	return odb.Faults{{Pointer: pointer, Message: message}}.Err("verify", "credentials")
}
