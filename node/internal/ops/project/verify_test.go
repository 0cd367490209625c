package project_test

import (
	"strings"
	"testing"

	"signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

func TestVerify(t *testing.T) {
	t.Parallel()
	type calls = [3]int64 // succeeded, failed, rejected
	prod := newCluster(t)
	prod.do("service/s {engine: go}; channel/c {path: /c, service: s}")
	scope, _ := prod.scope()
	for name, c := range map[string]struct {
		before, after calls
		want          string
	}{
		"healthy":                  {calls{80}, calls{20}, promotionapi.VerificationPassed},
		"broken":                   {calls{80}, calls{0, 23}, promotionapi.VerificationFailed},
		"a faulty fix":             {calls{0, 23}, calls{0, 24}, promotionapi.VerificationFailed},
		"a fix that mostly fails":  {calls{0, 23}, calls{2, 22}, promotionapi.VerificationFailed},
		"some failed before":       {calls{75, 5}, calls{0, 64}, promotionapi.VerificationFailed},
		"few calls":                {calls{0, 1}, calls{0, 3}, promotionapi.VerificationFailed},
		"a new required field":     {calls{80}, calls{0, 0, 18}, promotionapi.VerificationFailed},
		"half are rejected":        {calls{80}, calls{9, 0, 9}, promotionapi.VerificationFailed},
		"more fail":                {calls{75, 5}, calls{44, 20}, promotionapi.VerificationFailed},
		"as many fail as before":   {calls{75, 5}, calls{58, 6}, promotionapi.VerificationPassed},
		"only the channel is used": {calls{80}, calls{}, promotionapi.NotVerified},
		"lost statistics":          {calls{0, 9}, calls{5, -2}, promotionapi.NotVerified},
	} {
		first := map[string]promotionapi.CallOutcomes{"service/s": {Succeeded: c.before[0], Failed: c.before[1], Rejected: c.before[2]}}
		second := map[string]promotionapi.CallOutcomes{
			"service/s": {Succeeded: c.before[0] + c.after[0], Failed: c.before[1] + c.after[1], Rejected: c.before[2] + c.after[2]}, "channel/c": {Succeeded: 9},
		}
		if got := scope.Verify(project.Readings{Baseline: first, First: first, Second: second}); got.Result != c.want {
			t.Errorf("%s: got %+v, want %s", name, got, c.want)
		}
	}
}

func TestAffected(t *testing.T) {
	t.Parallel()
	needs := map[string][]string{
		"channel/web": {"service/a", "security/key"}, "service/a": {"outgoing/erp"}, "service/caller": {"service/a"}, "job/night": {"service/b"},
	}
	for changed, want := range map[string]string{
		"service/a": "channel/web service/a", "outgoing/erp": "channel/web service/a", "security/key": "channel/web service/a", "job/night": "service/b", "cache/c": "",
	} {
		kind, name, _ := strings.Cut(changed, "/")
		if got := strings.Join(project.Affected([]odb.LogEntry{{Op: odb.Update, Kind: kind, Name: name}}, needs), " "); got != want {
			t.Errorf("%s: got %q, want %q", changed, got, want)
		}
	}
}
