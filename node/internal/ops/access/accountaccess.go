package access

import (
	"cmp"
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/odb"
)

// DescribeAccess lists the credentials that an account holds or has created.
// It returns NotFound only if nothing shows that the account has ever existed.
// If the details are unreadable, it returns the held credentials and the error.
func (a *Manager) DescribeAccess(ctx context.Context, name string) (accessapi.AccountAccess, error) {
	out := accessapi.AccountAccess{Held: []accessapi.Token{}, Created: []accessapi.Token{}}
	all, err := a.credentials(ctx)
	if err != nil {
		return out, err
	}
	err = a.AddDetails(ctx, all)
	for _, t := range slices.DeleteFunc(all, a.expired) {
		switch {
		case name == "": // an unknown creator is no account
		case name == t.Account:
			out.Held = append(out.Held, t)
		case name == t.CreatedBy || t.DerivedFrom != nil && slices.Contains(*t.DerivedFrom, name):
			out.Created = append(out.Created, t)
		}
	}
	if err == nil {
		out.Accounts, err = a.provisionedBy(ctx, name)
	}
	if err == nil && len(out.Held)+len(out.Created)+len(out.Accounts) == 0 {
		err = a.checkEverExisted(ctx, name)
	}
	return out, err
}

func (a *Manager) checkEverExisted(ctx context.Context, name string) error {
	_, err := a.env.Store.Account(ctx, name)
	if odb.KindOf(err) != odb.NotFound {
		return err
	}
	deletions, auditErr := a.env.Store.ListAudit(ctx, odb.AuditQuery{Action: "deleteAccount", Subject: "account/" + name, Outcome: odb.AuditDone, Limit: 1})
	if len(deletions) > 0 {
		return nil
	}
	return cmp.Or(auditErr, err)
}

// SignOutAccount revokes an account's sessions, tokens and join tokens on every node.
func (a *Manager) SignOutAccount(ctx context.Context, name string, in accessapi.SignOutAccount) (accessapi.SignedOutAccount, error) {
	if in.Disable {
		if err := a.disableAccount(ctx, name); err != nil && odb.KindOf(err) != odb.NotFound {
			return accessapi.SignedOutAccount{}, err
		}
	}
	var out accessapi.SignedOutAccount
	err := credential.Exclusive(ctx, a.env.Store, func(ctx context.Context, lease odb.Lease) error {
		access, err := a.DescribeAccess(ctx, name)
		if err != nil && len(access.Held) == 0 {
			return err
		}
		out = accessapi.SignedOutAccount{Revoked: access.Held, Remaining: access.Created, Accounts: access.Accounts}
		if in.Created {
			out.Revoked, out.Remaining = append(out.Revoked, access.Created...), []accessapi.Token{}
		}
		a.recordEvent(ctx, lease, name, func(e *credential.Events) { e.SignedOut, e.Reused = a.env.Now(), time.Time{} })
		a.sessions.endAll(name)
		return cmp.Or(a.deleteCredentials(ctx, out.Revoked), err)
	})
	return out, err
}

// credentials returns all tokens and join tokens, including expired ones, without their details.
func (a *Manager) credentials(ctx context.Context) ([]accessapi.Token, error) {
	tokens, err := a.env.Store.ListTokens(ctx)
	if err != nil {
		return nil, err
	}
	joins, err := a.env.Store.ListJoinTokens(ctx)
	all := make([]accessapi.Token, 0, len(tokens)+len(joins))
	for _, t := range tokens {
		all = append(all, TokenOf(t))
	}
	for _, t := range joins {
		all = append(all, accessapi.Token{ID: t.ID, Kind: accessapi.TokenJoin, Account: t.By, CreatedBy: t.By, Role: odb.Admin, Note: t.Note, Created: t.Created, Expires: &t.Expires})
	}
	return all, err
}

func (a *Manager) expired(t accessapi.Token) bool {
	return t.Expires != nil && !a.env.Now().Before(*t.Expires)
}

// AddDetails fills in the creator and the last use.
func (a *Manager) AddDetails(ctx context.Context, tokens []accessapi.Token) error {
	stored, err := a.records.Details.All(ctx)
	if err != nil {
		return err
	}
	byID := map[string]credential.Details{}
	for _, d := range stored {
		byID[d.ID] = d
	}
	unknown := map[string]*accessapi.Token{}
	for i := range tokens {
		t, d := &tokens[i], byID[tokens[i].ID]
		if use := a.usage.Latest(t.ID, d.LastUse, a.env.Now()); !use.At.IsZero() {
			t.LastUsed, t.LastAddress = &use.At, use.Address
		}
		if d.Creator != "" {
			t.CreatedBy = d.Creator
			if ancestors := d.Ancestors; len(ancestors) > 0 {
				t.DerivedFrom = &ancestors
			}
		} else if t.CreatedBy == "" {
			unknown[t.ID] = t
		}
	}
	return a.findCreators(ctx, unknown)
}
