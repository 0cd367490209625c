package level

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

// storedPositions is the word in the marks of the releases that store the positions of broker channels.
const storedPositions = "t36y3s"

// Predates returns a function that reports whether a definition was created before any member stored the positions
// of broker channels. Each upgrade renews the announcements, so it can wrongly report true, as it does if the
// history no longer has the creation.
func Predates(store HistoryStore) func(context.Context, odb.Definition) (bool, error) {
	return func(ctx context.Context, d odb.Definition) (bool, error) {
		since, err := firstAnnounced(ctx, store, func(mark string) bool { return strings.Contains(mark, storedPositions) })
		if err != nil || since.IsZero() {
			return true, err
		}
		created, err := createdAt(ctx, store, d)
		return !created.After(since), err
	}
}

// firstAnnounced returns the time of the oldest announcement that matches, or zero.
func firstAnnounced(ctx context.Context, store Store, matches func(mark string) bool) (since time.Time, err error) {
	members, err := store.ListMembers(ctx)
	if err != nil {
		return since, err
	}
	for _, m := range members {
		entry, err := smallstate.MoreFeatures.For(m.ID).Read(ctx, store)
		if err != nil {
			return since, err
		}
		if matches(entry.Value) && (since.IsZero() || entry.At.Before(since)) {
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
