package acme

import (
	"context"
	"fmt"
	"strings"

	protocol "github.com/mholt/acmez/v3/acme"

	"signalbox.internal/node/api/failure"
	"signalbox.internal/node/wire/acmeapi"
)

// login returns the definition's account, and registers it if necessary.
func (a *attempt) login(ctx context.Context) (protocol.Account, error) {
	rules := a.def.S.ACME
	if a.Account.Directory != rules.Directory || a.Account.EABKeyID != rules.EABKeyID {
		_, text, err := newKey()
		if err != nil {
			return protocol.Account{}, err
		}
		a.Account = account{Directory: rules.Directory, EABKeyID: rules.EABKeyID, Key: text}
		if err := a.save(ctx); err != nil { // first, so that a lost response creates no second account
			return protocol.Account{}, err
		}
	}
	key, err := decodeKey(a.Account.Key)
	if err != nil {
		return protocol.Account{}, err
	}
	login := protocol.Account{PrivateKey: key, Location: a.Account.URL}
	if login.Location != "" {
		return login, nil
	}
	return a.register(ctx, login)
}

func (a *attempt) register(ctx context.Context, login protocol.Account) (protocol.Account, error) {
	rules := a.def.S.ACME
	login.TermsOfServiceAgreed, login.Contact = rules.AcceptTerms, contactOf(rules.Email)
	if rules.EABKeyID != "" {
		key, err := a.m.cfg.Secrets.Open(a.def.Kind, a.def.Name, "/acme/eab_key", rules.EABKey)
		if err != nil {
			return login, err
		}
		key = strings.NewReplacer("+", "-", "/", "_", "=", "").Replace(strings.TrimSpace(key))
		if err := login.SetExternalAccountBinding(ctx, a.client, protocol.EAB{KeyID: rules.EABKeyID, MACKey: key}); err != nil {
			return login, failure.New(fmt.Sprintf("use eab_key: %v", err), cause(acmeapi.CauseAccountRejected))
		}
	}
	login, err := a.client.NewAccount(ctx, login)
	if err != nil {
		return login, &accountError{err}
	}
	a.Account.URL, a.Account.Email = login.Location, rules.Email
	return login, nil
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
