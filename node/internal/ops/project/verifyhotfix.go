package project

import (
	"context"
	"maps"
	"slices"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// addHotfixes finds the local changes that override a promoted value which has not passed. Calls on
// this cluster cannot verify that value, but the next cluster of a rollout receives it.
func (s *Scope) addHotfixes(ctx context.Context, h History, j Journal, v Verifications) error {
	s.records = j.countWhile(func(r journalRecord) bool { return r.Revision <= s.Started })
	s.local = s.Revision.Revision != 0 && !slices.Contains(j.promotions(), s.Revision.Revision)
	now, settled := j.At(s.Snapshot.Revision()), j.fold(func(r journalRecord) bool { return r.number < v.Records })
	drift := slices.DeleteFunc(merge.Drift(s.Snapshot, now).Items, func(d promotionapi.DriftItem) bool { return d.Op == odb.Rename })
	if len(drift) == 0 {
		return nil
	}
	if i := slices.IndexFunc(drift, func(d promotionapi.DriftItem) bool { return !samePromoted(d, settled, now) }); i >= 0 {
		s.hotfix = drift[i].Kind + "/" + drift[i].Name
	}
	hotfixed := map[int64]bool{}
	for _, f := range v.Failures {
		if !f.Cleared.IsZero() {
			continue
		}
		if _, read := hotfixed[f.Revision]; !read {
			rev, err := h.Revision(ctx, f.Revision)
			if err != nil {
				return err
			}
			before, after := j.At(f.Revision-1), j.Committed(f.Revision)
			hotfixed[f.Revision] = slices.ContainsFunc(drift, func(d promotionapi.DriftItem) bool {
				return !samePromoted(d, before, after) && samePromoted(d, after, now) && changesItem(rev, d)
			})
		}
		if d, exists := s.defs[f.ID]; exists && hotfixed[f.Revision] {
			sub := s.subjects[d.Key()]
			sub.hotfixed = true
			if !s.local {
				sub.revision = f.Revision
			}
			s.subjects[d.Key()] = sub
		}
	}
	return nil
}

// samePromoted reports whether two sets of origins agree on what a local change overrides.
func samePromoted(d promotionapi.DriftItem, a, b merge.Origins) bool {
	key := merge.Key{Source: d.Source, ID: d.TargetID}
	fields := func(all merge.Origins) map[string]string {
		own := maps.Clone(all[key].Fields)
		maps.DeleteFunc(own, func(pointer, _ string) bool { return d.Field != "" && merge.FieldName(pointer) != d.Field })
		return own
	}
	return a[key].Key == b[key].Key && maps.Equal(fields(a), fields(b))
}

// changesItem reports whether a revision changed the field, definition or package of an item.
func changesItem(rev odb.Revision, d promotionapi.DriftItem) bool {
	return slices.ContainsFunc(rev.Changes, func(e odb.LogEntry) bool {
		return slices.Contains(changedPackages(e), d.TargetID) || merge.TargetID(e.Kind, e.Name, e.ID) == d.TargetID && touches(e, d.Field)
	})
}
