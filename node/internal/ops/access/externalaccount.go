package access

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/identity"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// The user of an identity provider has an external account, which is created at the first sign-in and owns the user's
// tokens. Instead of a password hash it stores "$identity$HASH$SALT$PROVIDER", where HASH is that of the user's ID. No
// password matches this value, and a user is found only by it, never by name, so a provider cannot reach a local account.
// Renewable tokens are derived from it, and SALT makes them differ between clusters.
const (
	externalPrefix  = "$identity$"
	maxExternalName = 130 // bytes, without the suffix that makes it unique
)

// ProviderOf returns the name of an external account's identity provider, or "" for a local account.
func ProviderOf(account odb.Account) string {
	if !strings.HasPrefix(account.Password, externalPrefix) {
		return ""
	}
	return account.Password[strings.LastIndex(account.Password, "$")+1:]
}

// externalName returns PROVIDER:USER, with the characters that a name cannot contain replaced.
func externalName(provider, user string) string {
	name := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune(" ._-:()@+", r) {
			return r
		}
		return '_'
	}, odb.CleanName(provider+":"+user))
	return odb.CleanName(textlimit.Prefix(name, maxExternalName))
}

// externalLink returns the start of the password column of a user's account.
func externalLink(user identity.User) string {
	return externalPrefix + security.HashToken(user.ID) + "$"
}

// findExternal returns a user's account and its index, or an account with only the name that it would get and -1.
func findExternal(all []odb.Account, p identity.Provider, user identity.User) (account odb.Account, index int) {
	link := externalLink(user)
	if i := slices.IndexFunc(all, func(x odb.Account) bool { return strings.HasPrefix(x.Password, link) }); i >= 0 {
		return all[i], i
	}
	account.Name = externalName(p.Name, user.Name)
	if slices.ContainsFunc(all, func(x odb.Account) bool { return strings.EqualFold(x.Name, account.Name) }) {
		account.Name += " (" + security.HashToken(user.ID)[:8] + ")"
	}
	return account, -1
}

// syncAccount creates or updates the account of a user whom a provider has just authenticated. It returns a
// [*identity.RejectedError] if the user gets no access; a user who has lost all groups also loses all tokens.
func (a *Manager) syncAccount(c *endpoint.Call, p identity.Provider, user identity.User) (odb.Account, error) {
	a.accounts.Lock()
	defer a.accounts.Unlock()
	all, err := a.env.Store.ListAccounts(c.Context())
	if err != nil {
		return odb.Account{}, err
	}
	if current, ok := identity.Find(a.env.Running(), p.Name); !ok || current.Issuer != p.Issuer || current.Connection != p.Connection {
		return odb.Account{}, &identity.RejectedError{Reason: "the identity provider was changed during the sign-in; start it again"}
	}
	account, i := findExternal(all, p, user)
	c.Notes.Tried = account.Name
	c.About("account", account.Name)
	if account.Disabled {
		return odb.Account{}, &identity.RejectedError{Reason: "the account " + account.Name + " is disabled on this cluster"}
	}
	if i >= 0 {
		if err := a.pruneTokens(c.Context(), account, p, user); err != nil {
			return odb.Account{}, err
		}
	}
	if user.Role == "" {
		return odb.Account{}, &identity.RejectedError{Reason: account.Name + " is in no group that has a role on this cluster; ask an administrator for access"}
	}
	account.Role = user.Role
	if ProviderOf(account) != p.Name {
		account.Password = externalLink(user) + rand.Text() + "$" + p.Name
	}
	switch {
	case i < 0:
		err = a.env.Store.CreateAccount(c.Context(), account)
	case account != all[i]:
		err = a.env.Store.UpdateAccount(c.Context(), account)
	}
	return account, err
}

// pruneTokens deletes an account's expired tokens, and those that its user's current groups no longer justify.
func (a *Manager) pruneTokens(ctx context.Context, account odb.Account, p identity.Provider, user identity.User) error {
	all, err := a.credentials(ctx)
	if err == nil {
		err = a.deleteCredentials(ctx, slices.DeleteFunc(all, func(t accessapi.Token) bool { return t.Account != account.Name || !a.expired(t) }))
	}
	switch {
	case err != nil:
		return err
	case user.Role == "" || ProviderOf(account) != p.Name:
		return a.revokeKinds(ctx, account.Name, "", append(signInKinds(), accessapi.TokenJoin)...)
	case user.Role != account.Role:
		return a.revokeKinds(ctx, account.Name, "", accessapi.TokenJoin)
	}
	return nil
}

// checkExternal rejects a token of an external account if the provider is gone, or if the groups, which were checked
// when the token was issued, are due to be checked again. Such a token can only revoke itself.
func (a *Manager) checkExternal(c *endpoint.Call, account odb.Account, t odb.Token) error {
	name := ProviderOf(account)
	if name == "" || c.Route.ID == signinapi.SignOut.ID {
		return nil
	}
	p, ok := identity.Find(a.env.Running(), name)
	same, err := a.sameProvider(c.Context(), name, t.Created)
	switch {
	case err != nil:
		return err
	case !ok:
		c.Server.CountDenied("account")
		return a.unauthorized(c, "the identity provider "+name+" is disabled or deleted")
	case !same:
		c.Server.CountDenied("account")
		return a.unauthorized(c, "the identity provider "+name+" was replaced or disabled after this sign-in; sign in again")
	case a.env.Now().Sub(t.Created) >= p.Recheck.Std():
		c.Server.CountDenied("expired")
		return a.unauthorized(c, "the identity provider must confirm your groups every "+p.Recheck.String()+"; renew the token or sign in again")
	}
	return nil
}

// RequireLocal rejects an operation that would let an external account bypass its provider.
func RequireLocal(account odb.Account, operation string) error {
	if provider := ProviderOf(account); provider != "" {
		return odb.Errorf(odb.Invalid, operation, account.Name, "the identity provider %s manages this account; use a local account instead", provider)
	}
	return nil
}

// checkExternalUpdate allows only disabling and enabling an external account.
func checkExternalUpdate(account odb.Account, in accessapi.UpdateAccount) error {
	if in.Password == nil && in.Role == account.Role {
		return nil
	}
	return RequireLocal(account, "change the role or password of")
}
