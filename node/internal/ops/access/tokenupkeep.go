package access

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// Run confirms sign-ins after an ODB outage and stores the last use of tokens, until ctx is canceled. It does not
// access the ODB while nobody uses the API.
func (a *Manager) Run(ctx context.Context) error {
	const storeEvery = 60 // rounds
	for round := 1; backoff.Sleep(ctx, time.Second); round++ {
		if a.cfg.Away() {
			continue
		}
		err := a.ConfirmOutageSignIns(ctx)
		if err == nil && round%storeEvery == 0 {
			err = a.StoreUsage(ctx)
		}
		if odb.KindOf(err) != odb.Unavailable { // the link reports outages
			a.warnUnrecorded(ctx, err)
		}
	}
	return nil
}

// ConfirmOutageSignIns checks the sign-ins that were accepted during an ODB outage, and stores or ends them.
func (a *Manager) ConfirmOutageSignIns(ctx context.Context) error {
	for _, x := range a.sessions.pending() {
		err := credential.Exclusive(ctx, a.env.Store, func(ctx context.Context, _ odb.Lease) error { return a.confirmOutageSignIn(ctx, x) })
		if err != nil {
			return err
		}
	}
	return nil
}

// NoteUse buffers the time and address of the use of a token.
func (a *Manager) NoteUse(c *endpoint.Call, id string) {
	if id != "" {
		a.usage.Note(id, credential.Use{At: a.env.Now().UTC(), Address: c.Addr()})
	}
}

// StoreUsage writes the buffered uses that are due, and then deletes expired sessions and obsolete records.
func (a *Manager) StoreUsage(ctx context.Context) error {
	due := a.usage.Due(a.env.Now())
	if len(due) == 0 {
		return nil
	}
	return credential.Exclusive(ctx, a.env.Store, func(ctx context.Context, lease odb.Lease) error {
		for id, use := range due {
			err := a.records.Details.Update(ctx, lease, id, func(d *credential.Details) { d.ID, d.LastUse = id, a.usage.Latest(id, d.LastUse, a.env.Now()) })
			if err != nil {
				return err
			}
			a.usage.Stored(id, use, a.env.Now())
		}
		return a.pruneCredentials(ctx, lease)
	})
}

func (a *Manager) pruneCredentials(ctx context.Context, lease odb.Lease) error {
	all, err := a.credentials(ctx)
	if err != nil {
		return err
	}
	live := map[string]bool{}
	for _, t := range all {
		live[t.ID] = t.Kind == accessapi.TokenAccess || !a.expired(t)
	}
	sessions := slices.DeleteFunc(all, func(t accessapi.Token) bool {
		return live[t.ID] || t.Kind != accessapi.TokenSession && t.Kind != accessapi.TokenOutage
	})
	if err := a.deleteCredentials(ctx, sessions); err != nil {
		return err
	}
	accounts, err := a.env.Store.ListAccounts(ctx)
	if err != nil {
		return err
	}
	return a.records.Prune(ctx, lease, live, accounts, a.env.Now())
}
