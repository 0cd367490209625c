package admin

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// Run confirms sign-ins after an ODB outage and stores the last use of tokens, until ctx is canceled. It does not
// access the ODB while nobody uses the API.
func (a *API) Run(ctx context.Context) error {
	const storeEvery = 60 // rounds
	for round := 1; backoff.Sleep(ctx, time.Second); round++ {
		if a.cfg.Away() {
			continue
		}
		err := a.confirmOutageSignIns(ctx)
		if err == nil && round%storeEvery == 0 {
			err = a.storeUsage(ctx)
		}
		if odb.KindOf(err) != odb.Unavailable { // the link reports outages
			a.warnUnrecorded(ctx, err)
		}
	}
	return nil
}

func (a *API) confirmOutageSignIns(ctx context.Context) error {
	for _, x := range a.sessions.pending() {
		err := credential.Exclusive(ctx, a.cfg.Store, func(ctx context.Context, _ odb.Lease) error { return a.confirmOutageSignIn(ctx, x) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *API) noteUse(c *endpoint.Call, id string) {
	if id != "" {
		a.usage.Note(id, credential.Use{At: a.cfg.Now().UTC(), Address: c.Addr()})
	}
}

// storeUsage writes the buffered uses that are due, and then deletes expired sessions and obsolete records.
func (a *API) storeUsage(ctx context.Context) error {
	due := a.usage.Due(a.cfg.Now())
	if len(due) == 0 {
		return nil
	}
	return credential.Exclusive(ctx, a.cfg.Store, func(ctx context.Context, lease odb.Lease) error {
		for id, use := range due {
			err := a.records.Details.Update(ctx, lease, id, func(d *credential.Details) { d.ID, d.LastUse = id, a.usage.Latest(id, d.LastUse, a.cfg.Now()) })
			if err != nil {
				return err
			}
			a.usage.Stored(id, use, a.cfg.Now())
		}
		return a.pruneCredentials(ctx, lease)
	})
}

func (a *API) pruneCredentials(ctx context.Context, lease odb.Lease) error {
	all, err := a.credentials(ctx)
	if err != nil {
		return err
	}
	live := map[string]bool{}
	for _, t := range all {
		live[t.ID] = t.Kind == api.TokenAccess || !a.expired(t)
	}
	sessions := slices.DeleteFunc(all, func(t api.Token) bool { return live[t.ID] || t.Kind != api.TokenSession && t.Kind != api.TokenOutage })
	if err := a.deleteCredentials(ctx, sessions); err != nil {
		return err
	}
	accounts, err := a.cfg.Store.ListAccounts(ctx)
	if err != nil {
		return err
	}
	return a.records.Prune(ctx, lease, live, accounts, a.cfg.Now())
}
