package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/odb"
)

// changePassword gives the caller's account another password. The present one is
// asked for first, so that a token or a browser left open is not enough, and buys no
// more work than a sign-in; wrong ones count as those of a sign-in do. Other browsers
// are signed out; tokens stay.
func (a *API) changePassword(c *endpoint.Call) (any, error) {
	in, err := decode[api.ChangePassword](c)
	if err != nil {
		return nil, err
	}
	if c.Caller.Local {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "the node's local token does not belong to an account; to set an account's password, update the account as an administrator")
	}
	if c.Caller.Provider != "" {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "change your password at the identity provider %s", c.Caller.Provider)
	}
	c.About("account", c.Caller.Account)
	if in.Password == "" {
		return nil, odb.Faults{{Pointer: "/password", Message: "is required; only an administrator can remove a password"}}.Err("change", "password")
	}
	account, err := a.reverify(c, in.Current, in.Code, wrongCurrent(), "/code")
	if err != nil {
		return nil, err
	}
	if mustEnroll(account) {
		return nil, endpoint.Reject(http.StatusConflict, api.CodeConflict, "an administrator requires a second factor for %s; set it up before you change the password", account.Name)
	}
	hash, err := a.hash(c.Context(), in.Password)
	if err != nil {
		return nil, err
	}
	proved := credentialVersion(account)
	account, err = a.factors.Update(c.Context(), account.Name, func(_ *odb.Account, s *secondfactor.State) error {
		if s.Version() != proved { // somebody was faster
			return wrongCurrent()
		}
		s.Hash = hash
		return nil
	})
	if err != nil {
		return nil, err
	}
	a.sessions.endOthers(account, sessionOf(c))
	c.Audit("password changed", "subject", account.Name)
	return nil, a.revokeKinds(c.Context(), account.Name, c.Caller.CredentialID(), api.TokenSession, api.TokenOutage)
}

func wrongCurrent() error {
	return odb.Faults{{Pointer: "/current", Message: "is not the password of this account; if the account has none, an administrator must set the first one"}}.Err("change", "password")
}

// endOthers ends every session of an account whose password was changed, but the one
// that changed it. Those on other nodes end by themselves, see bySession.
func (s *sessions) endOthers(account odb.Account, kept *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for hash, x := range s.byHash {
		switch {
		case x.account != account.Name:
		case x == kept:
			x.password = credentialVersion(account)
		default:
			delete(s.byHash, hash)
		}
	}
}
