package rejoin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/odb"
)

var errLastAdministrator = errors.New("not applied, because no other administrator would remain")

// mergeAccess repeats the revocations of a superseded ODB, and copies its actions to the audit log.
func (m *merger) mergeAccess(ctx context.Context, old odb.Store, f fork) error {
	if len(f.lost) == 0 {
		return nil
	}
	err := credential.Exclusive(ctx, m.Store, func(ctx context.Context, _ odb.Lease) error { return revokeTokens(ctx, old, m.Store, f) })
	steps := map[category][]step{}
	for _, e := range f.lost {
		c := discardedActions
		if changesAccess(e) {
			c = accessChanges
		}
		steps[c] = append(steps[c], step{e.Hash, func(ctx context.Context, lease odb.Lease) (counts, error) {
			return counts{c: 1}, m.mergeAction(ctx, lease, old, f, e)
		}})
	}
	return errors.Join(err, m.runOnce(ctx, slices.Concat(steps[accessChanges], steps[discardedActions])))
}

func (m *Manager) mergeAction(ctx context.Context, lease odb.Lease, old odb.Accounts, f fork, e odb.AuditEntry) (err error) {
	result := "discarded"
	if changesAccess(e) {
		result = "revocations carried over"
	}
	if name, ok := strings.CutPrefix(e.Subject, "account/"); ok && changesAccess(e) {
		if err = restrictAccount(ctx, old, m.Store, f, e); errors.Is(err, errLastAdministrator) {
			result, err = err.Error(), nil
		}
		if err == nil && says(e, "account signed out") && says(e, ", created true") {
			err = m.revokeCreated(ctx, name)
		}
		if err == nil && says(e, "account signed out") { // ends the sessions that have no token
			err = credential.In(m.Durable).Events.Update(ctx, lease, name, func(events *credential.Events) {
				events.Account = name
				if e.At.After(events.SignedOut) {
					events.SignedOut = e.At
				}
			})
		}
	}
	if err != nil {
		return err
	}
	return m.audit(ctx, e.Subject, e.CID, fmt.Sprintf("%s: %s by %s at %s", result, e.Action, e.Actor, e.At.UTC().Format(time.RFC3339)))
}

// revokeCreated revokes the tokens and join tokens that an account has created, directly or with a derived token.
// That includes those from after its sign-out, which this side did not know of.
func (m *Manager) revokeCreated(ctx context.Context, account string) error {
	all, err := credential.In(m.Durable).Details.All(ctx)
	for _, d := range all {
		if d.Creator != account && !slices.Contains(d.Ancestors, account) {
			continue
		}
		for _, failure := range []error{m.Store.DeleteToken(ctx, d.ID), m.Store.DeleteJoinToken(ctx, d.ID)} {
			if odb.KindOf(failure) != odb.NotFound {
				err = errors.Join(err, failure)
			}
		}
	}
	return err
}

func revokeTokens(ctx context.Context, old, current odb.Store, f fork) error {
	oldTokens, err1 := old.ListTokens(ctx)
	oldJoins, err2 := old.ListJoinTokens(ctx)
	tokens, err3 := current.ListTokens(ctx)
	joins, err4 := current.ListJoinTokens(ctx)
	err := errors.Join(err1, err2, err3, err4)
	if err != nil {
		return err
	}
	for _, t := range tokens {
		if !slices.ContainsFunc(oldTokens, func(o odb.Token) bool { return o.ID == t.ID }) && f.revoked(t.ID, t.Account, t.Created) {
			err = errors.Join(err, current.DeleteToken(ctx, t.ID))
		}
	}
	for _, t := range joins {
		if !slices.ContainsFunc(oldJoins, func(o odb.JoinToken) bool { return o.ID == t.ID }) && f.revoked(t.ID, t.By, t.Created) {
			err = errors.Join(err, current.DeleteJoinToken(ctx, t.ID))
		}
	}
	return err
}

// restrictAccount gives the account that e changed the lesser of its two states. A deleted account is disabled,
// which can be undone. A replaced password or second factor applies unless the current ODB has replaced it too.
func restrictAccount(ctx context.Context, old, current odb.Accounts, f fork, e odb.AuditEntry) error {
	all, err := current.ListAccounts(ctx)
	i := slices.IndexFunc(all, func(a odb.Account) bool { return "account/"+a.Name == e.Subject })
	if err != nil || i < 0 {
		return err
	}
	account := &all[i]
	was, err := old.Account(ctx, account.Name)
	if err != nil && odb.KindOf(err) != odb.NotFound {
		return err
	}
	isAdmin := func(a odb.Account) bool { return a.Role == odb.Admin && !a.Disabled }
	hadAdmin := slices.ContainsFunc(all, isAdmin)
	account.Disabled = account.Disabled || was.Disabled || says(e, "account deleted")
	if err == nil && account.Role.Includes(was.Role) {
		account.Role = was.Role
	}
	replaced := slices.ContainsFunc(f.kept, func(k odb.AuditEntry) bool { return k.Subject == e.Subject && changesSecret(k) })
	if changesSecret(e) && !replaced && was.Created.Equal(account.Created) {
		account.Password = was.Password
	}
	if hadAdmin && !slices.ContainsFunc(all, isAdmin) {
		return errLastAdministrator
	}
	return current.UpdateAccount(ctx, *account)
}
