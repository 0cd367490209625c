package definitions

import (
	"testing"

	"signalbox.internal/node/wire/rehearsals"
)

func TestOnlyACompleteRehearsalAllowsApplying(t *testing.T) {
	t.Parallel()
	type summary = rehearsals.Summary
	const finished, partial = rehearsals.Finished, rehearsals.VerdictPartial
	two := rehearsals.Counts{Equal: 2}
	for name, c := range map[string]struct {
		summary summary
		allowed bool
	}{
		"equal":                     {summary{State: finished, Verdict: rehearsals.VerdictEqual, Total: 2, Counts: two}, true},
		"a setting has no sample":   {summary{State: finished, Verdict: partial, Total: 2, Counts: two}, true},
		"a sample is not rehearsed": {summary{State: finished, Verdict: partial, Total: 3, Counts: rehearsals.Counts{Equal: 2, NotRehearsed: 1}}, false},
		"incomplete":                {summary{State: finished, Verdict: partial, Total: 2, Counts: two, Incomplete: true}, false},
		"canceled":                  {summary{State: rehearsals.Canceled, Verdict: partial, Total: 2, Counts: two}, false},
		"different":                 {summary{State: finished, Verdict: rehearsals.VerdictDifferent, Total: 3, Counts: rehearsals.Counts{Equal: 2, Different: 1}}, false},
		"no sample":                 {summary{State: finished, Verdict: rehearsals.VerdictNotRehearsed}, false},
		"an unknown verdict":        {summary{State: finished, Verdict: "of a newer release", Total: 2, Counts: two}, false},
	} {
		if cause, _ := obstacle(c.summary); (cause == "") != c.allowed {
			t.Errorf("%s: got the obstacle %q; want allowed=%t", name, cause, c.allowed)
		}
	}
}
