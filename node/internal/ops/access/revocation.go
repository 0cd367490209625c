package access

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/secondfactor"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/odb"
)

// Peers reaches the other nodes without the ODB; *accesssync.Sync implements it.
type Peers interface {
	secondfactor.UsedCodes
	// Changed has them reload their cached accounts and tokens.
	Changed(ctx context.Context)
}

// AnnounceChange follows a request that may have changed accounts or tokens. Otherwise, if the ODB failed now,
// other nodes would reject a new token and accept a revoked one.
func (a *Manager) AnnounceChange(c *endpoint.Call) {
	resource, _, _ := strings.Cut(strings.TrimPrefix(c.Route.Path, "/"), "/")
	changes := c.Method != http.MethodGet && c.Route.Audit != wire.AuditDenied && !c.Notes.Quiet && slices.Contains([]string{"session", "me", "claim", "accounts", "access-tokens"}, resource)
	if changes && a.cfg.Peers != nil && !a.cfg.Away() {
		a.cfg.Peers.Changed(c.Context())
	}
}

// Issue runs create unless the caller's own access has ended since the request was admitted. A concurrent
// sign-out therefore either prevents the new credential or finds it.
func (a *Manager) Issue(c *endpoint.Call, id string, create func(context.Context) error) error {
	return credential.Exclusive(c.Context(), a.env.Store, func(ctx context.Context, lease odb.Lease) error {
		if err := c.Server.Admit(c); err != nil {
			return err
		}
		if err := a.recordCreator(ctx, lease, c.Caller, id); err != nil {
			return err
		}
		return create(ctx)
	})
}

// revokeKinds deletes an account's credentials of the given kinds, except the one with the ID keep.
func (a *Manager) revokeKinds(ctx context.Context, account, keep string, kinds ...string) error {
	return credential.Exclusive(ctx, a.env.Store, func(ctx context.Context, lease odb.Lease) error {
		if keep == "" && slices.Contains(kinds, accessapi.TokenSession) {
			a.recordEvent(ctx, lease, account, func(e *credential.Events) { e.SignedOut = a.env.Now() })
		}
		all, err := a.credentials(ctx)
		if err != nil {
			return err
		}
		return a.deleteCredentials(ctx, slices.DeleteFunc(all, func(t accessapi.Token) bool {
			return t.Account != account || t.ID == keep || !slices.Contains(kinds, t.Kind) || a.expired(t)
		}))
	})
}

// revokeAfterUpdate ends what must not return if the update of an account is reversed. It also considers the
// previous state, because an earlier release may have set that without revoking anything.
func (a *Manager) revokeAfterUpdate(ctx context.Context, before odb.Account, in accessapi.UpdateAccount) error {
	var kinds []string
	disabled := in.Disabled || before.Disabled
	if disabled {
		kinds = append(kinds, accessapi.TokenRenewable)
	}
	if disabled || in.Password != nil {
		a.sessions.endAll(before.Name)
		kinds = append(kinds, accessapi.TokenSession, accessapi.TokenOutage)
	}
	if disabled || in.Role != odb.Admin || before.Role != odb.Admin {
		kinds = append(kinds, accessapi.TokenJoin)
	}
	return a.revokeKinds(ctx, before.Name, "", kinds...)
}

func (a *Manager) deleteCredentials(ctx context.Context, tokens []accessapi.Token) error {
	for _, t := range tokens {
		remove := a.env.Store.DeleteToken
		if t.Kind == accessapi.TokenJoin {
			remove = a.env.Store.DeleteJoinToken
		}
		if err := remove(ctx, t.ID); err != nil && odb.KindOf(err) != odb.NotFound {
			return err
		}
	}
	return nil
}

func (a *Manager) recordEvent(ctx context.Context, lease odb.Lease, account string, change func(*credential.Events)) {
	a.warnUnrecorded(ctx, a.records.Events.Update(ctx, lease, account, func(e *credential.Events) {
		e.Account = account
		change(e)
	}))
}

// warnUnrecorded logs a failed write of [credential.Records]. It must not prevent a revocation or a renewal,
// because such writes are rejected while a member runs a release without cursors.
func (a *Manager) warnUnrecorded(ctx context.Context, err error) {
	if err != nil {
		a.env.Log.WarnContext(ctx, "cannot record credential details", "error", err.Error())
	}
}

// CheckJoinToken deletes a join token whose creator is no longer an administrator, so that admission rejects it.
func (a *Manager) CheckJoinToken(ctx context.Context, id string) error {
	if id == "" {
		return nil
	}
	all, err := a.env.Store.ListJoinTokens(ctx)
	i := slices.IndexFunc(all, func(t odb.JoinToken) bool { return t.ID == id })
	if err != nil || i < 0 {
		return err
	}
	creator, valid, err := credential.Administrator(ctx, a.env.Store, all[i].By)
	if valid && ProviderOf(creator) != "" {
		valid, err = a.sameProvider(ctx, ProviderOf(creator), all[i].Created)
	}
	if err != nil || valid && !credential.Predates(all[i].Created, creator.Created, a.env.Now()) {
		return err
	}
	return a.deleteCredentials(ctx, []accessapi.Token{{ID: id, Kind: accessapi.TokenJoin}})
}
