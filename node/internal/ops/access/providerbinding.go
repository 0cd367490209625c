package access

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/identity"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/odb"
)

// providerEpochs caches the results of [Manager.providerEpoch] by provider name.
type providerEpochs struct {
	mu     sync.Mutex
	byName map[string]providerEpoch
}

type providerEpoch struct{ updated, start time.Time }

// sameProvider reports whether a provider has had its definition ID, name and issuer, and has been enabled, ever
// since a credential was issued. The history decides, so this covers tokens of earlier releases and rollbacks.
func (a *Manager) sameProvider(ctx context.Context, name string, issued time.Time) (bool, error) {
	snap := a.env.Running()
	if _, enabled := identity.Find(snap, name); !enabled {
		return false, nil
	}
	def, _ := snap.Get(identity.Kind, name)
	if !issued.Before(def.Updated) {
		return true, nil
	}
	start, err := a.providerEpoch(ctx, def)
	return err == nil && !credential.Predates(issued, start, a.env.Now()), err
}

// providerEpoch returns the time of the last change that ended a provider's sign-ins.
func (a *Manager) providerEpoch(ctx context.Context, def odb.Definition) (time.Time, error) {
	a.epochs.mu.Lock()
	defer a.epochs.mu.Unlock()
	if known := a.epochs.byName[def.Name]; known.updated.Equal(def.Updated) {
		return known.start, nil
	}
	epoch := providerEpoch{updated: def.Updated}
	for q := (odb.HistoryQuery{Kind: def.Kind, Name: def.Name, Before: def.Revision + 1, Limit: 20}); ; {
		revisions, err := a.env.Store.History(ctx, q)
		if err != nil {
			return time.Time{}, err
		}
		if i := slices.IndexFunc(revisions, func(r odb.Revision) bool { return endsSignIns(r, def.ID) }); i >= 0 {
			epoch.start = revisions[i].At
			break
		}
		if len(revisions) == 0 {
			break
		}
		q.Before = revisions[len(revisions)-1].Revision
	}
	a.epochs.byName[def.Name] = epoch
	return epoch.start, nil
}

// endsSignIns reports whether a revision created, renamed or enabled a provider, or changed its source of users.
func endsSignIns(r odb.Revision, id string) bool {
	i := slices.IndexFunc(r.Changes, func(e odb.LogEntry) bool { return e.ID == id })
	if i < 0 {
		return false
	}
	type source struct {
		Issuer     string `json:"issuer"`
		Connection string `json:"connection"`
		Enabled    bool   `json:"enabled"`
	}
	change, before, after := r.Changes[i], source{Enabled: true}, source{Enabled: true}
	if change.Op != odb.Update || json.Unmarshal(change.Before, &before) != nil || json.Unmarshal(change.After, &after) != nil {
		return true
	}
	for _, e := range r.Changes {
		if e.Op == odb.Rename && e.Kind == "outgoing" && e.OldName == before.Connection {
			before.Connection = e.Name
			break
		}
	}
	return before != after
}
