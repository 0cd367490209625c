package feature

import (
	"context"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// HistoryStore is the part of the ODB that [Predates] reads.
type HistoryStore interface {
	Store
	// History returns revisions, newest first.
	History(ctx context.Context, q odb.HistoryQuery) ([]odb.Revision, error)
}

// Predates returns a function that reports whether a definition was created before any member
// announced a capability. Each upgrade renews the announcements, so it can wrongly report true, as
// it does if the history no longer has the creation.
func Predates(store HistoryStore, capability string) func(context.Context, odb.Definition) (bool, error) {
	return func(ctx context.Context, d odb.Definition) (bool, error) {
		since, err := supportedSince(ctx, store, capability)
		if err != nil || since.IsZero() {
			return true, err
		}
		created, err := createdAt(ctx, store, d)
		return !created.After(since), err
	}
}

// supportedSince returns the time of the oldest announcement that has a capability, or zero.
func supportedSince(ctx context.Context, store Store, capability string) (since time.Time, err error) {
	members, err := store.ListMembers(ctx)
	if err != nil {
		return since, err
	}
	for _, m := range members {
		entry, err := smallstate.MoreFeatures.For(m.ID).Read(ctx, store)
		if err != nil {
			return since, err
		}
		supported := slices.Contains(strings.Fields(entry.Value), featureHash(capability))
		if supported && (since.IsZero() || entry.At.Before(since)) {
			since = entry.At
		}
	}
	return since, nil
}

// createdAt returns when a definition was created, or zero if its recent history does not show that.
func createdAt(ctx context.Context, store HistoryStore, d odb.Definition) (time.Time, error) {
	if d.Version == 1 {
		return d.Updated, nil
	}
	revisions, err := store.History(ctx, odb.HistoryQuery{Kind: d.Kind, Name: d.Name})
	for _, r := range revisions {
		if slices.ContainsFunc(r.Changes, func(c odb.LogEntry) bool { return c.ID == d.ID && c.Version == 1 }) {
			return r.At, nil
		}
	}
	return time.Time{}, err
}
