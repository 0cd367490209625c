package acme

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	protocol "github.com/mholt/acmez/v3/acme"

	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/wire/acmeapi"
)

// login returns the definition's account. A definition without one gets the shared account.
func (a *attempt) login(ctx context.Context) (protocol.Account, error) {
	if a.Account.URL == "" || a.Account.id() != accountOf(a.def).id() {
		if err := a.useSharedAccount(ctx, ""); err != nil {
			return protocol.Account{}, err
		}
	}
	key, err := decodeKey(a.Account.Key)
	return protocol.Account{PrivateKey: key, Location: a.Account.URL}, err
}

// useSharedAccount sets the account for the definition's settings. It registers one if there is none, or if that
// has the key closedKey. After an error, the definition and the shared record have their previous accounts.
func (a *attempt) useSharedAccount(ctx context.Context, closedKey string) error {
	wanted := accountOf(a.def)
	if a.Account.id() == wanted.id() && a.Account.URL == "" {
		wanted.Key = a.Account.Key // the CA may have registered it, and its response was lost
	}
	if err := a.m.retainAccount(ctx, a.Account); err != nil {
		return err
	}
	return a.m.withSharedAccount(ctx, wanted.id(), func(ctx context.Context, shared *sharedEntry) error {
		if shared.Account.URL == "" {
			shared.Account = a.m.findAccount(wanted.id())
		}
		if shared.Account.URL != "" && shared.Account.Key != closedKey {
			a.Account = shared.Account
			a.Account.Email = "" // another definition may have changed the contact
			return shared.save(ctx)
		}
		return a.registerShared(ctx, shared, wanted)
	})
}

// registerShared replaces the shared account with a new one.
func (a *attempt) registerShared(ctx context.Context, shared *sharedEntry, wanted account) error {
	unused, err := newKey()
	if err != nil {
		return err
	}
	shared.NextKey = cmp.Or(shared.NextKey, wanted.Key, unused)
	if err := shared.save(ctx); err != nil { // first, so that a lost response creates no second account
		return err
	}
	wanted.Key = shared.NextKey
	if wanted.URL, err = a.register(ctx, wanted.Key); err != nil {
		return err
	}
	wanted.Email = a.def.S.ACME.Email
	shared.sharedAccount = sharedAccount{Account: wanted}
	a.Account, a.hasRegistered = wanted, true
	return shared.save(ctx)
}

// register returns the URL of the account with a key. The CA creates the account unless it exists.
func (a *attempt) register(ctx context.Context, keyText string) (url string, err error) {
	rules := a.def.S.ACME
	login := protocol.Account{TermsOfServiceAgreed: rules.AcceptTerms, Contact: contactOf(rules.Email)}
	if login.PrivateKey, err = decodeKey(keyText); err != nil {
		return "", err
	}
	if rules.EABKeyID != "" {
		key, err := a.m.cfg.Secrets.Open(a.def.Kind, a.def.Name, "/acme/eab_key", rules.EABKey)
		if err != nil {
			return "", err
		}
		key = strings.NewReplacer("+", "-", "/", "_", "=", "").Replace(strings.TrimSpace(key))
		if err := login.SetExternalAccountBinding(ctx, a.client, protocol.EAB{KeyID: rules.EABKeyID, MACKey: key}); err != nil {
			return "", failure.New(fmt.Sprintf("use eab_key: %v", err), cause(acmeapi.CauseAccountRejected))
		}
	}
	if login, err = a.client.NewAccount(ctx, login); err != nil {
		return "", &accountError{err}
	}
	return login.Location, nil
}

// isClosed reports whether a request was rejected because the CA has forgotten or deactivated the account. The type
// unauthorized means any missing permission (RFC 8555, 6.7), so only a lookup of the account can show that.
func (a *attempt) isClosed(ctx context.Context, login protocol.Account, rejection protocol.Problem) bool {
	if rejection.Type != protocol.ProblemTypeUnauthorized {
		return rejection.Type == protocol.ProblemTypeAccountDoesNotExist
	}
	found, err := a.client.GetAccount(ctx, login)
	if problem, ok := problemOf(err); ok {
		return problem.Type == protocol.ProblemTypeUnauthorized || problem.Type == protocol.ProblemTypeAccountDoesNotExist
	}
	return found.Status == protocol.StatusDeactivated || found.Status == protocol.StatusRevoked
}

// updateContact sends a changed email address. A rejection does not prevent the order, and the next one tries again.
func (a *attempt) updateContact(ctx context.Context, login protocol.Account) {
	email := a.def.S.ACME.Email
	if email == a.Account.Email || email == "" {
		return
	}
	login.Contact = contactOf(email)
	if _, err := a.client.UpdateAccount(ctx, login); err != nil {
		a.m.cfg.Log.WarnContext(ctx, "cannot update the contact at the CA", "certificate", a.def.Name, "error", printable(err.Error()))
		return
	}
	a.Account.Email = email
}

func contactOf(email string) []string {
	if email == "" {
		return nil
	}
	return []string{"mailto:" + email}
}
