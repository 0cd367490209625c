package project

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// promotedValue is a field, definition or package that the cluster has as its source sent it.
type promotedValue struct {
	promotionapi.DriftItem
	optional bool // it was adopted by a source's first promotion, so it need not be called
}

// unverifiedValues returns what promotions have sent since the last pass, by target ID.
func (s *Scope) unverifiedValues(j Journal, v Verifications) map[string][]promotedValue {
	base, now := j.fold(func(r journalRecord) bool { return r.number < v.Records }), j.At(s.Started)
	values, sent := map[string][]promotedValue{}, map[merge.Key]bool{}
	for _, r := range j.records {
		if r.number < v.Records || r.Revision > s.Started {
			continue
		}
		promotes, added := r.Later || r.isPromotion(), merge.Origins{}
		for _, key := range r.Remove {
			sent[key] = sent[key] || promotes
		}
		for _, o := range r.Set {
			sent[o.Key] = sent[o.Key] || promotes
			if known, ok := base[o.Key]; ok && !known.Declined {
				continue
			}
			added[o.Key] = o
			if promotes && now[o.Key].Adopted {
				item := promotionapi.DriftItem{Kind: o.Kind, Name: o.Name, Op: odb.Create, TargetID: o.ID}
				values[o.ID] = append(values[o.ID], promotedValue{item, base.Latest(o.Source).ID == ""})
			}
		}
		maps.Copy(base, added)
	}
	if len(sent) == 0 {
		return nil
	}
	for _, d := range merge.Converged(s.Snapshot, base, now) {
		if sent[merge.Key{Source: d.Source, ID: d.TargetID}] {
			values[d.TargetID] = append(values[d.TargetID], promotedValue{DriftItem: d})
		}
	}
	return values
}

// addAdopted includes the promoted values that the cluster already had, such as a hotfix that was
// copied back, because they are new to the next cluster. Each counts under the revision that set it.
func (s *Scope) addAdopted(ctx context.Context, h History, j Journal, v Verifications) error {
	open := s.unverifiedValues(j, v)
	if len(open) == 0 {
		return nil
	}
	promotions := j.promotions()
	err := h.each(ctx, s.Started+1, func(rev odb.Revision) bool {
		changes, required := s.extractChanges(rev.Changes, open)
		included := rev.Revision == s.Revision.Revision || rev.Revision > v.Settled && slices.Contains(promotions, rev.Revision)
		rev.Changes = changes
		if !included {
			s.addAdoptedChanges(rev, required)
		}
		return len(open) > 0
	})
	if err != nil || len(open) == 0 {
		return err
	}
	var expired []odb.LogEntry // stands in for the changes that are no longer in the history
	for d := range s.Snapshot.All() {
		expired = append(expired, odb.LogEntry{Op: odb.Create, Kind: d.Kind, Name: d.Name, ID: d.ID, After: d.Spec})
	}
	for id, values := range open {
		if d := values[len(values)-1]; d.Op == odb.Delete {
			expired = append(expired, odb.LogEntry{Op: d.Op, Kind: d.Kind, Name: d.Name, ID: id})
		}
	}
	changes, required := s.extractChanges(expired, open)
	s.addAdoptedChanges(odb.Revision{Revision: cmp.Or(s.Revision.Revision, s.Started), At: s.Revision.At, Changes: changes}, required)
	return nil
}

func (s *Scope) addAdoptedChanges(rev odb.Revision, required []odb.LogEntry) {
	if len(rev.Changes) > 0 {
		s.unverified = slices.AppendSeq(append(s.unverified, Affected(required, s.Needs)), maps.Values(servicesByPackage(required)))
		s.add(rev, rev.Changes, Affected(rev.Changes, s.Needs))
	}
}

// extractChanges returns the entries that set open values, under their current names, and those
// among them that need calls. It removes the values from open.
func (s *Scope) extractChanges(entries []odb.LogEntry, open map[string][]promotedValue) (changes, required []odb.LogEntry) {
	remaining := map[string][]promotedValue{} // applied last, because a package has an entry for each service
	for _, e := range entries {
		own := merge.TargetID(e.Kind, e.Name, e.ID)
		var found, needsCalls bool
		for _, id := range append(changedPackages(e), own) {
			remaining[id] = slices.DeleteFunc(slices.Clone(open[id]), func(p promotedValue) bool {
				sets := touches(e, p.Field)
				found, needsCalls = found || sets, needsCalls || sets && !p.optional
				return sets
			})
		}
		e.Name = cmp.Or(s.defs[own].Name, e.Name)
		if found {
			changes = append(changes, e)
		}
		if needsCalls {
			required = append(required, e)
		}
	}
	for id, values := range remaining {
		open[id] = values
		if len(values) == 0 {
			delete(open, id)
		}
	}
	return changes, required
}
