package project

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// The shares of calls that may fail or be rejected beyond what the preceding period predicts.
// Rejections have more room, because clients cause them too.
const failureMargin, rejectionMargin = 0.02, 0.10

// busyCalls is the number of calls in a [BaselinePeriod] from which a service must be called to pass.
const busyCalls = 15

// Affected returns the services and channels whose calls show whether changes work, as sorted
// keys: those that are or need a changed definition, and the services of such channels and jobs.
// It includes the [Work] that needs an affected service.
func Affected(changes []odb.LogEntry, needs map[string][]string) []string {
	users := map[string][]string{}
	for user, needed := range needs {
		for _, key := range needed {
			users[key] = append(users[key], user)
		}
	}
	var queue []string
	for _, e := range changes {
		if e.Op != odb.Delete {
			queue = append(queue, e.Kind+"/"+e.Name)
		}
		if e.Op == odb.Delete || e.Op == odb.Rename { // code may still use the name
			queue = append(queue, users[e.Kind+"/"+cmp.Or(e.OldName, e.Name)]...)
		}
	}
	seen, affected := map[string]bool{}, map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		key := queue[0]
		if seen[key] {
			continue
		}
		seen[key] = true
		kind, _, _ := strings.Cut(key, "/")
		if kind == "service" || kind == "channel" || IsWork(key) {
			affected[key] = true
		}
		for _, user := range users[key] {
			// A caller's successes say nothing about a service that it did not call.
			if strings.HasPrefix(user, "channel/") || IsWork(user) || kind != "service" && kind != "job" {
				queue = append(queue, user)
			}
		}
		for _, needed := range needs[key] {
			if (kind == "channel" || kind == "job") && strings.HasPrefix(needed, "service/") {
				affected[needed] = true
				queue = append(queue, workAmong(users[needed])...)
			}
		}
	}
	return slices.Sorted(maps.Keys(affected))
}

// Readings are the calls by key that a verification compares.
type Readings struct {
	Baseline map[string]promotionapi.CallOutcomes
	// First and Second are readings of the same counters, which start one [BaselinePeriod] before First.
	// For [Work], they start at First.
	First, Second map[string]promotionapi.CallOutcomes
	Runs          map[string]Runs // of workflows, at Second
	Incomplete    string          // why successful calls prove nothing, if so
}

// Verify judges the calls between two readings. It passes if nothing failed, every busy service was
// called, and each promotion and changed package has a service that passed; a channel can accept
// messages that no service has processed yet.
func (s *Scope) Verify(r Readings) promotionapi.CallVerification {
	for key, a := range r.First {
		if b := r.Second[key]; b.Succeeded < a.Succeeded || b.Failed < a.Failed || b.Rejected < a.Rejected {
			r.Second, r.Incomplete = r.First, "statistics were lost during the verification"
		}
	}
	out := promotionapi.CallVerification{Revision: s.Revision.Revision, Result: promotionapi.VerificationPassed, Items: []promotionapi.VerifiedCalls{}}
	passed := map[string]bool{}
	for _, key := range s.Keys() {
		item := s.verifyKey(key, r)
		out.Items, passed[key] = append(out.Items, item), item.Kind == "service" && item.Result == promotionapi.VerificationPassed
	}
	hasPassed := func(keys []string) bool {
		return slices.ContainsFunc(keys, func(key string) bool { return passed[key] })
	}
	untested := map[string]bool{}
	for _, keys := range s.unverified {
		if !hasPassed(keys) {
			for _, key := range keys {
				untested[key] = true
			}
		}
	}
	details := map[string][]string{}
	for i := range out.Items {
		item := &out.Items[i]
		key := item.Kind + "/" + item.Name
		needsCalls := item.Kind == "service" && untested[key] || item.Kind != "channel" && s.subjects[key].required
		if needsCalls && item.Reason == promotionapi.ReasonNoCalls {
			item.Reason = promotionapi.ReasonEarlierUnverified
		}
		if text := cmp.Or(describeWork(*item, r.Runs[key]), s.describeCalls(*item)); text != "" {
			details[item.Reason] = append(details[item.Reason], text)
		}
	}
	details[promotionapi.ReasonNoCalls] = append(s.idlePackages(hasPassed), unprovenWork(out.Items)...)
	switch {
	case len(out.Items) == 0:
		details[promotionapi.ReasonNothingToCount] = []string{"no service or channel is affected, so there are no calls to count"}
	case r.Incomplete != "":
		details[promotionapi.ReasonIncomplete] = []string{r.Incomplete}
	case s.hotfix != "" && !s.local:
		details[promotionapi.ReasonIncomplete] = []string{s.hotfix + " was changed on this cluster, so no calls here verify the version that other clusters receive"}
	case len(s.own) > 0 && !hasPassed(s.own), !hasPassed(s.Keys()):
		details[promotionapi.ReasonNoCalls] = []string{"no affected service was called"}
	}
	return conclude(out, details)
}

// idlePackages describes the packages that Revision changed and that have not passed.
func (s *Scope) idlePackages(hasPassed func(keys []string) bool) (details []string) {
	for name, keys := range servicesByPackage(s.Revision.Changes) {
		if !hasPassed(keys) {
			details = append(details, "no service of package "+name+" was called")
		}
	}
	slices.Sort(details)
	return details
}

// conclude sets the result from the most serious reason that has details.
func conclude(out promotionapi.CallVerification, details map[string][]string) promotionapi.CallVerification {
	failures := []string{promotionapi.ReasonCallsFailed, promotionapi.ReasonRunsFailed, promotionapi.ReasonRecordsRejected, promotionapi.ReasonEarlierFailure}
	others := []string{promotionapi.ReasonNothingToCount, promotionapi.ReasonIncomplete, promotionapi.ReasonRunsUnfinished, promotionapi.ReasonSilent, promotionapi.ReasonNoCalls, promotionapi.ReasonEarlierUnverified}
	for i, reason := range slices.Concat(failures, others) {
		if len(details[reason]) > 0 {
			out.Result, out.Reason, out.Detail = promotionapi.NotVerified, reason, strings.Join(details[reason], "; ")
			if i < len(failures) {
				out.Result = promotionapi.VerificationFailed
			}
			break
		}
	}
	if isFailure(out.Reason) { // one failure must not hide another
		out.Detail = strings.Join(slices.Concat(details[promotionapi.ReasonCallsFailed], details[promotionapi.ReasonRunsFailed], details[promotionapi.ReasonRecordsRejected]), "; ")
	}
	return out
}

func (s *Scope) verifyKey(key string, r Readings) promotionapi.VerifiedCalls {
	a, b, sub := r.First[key], r.Second[key], s.subjects[key]
	item := promotionapi.VerifiedCalls{
		Revision: sub.revision, Before: r.Baseline[key],
		After: promotionapi.CallOutcomes{Succeeded: b.Succeeded - a.Succeeded, Failed: b.Failed - a.Failed, Rejected: b.Rejected - a.Rejected},
	}
	item.Kind, item.Name, _ = strings.Cut(key, "/")
	outweighed := item.After.Succeeded >= max(1, sub.calls) && r.Incomplete == "" && max(sub.revision, s.defs[s.ids[key]].Revision) <= s.Started
	item.Result = judge(item.Before, item.After)
	if IsWork(key) {
		item.Result, item.Reason = judgeWork(item, r.Runs[key])
		outweighed = outweighed && item.Result == promotionapi.VerificationPassed
	}
	switch {
	case item.Result == promotionapi.VerificationFailed:
		item.Reason = cmp.Or(item.Reason, promotionapi.ReasonCallsFailed)
	case sub.hotfixed && !s.local, sub.failed && !outweighed:
		item.Result, item.Reason = promotionapi.VerificationFailed, promotionapi.ReasonEarlierFailure
	case item.Result == promotionapi.VerificationPassed, item.Reason != "":
	case item.Kind == "service" && max(total(item.Before), total(a)) >= busyCalls:
		item.Reason = promotionapi.ReasonSilent
	default:
		item.Reason = promotionapi.ReasonNoCalls
	}
	return item
}

// describeCalls says why an item prevents a pass; empty if it does not.
func (s *Scope) describeCalls(item promotionapi.VerifiedCalls) string {
	switch key := item.Kind + "/" + item.Name; item.Reason {
	case promotionapi.ReasonCallsFailed:
		return fmt.Sprintf("%s: %d of %d calls failed or were rejected", key, item.After.Failed+item.After.Rejected, total(item.After))
	case promotionapi.ReasonEarlierFailure:
		if s.subjects[key].hotfixed {
			return fmt.Sprintf("%s failed with revision %d: %s; copy the hotfix back and promote again", key, item.Revision, merge.HotfixDetail)
		}
		return fmt.Sprintf("%s failed with revision %d, which is still active, and has not passed since (successful %s required: %d)", key, item.Revision, unitOf(item.Kind), max(1, s.subjects[key].calls))
	case promotionapi.ReasonSilent:
		return key + " was busy before, but has had no calls since"
	case promotionapi.ReasonEarlierUnverified:
		if IsWork(key) {
			return key + " has an earlier change that has not passed, and has had no successful " + unitOf(item.Kind)
		}
		return key + " has an earlier change that has not passed, and was not called"
	}
	return ""
}

func total(c promotionapi.CallOutcomes) int64 { return c.Succeeded + c.Failed + c.Rejected }

func judge(before, after promotionapi.CallOutcomes) string {
	switch {
	case total(after) == 0:
		return promotionapi.NotVerified
	case after.Succeeded == 0, hasRegressed(before, after):
		return promotionapi.VerificationFailed
	}
	return promotionapi.VerificationPassed
}

// hasRegressed reports whether too many outcomes are failures or rejections.
func hasRegressed(before, after promotionapi.CallOutcomes) bool {
	calls := float64(total(after))
	// The limit is the earlier share, plus the margin and three standard deviations.
	exceeds := func(earlier, now int64, margin float64) bool {
		share := float64(earlier) / float64(max(1, total(before)))
		return float64(now) > calls*(share+margin)+3*math.Sqrt(calls*share*(1-share))
	}
	if after.Failed > after.Succeeded { // a broken predecessor is no excuse
		return true
	}
	return exceeds(before.Failed, after.Failed, failureMargin) || exceeds(before.Rejected, after.Rejected, rejectionMargin)
}
