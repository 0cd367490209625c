package project

import (
	"slices"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/promotionapi"
)

// originStep is what one promotion did to one origin.
type originStep struct {
	revision      int64
	before, after merge.Origin
}

// Reverted lists the revisions of the promotions that a revert or rollback has undone, oldest first.
func (j Journal) Reverted() []int64 {
	reverted, _ := j.Undone()
	return reverted
}

// Undone is [Journal.Reverted], and also lists the promotions that were undone but are active again.
func (j Journal) Undone() (reverted, reapplied []int64) {
	all, steps := merge.Origins{}, map[merge.Key][]originStep{}
	previous := map[int64]int64{} // by promotion, the latest one from its source at that time
	undone := map[int64]bool{}    // reverting an earlier promotion restores its origins, but not the source's entry
	for _, r := range j.records {
		isPromotion := r.isPromotion()
		for key, next := range r.changes() {
			switch {
			case !isPromotion:
				markUndone(undone, steps[key], all[key], next)
			case next.Applied.Revision == r.Revision:
				previous[r.Revision] = all[key].Applied.Revision
			default:
				steps[key] = append(steps[key], originStep{r.Revision, all[key], next})
			}
			all[key] = next
		}
	}
	active := map[int64]bool{}
	for _, o := range all {
		for revision := o.Applied.Revision; revision != 0 && !active[revision]; revision = previous[revision] {
			active[revision] = true
		}
	}
	for _, revision := range j.promotions() {
		if isUndone, wasUndone := undone[revision]; isUndone || !active[revision] {
			reverted = append(reverted, revision)
		} else if wasUndone {
			reapplied = append(reapplied, revision)
		}
	}
	return reverted, reapplied
}

// changes returns the origins that a record sets, and the zero value for those that it removes.
func (r *journalRecord) changes() merge.Origins {
	out := merge.Origins{}
	for _, key := range r.Remove {
		out[key] = merge.Origin{}
	}
	for _, o := range r.Set {
		out[o.Key] = o
	}
	return out
}

// markUndone finds the newest step that a change of an origin undoes or repeats.
func markUndone(undone map[int64]bool, steps []originStep, from, to merge.Origin) {
	for _, s := range slices.Backward(steps) {
		undoes := s.after.Equal(from) && s.before.Equal(to)
		if undoes || s.before.Equal(from) && s.after.Equal(to) {
			undone[s.revision] = undoes
			return
		}
	}
}

// Superseded reports whether a promotion was undone before a later one. What resembles its changes
// then belongs to the later one.
func (j Journal) Superseded(revision int64) bool {
	for i, r := range slices.Backward(j.records) {
		if r.isPromotion() {
			return slices.Contains(Journal{j.records[:i]}.Reverted(), revision) && slices.Contains(j.Reverted(), revision)
		}
	}
	return false
}

// RevisionsOf lists the revisions at which the origin of a changed definition or package was written, newest first.
func (j Journal) RevisionsOf(item promotionapi.DriftItem) (revisions []int64) {
	isOrigin := func(o merge.Origin) bool { return o.ID == item.TargetID || o.Kind == item.Kind && o.Name == item.Name }
	for _, r := range slices.Backward(j.records) {
		if slices.ContainsFunc(r.Set, isOrigin) {
			revisions = append(revisions, r.Revision)
		}
	}
	return slices.Compact(revisions)
}
