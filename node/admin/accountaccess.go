package admin

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/odb"
)

func (a *API) accountAccessRoutes() []route {
	return []route{
		{
			method: http.MethodGet, path: "/accounts/{name}/access", role: odb.Admin, id: "showAccountAccess", answer: api.AccountAccess{}, handle: a.showAccountAccess,
			summary: "List the sessions, tokens and join tokens that an account holds or has created, even after its deletion.",
		},
		{
			method: http.MethodPost, path: "/accounts/{name}/sign-out", effect: destructive, role: odb.Admin, id: "signOutAccount",
			body: api.SignOutAccount{}, answer: api.SignedOutAccount{}, handle: a.signOutAccount,
			summary: "Revoke all sessions, tokens and join tokens of an account, on every node.",
		},
	}
}

func (a *API) showAccountAccess(c *endpoint.Call) (any, error) {
	return orError(a.describeAccess(c.Context(), odb.CleanName(c.Param("name"))))
}

// describeAccess returns NotFound only if nothing shows that the account has ever existed. If the
// details are unreadable, it returns the held credentials and the error.
func (a *API) describeAccess(ctx context.Context, name string) (api.AccountAccess, error) {
	out := api.AccountAccess{Held: []api.Token{}, Created: []api.Token{}}
	all, err := a.credentials(ctx)
	if err != nil {
		return out, err
	}
	err = a.addDetails(ctx, all)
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

func (a *API) checkEverExisted(ctx context.Context, name string) error {
	_, err := a.cfg.Store.Account(ctx, name)
	if odb.KindOf(err) != odb.NotFound {
		return err
	}
	deletions, auditErr := a.cfg.Store.ListAudit(ctx, odb.AuditQuery{Action: "deleteAccount", Subject: "account/" + name, Outcome: odb.AuditDone, Limit: 1})
	if len(deletions) > 0 {
		return nil
	}
	return cmp.Or(auditErr, err)
}

func (a *API) signOutAccount(c *endpoint.Call) (any, error) {
	in, err := decode[api.SignOutAccount](c)
	if err != nil {
		return nil, err
	}
	name := odb.CleanName(c.Param("name"))
	if in.Disable {
		if err := a.disableAccount(c.Context(), name); err != nil && odb.KindOf(err) != odb.NotFound {
			return nil, err
		}
	}
	var out api.SignedOutAccount
	err = credential.Exclusive(c.Context(), a.cfg.Store, func(ctx context.Context, lease odb.Lease) error {
		access, err := a.describeAccess(ctx, name)
		if err != nil && len(access.Held) == 0 {
			return err
		}
		out = api.SignedOutAccount{Revoked: access.Held, Remaining: access.Created, Accounts: access.Accounts}
		if in.Created {
			out.Revoked, out.Remaining = append(out.Revoked, access.Created...), []api.Token{}
		}
		a.recordEvent(ctx, lease, name, func(e *credential.Events) { e.SignedOut, e.Reused = a.cfg.Now(), time.Time{} })
		a.sessions.endAll(name)
		return cmp.Or(a.deleteCredentials(ctx, out.Revoked), err)
	})
	if err != nil {
		return nil, err
	}
	c.Audit("account signed out", "subject", name, "revoked", len(out.Revoked), "remaining", len(out.Remaining), "disabled", in.Disable, "created", in.Created)
	return out, nil
}

func (a *API) disableAccount(ctx context.Context, name string) error {
	a.accounts.Lock()
	defer a.accounts.Unlock()
	if err := a.keepsAdmin(ctx, name); err != nil {
		return err
	}
	_, err := a.factors.Update(ctx, name, func(account *odb.Account, _ *secondfactor.State) error {
		account.Disabled = true
		return nil
	})
	return err
}

// credentials returns all tokens and join tokens, including expired ones, without their details.
func (a *API) credentials(ctx context.Context) ([]api.Token, error) {
	tokens, err := a.cfg.Store.ListTokens(ctx)
	if err != nil {
		return nil, err
	}
	joins, err := a.cfg.Store.ListJoinTokens(ctx)
	all := make([]api.Token, 0, len(tokens)+len(joins))
	for _, t := range tokens {
		all = append(all, tokenOf(t))
	}
	for _, t := range joins {
		all = append(all, api.Token{ID: t.ID, Kind: api.TokenJoin, Account: t.By, CreatedBy: t.By, Role: odb.Admin, Note: t.Note, Created: t.Created, Expires: &t.Expires})
	}
	return all, err
}

func (a *API) expired(t api.Token) bool { return t.Expires != nil && !a.cfg.Now().Before(*t.Expires) }

// addDetails fills in the creator and the last use.
func (a *API) addDetails(ctx context.Context, tokens []api.Token) error {
	stored, err := a.records.Details.All(ctx)
	if err != nil {
		return err
	}
	byID := map[string]credential.Details{}
	for _, d := range stored {
		byID[d.ID] = d
	}
	unknown := map[string]*api.Token{}
	for i := range tokens {
		t, d := &tokens[i], byID[tokens[i].ID]
		if use := a.usage.Latest(t.ID, d.LastUse, a.cfg.Now()); !use.At.IsZero() {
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
