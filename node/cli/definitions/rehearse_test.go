package definitions

import (
	"testing"

	"signalbox.internal/node/wire/rehearsalapi"
)

func TestOnlyAnEqualRehearsalAllowsApplying(t *testing.T) {
	t.Parallel()
	type summary = rehearsalapi.Summary
	const finished, partial = rehearsalapi.Finished, rehearsalapi.VerdictPartial
	two := rehearsalapi.Counts{Equal: 2}
	for name, c := range map[string]struct {
		summary                   summary
		allowed, allowedIfPartial bool
	}{
		"equal":                     {summary{State: finished, Verdict: rehearsalapi.VerdictEqual, Total: 2, Counts: two}, true, true},
		"a setting has no sample":   {summary{State: finished, Verdict: partial, Total: 2, Counts: two}, false, true},
		"code follows a write":      {summary{State: finished, Verdict: partial, Total: 2, Counts: two, UpToFirstWrite: 2}, false, true},
		"a sample is not rehearsed": {summary{State: finished, Verdict: partial, Total: 3, Counts: rehearsalapi.Counts{Equal: 2, NotRehearsed: 1}}, false, false},
		"incomplete":                {summary{State: finished, Verdict: partial, Total: 2, Counts: two, Incomplete: true}, false, false},
		"canceled":                  {summary{State: rehearsalapi.Canceled, Verdict: partial, Total: 2, Counts: two}, false, false},
		"different":                 {summary{State: finished, Verdict: rehearsalapi.VerdictDifferent, Total: 3, Counts: rehearsalapi.Counts{Equal: 2, Different: 1}}, false, false},
		"no sample":                 {summary{State: finished, Verdict: rehearsalapi.VerdictNotRehearsed}, false, false},
		"an unknown verdict":        {summary{State: finished, Verdict: "of a newer release", Total: 2, Counts: two}, false, false},
	} {
		for acceptPartial, allowed := range map[bool]bool{false: c.allowed, true: c.allowedIfPartial} {
			if cause, _ := obstacle(c.summary, acceptPartial); (cause == "") != allowed {
				t.Errorf("%s, --accept-partial=%t: got the obstacle %q; want allowed=%t", name, acceptPartial, cause, allowed)
			}
		}
	}
}
