package project

import (
	"context"
	"encoding/json"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/odb"
)

// The part of the history that is searched for authors.
const historyPage, historyPages = 50, 100

// History reads revisions, as [odb.Definitions] does.
type History func(ctx context.Context, q odb.HistoryQuery) ([]odb.Revision, error)

// question asks for the last change of a field, or of anything in a definition if field is empty.
type question struct {
	field  string
	answer **api.Attribution
}

// AttributeItems sets who made the local changes among the items of a merge.
func (h History) AttributeItems(ctx context.Context, items []api.MergeItem) {
	open := map[string][]question{}
	for i, item := range items {
		if item.Cause == api.CauseTarget || item.Cause == api.CauseBoth || item.Cause == api.CauseNoOrigin {
			open[item.TargetID] = append(open[item.TargetID], question{item.Field, &items[i].Changed})
		}
	}
	h.attribute(ctx, open)
}

// AttributeDrift sets who made each change.
func (h History) AttributeDrift(ctx context.Context, items []api.DriftItem) {
	open := map[string][]question{}
	for i, item := range items {
		open[item.TargetID] = append(open[item.TargetID], question{item.Field, &items[i].Changed})
	}
	h.attribute(ctx, open)
}

// attribute answers questions, which are indexed by target ID. Authors are optional, so an error only ends the search.
func (h History) attribute(ctx context.Context, open map[string][]question) {
	q := odb.HistoryQuery{Limit: historyPage}
	for page := 0; page < historyPages && len(open) > 0; page++ {
		revisions, err := h(ctx, q)
		if err != nil || len(revisions) == 0 {
			return
		}
		for _, r := range revisions {
			q.Before = r.Revision
			by := &api.Attribution{Revision: r.Revision, At: r.At, Actor: r.Actor.Name, Reason: r.Reason}
			for _, e := range r.Changes {
				for _, id := range append(changedPackages(e), merge.TargetID(e.Kind, e.Name, e.ID)) {
					open[id] = slices.DeleteFunc(open[id], func(asked question) bool {
						if touches(e, asked.field) {
							*asked.answer = by
						}
						return *asked.answer != nil
					})
					if len(open[id]) == 0 {
						delete(open, id)
					}
				}
			}
		}
	}
}

// changedPackages returns the target IDs of the packages whose code a change replaced.
func changedPackages(e odb.LogEntry) []string {
	if e.Kind != "service" {
		return nil
	}
	var before, after struct{ Package, Hash string }
	_, _ = json.Unmarshal(e.Before, &before), json.Unmarshal(e.After, &after) // either may be absent
	if before == after {
		return nil
	}
	return []string{merge.KindPackage + "/" + before.Package, merge.KindPackage + "/" + after.Package}
}

func touches(e odb.LogEntry, field string) bool {
	if field == "" || e.Op == odb.Create {
		return true
	}
	if field == "name" {
		return e.Op == odb.Rename
	}
	return slices.ContainsFunc(odb.Diff(e.Before, e.After), func(d odb.FieldDiff) bool {
		return hasField(e.Kind, d.Pointer, field)
	})
}
