package project

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

const maxFailures = 2000 // so that the record fits one cursor entry; the oldest are dropped

// Verifications is what a cluster stores about earlier verifications, as JSON in one cursor entry.
type Verifications struct {
	Settled  int64     `json:"settled"`            // the promotions up to this revision have passed or were accepted
	Records  int64     `json:"records,omitempty"`  // likewise, this many records of the journal, some of which have no revision
	Failures []failure `json:"failures,omitempty"` // oldest first

	stored odb.CursorEntry
}

// failure is an item of a verification that failed. It outlives a revert or a fix, which can be undone.
type failure struct {
	ID       string                    `json:"id"` // see [merge.TargetID]; for [Work], its key
	Revision int64                     `json:"revision"`
	Baseline promotionapi.CallOutcomes `json:"baseline"`
	Cleared  time.Time                 `json:"cleared,omitzero"` // when any version passed or was accepted
	Passed   bool                      `json:"passed,omitempty"` // the version that failed has passed since
	Calls    int64                     `json:"calls,omitempty"`  // the successful calls that this version needs to pass
}

type failureKey struct {
	id       string
	revision int64
}

func (f failure) key() failureKey { return failureKey{f.ID, f.Revision} }

// callsToOutweigh returns the length of a run of successes that a version with these outcomes
// produces less than once in 100 attempts. Laplace's estimate allows for small samples.
func callsToOutweigh(c promotionapi.CallOutcomes) int64 {
	return int64(math.Ceil(math.Log(0.01) / math.Log(float64(c.Succeeded+1)/float64(total(c)+2))))
}

// ReadVerifications reads the record; a cluster without one has the zero value.
func ReadVerifications(ctx context.Context, store CursorReader) (v Verifications, err error) {
	entries, err := smallstate.Verifications.Page(ctx, store, "", 1)
	if err == nil && len(entries) > 0 {
		v.stored = entries[0]
		err = json.Unmarshal(v.stored.Value, &v)
	}
	if err != nil {
		return v, fmt.Errorf("read the record of verifications: %w", err)
	}
	return v, nil
}

// Write returns the write that replaces the record that was read, or nil if it is unchanged.
// revision is the newest one.
func (v *Verifications) Write(revision int64) *odb.JournalWrite {
	value, _ := json.Marshal(v) //nolint:errcheck // plain data
	if bytes.Equal(value, v.stored.Value) || v.stored.Key == "" && v.Settled == 0 && len(v.Failures) == 0 {
		return nil
	}
	number, _ := strconv.ParseInt(v.stored.Key, 10, 64) //nolint:errcheck // 0 before the first write
	w := &odb.JournalWrite{Cursor: smallstate.Verifications.Name(), Revision: revision, Last: v.stored.Key, Insert: []odb.CursorEntry{{Key: fmt.Sprintf("%012d", number+1), Value: value}}}
	if w.Last != "" {
		w.Delete = []string{w.Last}
	}
	return w
}

// Accept discards the active failures and the unverified promotions up to a revision, and the promotions
// without changes that follow it, which are verified under its number.
func (v *Verifications) Accept(s *Scope, j Journal, revision int64, now time.Time) {
	v.Records = max(v.Records, j.countWhile(func(r journalRecord) bool { return r.Revision <= revision || !r.isPromotion() }))
	v.Settled = max(v.Settled, revision)
	v.Failures = slices.DeleteFunc(v.Failures, func(f failure) bool { return f.Revision <= revision && s.failing[f.key()] })
	for i, f := range v.Failures {
		if f.Revision <= revision && f.Cleared.IsZero() {
			v.Failures[i].Cleared = now.UTC()
		}
	}
}

// Record adds the failures of a result. If it is final, it also records what has passed.
func (v *Verifications) Record(s *Scope, result promotionapi.CallVerification, final bool, now time.Time) {
	passed := map[string]bool{}
	for _, item := range result.Items {
		key := item.Kind + "/" + item.Name
		id := s.ids[key]
		passed[id] = final && item.Result == promotionapi.VerificationPassed && !s.subjects[key].hotfixed
		if id != "" && isFailure(item.Reason) {
			v.addFailure(failure{ID: id, Revision: item.Revision, Baseline: item.Before, Calls: callsToOutweigh(item.After)})
		}
	}
	for i, f := range v.Failures {
		if active := s.failing[f.key()]; passed[f.ID] && (active || f.Cleared.IsZero()) && f.Revision <= s.Started {
			v.Failures[i].Cleared, v.Failures[i].Passed = now.UTC(), active
		}
	}
	v.Failures = slices.DeleteFunc(v.Failures, func(f failure) bool { return f.Passed && now.Sub(f.Cleared) > maxBaselineAge })
	v.Failures = v.Failures[max(0, len(v.Failures)-maxFailures):]
	if final && result.Result == promotionapi.VerificationPassed {
		v.Settled = max(v.Settled, s.Started)
		if s.hotfix == "" {
			v.Records = max(v.Records, s.records)
		}
	}
}

func (v *Verifications) addFailure(f failure) {
	i := slices.IndexFunc(v.Failures, func(known failure) bool { return known.key() == f.key() })
	if i < 0 {
		v.Failures = append(v.Failures, f)
		return
	}
	f.Calls = max(f.Calls, v.Failures[i].Calls)
	v.Failures[i] = f
}
