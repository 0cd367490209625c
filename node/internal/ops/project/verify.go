package project

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// The shares of calls that may fail or be rejected beyond what the preceding period predicts.
// Rejections have more room, because clients cause them too.
const failureMargin, rejectionMargin = 0.02, 0.10

// Affected returns the services and channels whose calls show whether changes work, as sorted
// keys: those that are or need a changed definition, and the services of such channels and jobs.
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
	}
	seen, affected := map[string]bool{}, map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		key := queue[0]
		if seen[key] {
			continue
		}
		seen[key] = true
		kind, _, _ := strings.Cut(key, "/")
		if kind == "service" || kind == "channel" {
			affected[key] = true
		}
		for _, user := range users[key] {
			// A caller's successes say nothing about a service that it did not call.
			if strings.HasPrefix(user, "channel/") || kind != "service" && kind != "job" {
				queue = append(queue, user)
			}
		}
		for _, needed := range needs[key] {
			if (kind == "channel" || kind == "job") && strings.HasPrefix(needed, "service/") {
				affected[needed] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(affected))
}

// Verify judges the calls between two readings of the same counters against a baseline.
// It passes if nothing failed and at least one service passed; a channel can accept messages
// that no service has processed yet.
func Verify(keys []string, baseline, first, second map[string]api.CallOutcomes) api.CallVerification {
	out := api.CallVerification{Result: api.NotVerified, Detail: "no affected service was called", Items: []api.VerifiedCalls{}}
	var failed []string
	for _, key := range keys {
		a, b := first[key], second[key]
		item := api.VerifiedCalls{Before: baseline[key], After: api.CallOutcomes{Succeeded: b.Succeeded - a.Succeeded, Failed: b.Failed - a.Failed, Rejected: b.Rejected - a.Rejected}}
		item.Kind, item.Name, _ = strings.Cut(key, "/")
		if min(item.After.Succeeded, item.After.Failed, item.After.Rejected) < 0 {
			return api.CallVerification{Result: api.NotVerified, Detail: "statistics were lost during the verification", Items: []api.VerifiedCalls{}}
		}
		if item.Result = judge(item.Before, item.After); item.Result == api.VerificationFailed {
			failed = append(failed, fmt.Sprintf("%s: %d of %d calls failed or were rejected", key, item.After.Failed+item.After.Rejected, total(item.After)))
		} else if item.Result == api.VerificationPassed && item.Kind == "service" {
			out.Result, out.Detail = api.VerificationPassed, ""
		}
		out.Items = append(out.Items, item)
	}
	if len(failed) > 0 {
		out.Result, out.Detail = api.VerificationFailed, strings.Join(failed, "; ")
	}
	return out
}

func total(c api.CallOutcomes) int64 { return c.Succeeded + c.Failed + c.Rejected }

func judge(before, after api.CallOutcomes) string {
	calls := float64(total(after))
	// The limit is the earlier share, plus the margin and three standard deviations.
	exceeds := func(earlier, now int64, margin float64) bool {
		share := float64(earlier) / float64(max(1, total(before)))
		return float64(now) > calls*(share+margin)+3*math.Sqrt(calls*share*(1-share))
	}
	switch {
	case calls == 0:
		return api.NotVerified
	case after.Succeeded == 0, after.Failed > after.Succeeded: // a broken predecessor is no excuse
		return api.VerificationFailed
	case exceeds(before.Failed, after.Failed, failureMargin), exceeds(before.Rejected, after.Rejected, rejectionMargin):
		return api.VerificationFailed
	}
	return api.VerificationPassed
}
