package access

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var notOwnPassword = message.Template{
	Code: "not_own_password",
	Text: "is not the password of this account; if the account has none, an administrator must set the first one",
}

// ChangePassword changes the password of the caller's local account. It first verifies the current one as a
// sign-in does, so that a token or an open browser is not enough. Other browsers are signed out; tokens remain valid.
func (a *Manager) ChangePassword(c *endpoint.Call, in signinapi.ChangePassword) error {
	account, err := a.Reverify(c, in.Current, in.Code, wrongCurrent(), "/code")
	if err != nil {
		return err
	}
	if mustEnroll(account) {
		return endpoint.Reject(http.StatusConflict, api.CodeConflict, "an administrator requires a second factor for %s; set it up before you change the password", account.Name)
	}
	hash, err := a.Hash(c.Context(), in.Password)
	if err != nil {
		return err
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
		return err
	}
	a.sessions.endOthers(account, sessionOf(c))
	c.Audit("password changed", "subject", account.Name)
	return a.revokeKinds(c.Context(), account.Name, c.Caller.CredentialID(), accessapi.TokenSession, accessapi.TokenOutage)
}

func wrongCurrent() error {
	return odb.FaultAt("/current", notOwnPassword.New()).Err("change", "password")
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
