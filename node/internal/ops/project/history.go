package project

import (
	"cmp"
	"context"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

// The part of the history that is searched.
const historyPage, historyPages = 50, 100

// History reads revisions, as [odb.Definitions] does.
type History func(ctx context.Context, q odb.HistoryQuery) ([]odb.Revision, error)

// Revision returns one revision, or the zero value if it is not in the history.
func (h History) Revision(ctx context.Context, number int64) (odb.Revision, error) {
	revisions, err := h(ctx, odb.HistoryQuery{After: max(0, number-1), Oldest: true, Limit: 1})
	if err != nil || len(revisions) == 0 || revisions[0].Revision != number {
		return odb.Revision{}, err
	}
	return revisions[0], nil
}

// each visits the recent revisions, newest first, until visit returns false.
func (h History) each(ctx context.Context, before int64, visit func(odb.Revision) bool) error {
	for range historyPages {
		revisions, err := h(ctx, odb.HistoryQuery{Before: before, Limit: historyPage})
		if err != nil || len(revisions) == 0 {
			return err
		}
		for _, r := range revisions {
			before = r.Revision
			if !visit(r) {
				return nil
			}
		}
	}
	return nil
}

// Annotate adds the former names and the last deletion to the source of a complete export.
func (h History) Annotate(ctx context.Context, source *projectapi.ProjectSource, omit func(kind string) bool) error {
	keys := make(map[string]string, len(source.Definitions))
	for key, d := range source.Definitions {
		keys[d.ID] = key
	}
	claimed := map[string]bool{} // a name belongs to the definition that had it last
	return h.each(ctx, source.Revision+1, func(r odb.Revision) bool {
		for _, e := range r.Changes {
			if e.Op != odb.Delete && e.Op != odb.Rename || omit(e.Kind) {
				continue
			}
			former := e.Kind + "/" + cmp.Or(e.OldName, e.Name)
			_, inUse := source.Definitions[former]
			if e.Op == odb.Delete {
				source.LastDeletion = max(source.LastDeletion, r.Revision)
			} else if d, exists := source.Definitions[keys[e.ID]]; exists && !inUse && !claimed[former] {
				d.FormerNames = append(d.FormerNames, e.OldName)
				source.Definitions[keys[e.ID]] = d
			}
			claimed[former] = true
		}
		return true
	})
}

// Renamed maps each former KIND/NAME to the ID of the definition that had it last, up to a revision.
func (h History) Renamed(ctx context.Context, revision int64) (map[string]string, error) {
	ids := map[string]string{}
	return ids, h.each(ctx, revision+1, func(r odb.Revision) bool {
		for _, e := range r.Changes {
			if former := e.Kind + "/" + cmp.Or(e.OldName, e.Name); ids[former] == "" && (e.Op == odb.Rename || e.Op == odb.Delete) {
				ids[former] = e.ID
			}
		}
		return true
	})
}
