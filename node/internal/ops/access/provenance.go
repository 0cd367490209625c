package access

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/odb"
)

// ancestors returns the other accounts that may be acting as the caller: those that created its token, or a token
// from which that one derives.
func (a *Manager) ancestors(ctx context.Context, who endpoint.Caller) ([]string, error) {
	if who.Token == "" {
		return nil, nil
	}
	d, err := a.records.Details.Get(ctx, who.Token)
	parent := accessapi.Token{CreatedBy: d.Creator}
	if err == nil && d.Creator == "" {
		err = a.findCreators(ctx, map[string]*accessapi.Token{who.Token: &parent})
	}
	return slices.DeleteFunc(withNames(d.Ancestors, parent.CreatedBy), func(name string) bool { return name == "" || name == who.Account }), err
}

func withNames(names []string, more ...string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(names, more))))
}

// recordCreator stores all ancestors with a new token, so that they outlast the tokens in between.
func (a *Manager) recordCreator(ctx context.Context, lease odb.Lease, who endpoint.Caller, id string) error {
	ancestors, err := a.ancestors(ctx, who)
	if err != nil {
		return err
	}
	err = a.records.Details.Update(ctx, lease, id, func(d *credential.Details) { d.ID, d.Creator, d.Ancestors = id, who.Account, ancestors })
	if err != nil {
		return fmt.Errorf("the token was not issued, because its creators cannot be recorded: %w", err)
	}
	return nil
}

// RecordProvisioning notes that the caller has created an account or else set its password.
func (a *Manager) RecordProvisioning(c *endpoint.Call, account odb.Account, created bool) {
	a.warnUnrecorded(c.Context(), credential.Exclusive(c.Context(), a.env.Store, func(ctx context.Context, lease odb.Lease) error {
		ancestors, err := a.ancestors(ctx, c.Caller)
		if err != nil {
			return err
		}
		actors := withNames(ancestors, c.Caller.Account)
		return a.records.Provisioning.Update(ctx, lease, account.Name, func(p *credential.Provisioning) {
			if !p.Describes(account) {
				*p = credential.Provisioning{Account: account.Name, Created: account.Created}
			}
			if created {
				p.Creators = actors
			} else {
				p.PasswordSetters = withNames(p.PasswordSetters, actors...)
			}
		})
	}))
}

// provisionedBy returns the other accounts that an account has created or whose password it has set. A later
// password does not remove an entry, because anyone who knew the earlier one could have chosen it.
func (a *Manager) provisionedBy(ctx context.Context, name string) ([]accessapi.ProvisionedAccount, error) {
	accounts, err := a.env.Store.ListAccounts(ctx)
	if err != nil || name == "" {
		return nil, err
	}
	records, err := a.records.Provisioning.All(ctx)
	if err != nil {
		return nil, err
	}
	entries, err := a.auditedProvisioning(ctx, name)
	var out []accessapi.ProvisionedAccount
	for _, account := range accounts {
		var p credential.Provisioning
		if i := slices.IndexFunc(records, func(p credential.Provisioning) bool { return p.Describes(account) }); i >= 0 {
			p = records[i]
		}
		audited := func(action string) bool {
			return slices.ContainsFunc(entries["account/"+account.Name], func(e odb.AuditEntry) bool { return e.Action == action && !e.At.Before(account.Created) })
		}
		one := accessapi.ProvisionedAccount{
			Name: account.Name, Role: account.Role, Disabled: account.Disabled,
			Created:     slices.Contains(p.Creators, name) || audited("createAccount"),
			PasswordSet: slices.Contains(p.PasswordSetters, name) || audited("updateAccount"),
		}
		if account.Name != name && (one.Created || one.PasswordSet) {
			out = append(out, one)
		}
	}
	return out, err
}

// auditedProvisioning returns an actor's account creations and password changes by subject. Earlier releases
// record them only in the audit log.
func (a *Manager) auditedProvisioning(ctx context.Context, actor string) (map[string][]odb.AuditEntry, error) {
	found := map[string][]odb.AuditEntry{}
	for action, detail := range map[string]string{"createAccount": "", "updateAccount": "password true"} {
		err := a.scanAudit(ctx, odb.AuditQuery{Actor: actor, Action: action}, func(e odb.AuditEntry) bool {
			if strings.Contains(e.Detail, detail) {
				found[e.Subject] = append(found[e.Subject], e)
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// findCreators searches the audit log for tokens, by ID, that an earlier release created.
func (a *Manager) findCreators(ctx context.Context, tokens map[string]*accessapi.Token) error {
	if len(tokens) == 0 {
		return nil
	}
	return a.scanAudit(ctx, odb.AuditQuery{Action: "createToken"}, func(e odb.AuditEntry) bool {
		for word := range strings.FieldsSeq(strings.ReplaceAll(e.Detail, ",", " ")) {
			if t := tokens[word]; t != nil {
				t.CreatedBy = e.Actor
				delete(tokens, word)
			}
		}
		return len(tokens) > 0
	})
}

// scanAudit visits the successful actions that match q, newest first, until visit returns false.
func (a *Manager) scanAudit(ctx context.Context, q odb.AuditQuery, visit func(odb.AuditEntry) bool) error {
	q.Outcome, q.Limit = odb.AuditDone, 1000
	for {
		entries, err := a.env.Store.ListAudit(ctx, q)
		for _, e := range entries {
			q.Before = e.Seq
			if !visit(e) {
				return nil
			}
		}
		if err != nil || len(entries) < q.Limit {
			return err
		}
	}
}
