package project

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// BaselinePeriod is the time before a change with which its calls are compared.
const BaselinePeriod = 15 * time.Minute

const (
	maxBaselineAge = 24 * time.Hour
	maxUnverified  = 100 // the newest promotions that a verification includes
)

// Scope is what a verification counts: a revision, and the active changes that have failed or were
// never verified. The next cluster of a rollout receives those too.
type Scope struct {
	Revision odb.Revision // zero if nothing was promoted
	Started  int64        // the newest revision when counting started
	Snapshot *odb.Snapshot
	Needs    map[string][]string
	Work     Work

	defs       map[string]odb.Definition // by target ID
	ids        map[string]string         // target IDs by key
	changed    map[string]bool           // keys of the definitions whose changes are verified
	subjects   map[string]subject
	own        []string            // the keys that Revision affects
	unverified [][]string          // those of each other promotion, and of each package that it changed
	included   []odb.Revision      // Revision and those promotions, with the changes that are verified
	failing    map[failureKey]bool // the failures whose version is active

	local   bool   // Revision is no promotion, so hotfixes do not affect its result
	hotfix  string // the key of a local change that overrides an unverified value, if any
	records int64  // of the journal, up to Started
}

// subject is the state of a service, channel, workflow or integration.
type subject struct {
	revision  int64                      // that affects it; 0 if it is not counted
	failed    bool                       // that revision has failed before
	calls     int64                      // the successful calls that outweigh that failure
	hotfixed  bool                       // a local change overrides a promotion that has failed
	required  bool                       // another version has failed, and none has passed since
	since     time.Time                  // its first change that has not passed
	baseline  *promotionapi.CallOutcomes // from before a failure
	recovered time.Time                  // when its last failure was cleared
}

// Load completes a scope whose exported fields are set.
func (s *Scope) Load(ctx context.Context, h History, j Journal, v Verifications) error {
	s.defs, s.ids, s.changed, s.subjects = map[string]odb.Definition{}, map[string]string{}, map[string]bool{}, map[string]subject{}
	for d := range s.Snapshot.All() {
		id := merge.TargetID(d.Kind, d.Name, d.ID)
		s.defs[id], s.ids[d.Key()] = d, id
	}
	s.addWork()
	s.own = Affected(s.Revision.Changes, s.Needs)
	s.add(s.Revision, s.Revision.Changes, s.own)
	open := slices.DeleteFunc(j.promotions(), func(n int64) bool { return n <= v.Settled || n > s.Started || n == s.Revision.Revision })
	for _, number := range open[max(0, len(open)-maxUnverified):] {
		rev, err := h.Revision(ctx, number)
		if err != nil {
			return err
		}
		changes, keys := s.active(rev)
		s.unverified = slices.AppendSeq(append(s.unverified, keys), maps.Values(servicesByPackage(changes)))
		s.add(rev, changes, keys)
	}
	if err := s.addAdopted(ctx, h, j, v); err != nil {
		return err
	}
	if err := s.addFailures(ctx, h, v.Failures); err != nil {
		return err
	}
	return s.addHotfixes(ctx, h, j, v)
}

// add includes changes of a revision and the keys that they affect.
func (s *Scope) add(rev odb.Revision, changes []odb.LogEntry, keys []string) {
	s.included = append(s.included, odb.Revision{Revision: rev.Revision, Changes: changes})
	for _, e := range changes {
		s.changed[e.Kind+"/"+e.Name] = true
	}
	for _, key := range keys {
		sub := s.subjects[key]
		sub.revision = max(sub.revision, rev.Revision)
		s.subjects[key] = sub
	}
	for _, key := range Affected(rev.Changes, s.Needs) { // a replaced version is no baseline either
		if sub := s.subjects[key]; s.Revision.At.Sub(rev.At) < maxBaselineAge && (sub.since.IsZero() || rev.At.Before(sub.since)) {
			sub.since = rev.At
			s.subjects[key] = sub
		}
	}
}

// servicesByPackage returns the keys of the services that get new code.
func servicesByPackage(changes []odb.LogEntry) map[string][]string {
	services := map[string][]string{}
	for _, e := range changes {
		if len(changedPackages(e)) == 0 {
			continue
		}
		if name := codeOf(e.After).Package; name != "" {
			services[name] = append(services[name], e.Kind+"/"+e.Name)
		}
	}
	return services
}

// active returns the changes of a revision that still apply, under their current names, and the
// keys that they affect. A service whose code was replaced since is omitted, with its channels.
func (s *Scope) active(rev odb.Revision) (changes []odb.LogEntry, keys []string) {
	var replaced []odb.LogEntry
	for _, e := range rev.Changes {
		d, exists := s.defs[merge.TargetID(e.Kind, e.Name, e.ID)]
		switch {
		case e.Op == odb.Delete && s.ids[e.Kind+"/"+e.Name] == "":
			changes = append(changes, e)
		case e.Op == odb.Delete, !exists:
		case len(changedPackages(e)) > 0 && codeOf(d.Spec) != codeOf(e.After):
			replaced = append(replaced, e)
		case stillApplies(e, d):
			e.Name = d.Name
			changes = append(changes, e)
		}
	}
	omitted := Affected(replaced, s.Needs)
	return changes, slices.DeleteFunc(Affected(changes, s.Needs), func(key string) bool {
		_, found := slices.BinarySearch(omitted, key)
		return found
	})
}

// stillApplies reports whether a definition has any of the values that a change set.
func stillApplies(e odb.LogEntry, now odb.Definition) bool {
	if e.Op == odb.Create || e.Op == odb.Rename && now.Name != e.OldName {
		return true
	}
	return setsAny(e, odb.Diff(e.Before, now.Spec)) // secrets are masked, so re-encryption does not count as a new value
}

// setsAny reports whether a change sets any of the new values in diffs.
func setsAny(e odb.LogEntry, diffs []odb.FieldDiff) bool {
	return slices.ContainsFunc(odb.Diff(e.Before, e.After), func(set odb.FieldDiff) bool {
		return slices.ContainsFunc(diffs, func(d odb.FieldDiff) bool { return d.Pointer == set.Pointer && bytes.Equal(d.After, set.After) })
	})
}

// ChangedAgain says why successful calls may not verify the values that Revision set; empty if they do.
func (s *Scope) ChangedAgain() string {
	for _, e := range s.Revision.Changes {
		d, exists := s.Snapshot.Get(e.Kind, e.Name)
		// A client changes its own definition when it subscribes.
		edited := e.Op != odb.Delete && e.Kind != "pubsub" && d.Revision != s.Revision.Revision
		if edited && (!exists || overwritten(e, d)) {
			return e.Kind + "/" + e.Name + " was changed again after this revision"
		}
	}
	return ""
}

// overwritten reports whether a definition has lost any of the values that a change set.
func overwritten(e odb.LogEntry, now odb.Definition) bool {
	set := odb.Diff(e.Before, e.After)
	return slices.ContainsFunc(odb.Diff(e.After, now.Spec), func(later odb.FieldDiff) bool {
		return e.Op == odb.Create || slices.ContainsFunc(set, func(d odb.FieldDiff) bool {
			return strings.HasPrefix(d.Pointer+"/", later.Pointer+"/") || strings.HasPrefix(later.Pointer, d.Pointer+"/")
		})
	})
}

// Keys returns the services, channels, workflows and integrations that are counted, sorted.
func (s *Scope) Keys() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.subjects)), func(key string) bool { return s.subjects[key].revision == 0 })
}

// Changed reports whether a change of a definition is being verified.
func (s *Scope) Changed(key string) bool { return s.changed[key] }

// Baseline returns the calls of each service and channel before its first change that has not passed. The period ends
// before that change's minute, so a version is compared neither with itself nor with a broken predecessor.
func (s *Scope) Baseline(count func(from, to time.Time) (map[string]promotionapi.CallOutcomes, error)) (baseline map[string]promotionapi.CallOutcomes, err error) {
	baseline = map[string]promotionapi.CallOutcomes{}
	periods := map[int64]map[string]promotionapi.CallOutcomes{}
	for _, key := range slices.DeleteFunc(s.Keys(), IsWork) {
		sub := s.subjects[key]
		if sub.baseline != nil {
			baseline[key] = *sub.baseline
			continue
		}
		if sub.since.IsZero() {
			sub.since = s.Revision.At
		}
		end := sub.since.Truncate(time.Minute)
		if periods[end.Unix()] == nil {
			if periods[end.Unix()], err = count(end.Add(-BaselinePeriod), end); err != nil {
				return nil, err
			}
		}
		baseline[key] = periods[end.Unix()][key]
	}
	return baseline, nil
}
