package level

import (
	"context"
	"encoding/json"
	"slices"

	"signalbox.internal/odb"
)

// SpecBefore returns a function that looks up the stored spec that a definition had when the first member
// announced this release. It returns nil if the definition was created later, or has not changed since.
func SpecBefore(store HistoryStore) func(context.Context, odb.Definition) (json.RawMessage, error) {
	return func(ctx context.Context, d odb.Definition) (json.RawMessage, error) {
		since, err := firstAnnounced(ctx, store, isUpgraded)
		if err != nil || since.IsZero() {
			return nil, err
		}
		revisions, err := store.History(ctx, odb.HistoryQuery{Kind: d.Kind, Name: d.Name})
		if err != nil {
			return nil, err
		}
		var spec json.RawMessage // before the oldest later change
		for _, r := range revisions {
			if r.At.Before(since) {
				break
			}
			for _, change := range slices.Backward(r.Changes) {
				if change.ID == d.ID {
					spec = change.Before
				}
			}
		}
		return spec, nil
	}
}
