package topics

import (
	"context"

	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// deletionsSearched is how many revisions of channels are searched for the deletion of one.
const deletionsSearched = 100

// NameDeleted adds the former names of deleted channels, as far as the history shows them.
func NameDeleted(ctx context.Context, history func(context.Context, odb.HistoryQuery) ([]odb.Revision, error), all []topicapi.Subscription) {
	unnamed := map[string]*topicapi.Subscription{}
	for i, s := range all {
		if s.Channel == "" {
			unnamed[s.ID] = &all[i]
		}
	}
	if len(unnamed) == 0 {
		return
	}
	revisions, err := history(ctx, odb.HistoryQuery{Kind: "channel", Limit: deletionsSearched})
	if err != nil {
		return // the IDs still identify them
	}
	for _, r := range revisions {
		for _, e := range r.Changes {
			if s := unnamed[e.ID]; s != nil && e.Op == odb.Delete {
				s.FormerChannel, s.DeletedIn = e.Name, r.Revision
				delete(unnamed, e.ID)
			}
		}
	}
}
