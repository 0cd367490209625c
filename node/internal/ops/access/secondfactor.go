package access

import (
	"context"
	"net/http"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/odb"
)

// HasLocalPassword is false for token-only accounts and for those of an identity provider.
func HasLocalPassword(s secondfactor.State) bool {
	return s.Hash != "" && !strings.HasPrefix(s.Hash, externalPrefix)
}

// Factors returns the manager of second factors, which offers and confirms enrollments.
// Store a change with [Manager.ChangeFactor].
func (a *Manager) Factors() *secondfactor.Manager { return a.factors }

// ChangeOwnFactor is [Manager.ChangeFactor], provided that the account still has the credentials that were verified.
func (a *Manager) ChangeOwnFactor(c *endpoint.Call, verified odb.Account, change func(*secondfactor.State)) (odb.Account, error) {
	return a.ChangeFactor(c, verified.Name, func(s *secondfactor.State) error {
		if s.Version() != credentialVersion(verified) {
			return endpoint.Reject(http.StatusConflict, api.CodeConflict, "the password or second factor of %s was changed meanwhile; start again", verified.Name)
		}
		change(s)
		return nil
	})
}

// ChangeFactor updates an account's second factor. If that changes its credentials, it ends every sign-in of
// the account except the caller's, which can no longer be renewed.
func (a *Manager) ChangeFactor(c *endpoint.Call, name string, change func(*secondfactor.State) error) (odb.Account, error) {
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
	return []string{accessapi.TokenSignIn, accessapi.TokenRenewable, accessapi.TokenSession, accessapi.TokenOutage}
}

// ReencryptFactors is the step of a key rotation that re-encrypts the second factors.
func (a *Manager) ReencryptFactors(ctx context.Context, r *keyapi.Rotation) error {
	unreadable, err := a.factors.Reencrypt(ctx)
	for _, name := range unreadable {
		r.Failed = append(r.Failed, keyapi.UnsealProblem{
			Kind: "account", Name: name, Reason: "its second factor cannot be decrypted; start a node that has the key, or run signalbox accounts second-factor reset",
		})
	}
	return err
}

// CheckFactorKeys returns a conflict if deleting all keys but the primary would lose a second factor.
func (a *Manager) CheckFactorKeys(ctx context.Context) error {
	stale, err := a.factors.Stale(ctx)
	if len(stale) > 0 {
		return endpoint.Reject(http.StatusConflict, api.CodeConflict, "the second factor of %s is still encrypted with an old key; rotate the keys first (signalbox secrets rotate)", stale[0].Name)
	}
	return err
}
