package project

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/odb"
)

// addFailures includes the failures whose version is active, even if another version has passed in between.
func (s *Scope) addFailures(ctx context.Context, h History, failures []failure) error {
	s.failing = map[failureKey]bool{}
	active, expired := map[int64]map[string]int64{}, map[int64]bool{}
	for _, f := range failures {
		d, exists := s.defs[f.ID]
		if !exists {
			continue
		}
		if _, read := active[f.Revision]; !read {
			rev, err := h.Revision(ctx, f.Revision)
			if err != nil {
				return err
			}
			active[f.Revision], expired[f.Revision] = s.activatedBy(rev), rev.Revision == 0
		}
		sub, open, revision := s.subjects[d.Key()], f.Cleared.IsZero(), active[f.Revision][d.Key()]
		if open && expired[f.Revision] && d.Revision <= f.Revision {
			revision = f.Revision
		}
		if revision != 0 && !f.Passed {
			s.failing[f.key()], open = true, true
			sub.revision, sub.failed, sub.calls = revision, true, max(sub.calls, f.Calls)
		}
		if open || s.Revision.At.Sub(f.Cleared) <= BaselinePeriod+time.Minute {
			sub.baseline = &f.Baseline
		}
		sub.required = sub.required || open
		sub.recovered = instant.Latest(sub.recovered, f.Cleared)
		s.subjects[d.Key()] = sub
	}
	return nil
}

// activatedBy maps each key that a revision still affects to the revision to revert: that one, or a
// later one that set its values again.
func (s *Scope) activatedBy(rev odb.Revision) map[string]int64 {
	changes, keys := s.active(rev)
	revisions, set := map[string]int64{}, map[string][]odb.FieldDiff{}
	for _, key := range keys {
		revisions[key] = rev.Revision
	}
	for _, e := range changes {
		set[e.Kind+"/"+e.Name] = odb.Diff(e.Before, e.After)
	}
	for _, later := range s.included {
		if len(keys) == 0 || later.Revision <= rev.Revision {
			continue
		}
		repeated := slices.DeleteFunc(slices.Clone(later.Changes), func(e odb.LogEntry) bool { return !setsAny(e, set[e.Kind+"/"+e.Name]) })
		for _, key := range Affected(repeated, s.Needs) {
			if revisions[key] != 0 {
				revisions[key] = max(revisions[key], later.Revision)
			}
		}
	}
	return revisions
}

// Preview is [promote.After] with the IDs and revisions by which failures are matched.
func Preview(now *odb.Snapshot, planned []odb.PlannedChange) *odb.Snapshot {
	ids := map[string]string{}
	for _, p := range planned {
		d, _ := now.Get(p.Kind, p.Name)
		if p.Op != odb.Delete {
			ids[p.Kind+"/"+cmp.Or(p.NewName, p.Name)] = cmp.Or(p.ID, d.ID)
		}
	}
	defs := slices.Collect(promote.After(now, planned).All())
	for i, d := range defs {
		if id, changed := ids[d.Key()]; changed {
			defs[i].ID, defs[i].Revision = id, now.Revision()+1
		}
	}
	next, _ := odb.NewSnapshot(now.Revision()+1, defs) //nolint:errcheck // only definitions of a newer release can be unreadable
	return next
}

// Reactivated returns a warning for each failed revision that is active in s, but not in before.
func (s *Scope) Reactivated(before *Scope, reverts bool) (warnings []string) {
	format := "this restores changes of revision %d, whose verification failed"
	if reverts {
		format += "; revert %[1]d too"
	}
	for f := range s.failing {
		if !before.failing[f] {
			warnings = append(warnings, fmt.Sprintf(format, f.revision))
		}
	}
	slices.Sort(warnings)
	return slices.Compact(warnings)
}
