package definitions

import (
	"testing"

	"signalbox.internal/node/wire/rehearsals"
)

func TestOnlyACompleteRehearsalAllowsApplying(t *testing.T) {
	t.Parallel()
	for summary, allowed := range map[rehearsals.Summary]bool{
		{State: rehearsals.Finished, Verdict: rehearsals.VerdictEqual}:                     true,
		{State: rehearsals.Finished, Verdict: rehearsals.VerdictPartial}:                   true,
		{State: rehearsals.Finished, Verdict: rehearsals.VerdictPartial, Incomplete: true}: false,
		{State: rehearsals.Canceled, Verdict: rehearsals.VerdictPartial}:                   false,
		{State: rehearsals.Finished, Verdict: rehearsals.VerdictDifferent}:                 false,
		{State: rehearsals.Finished, Verdict: rehearsals.VerdictNotRehearsed}:              false,
		{State: rehearsals.Finished, Verdict: "of a newer release"}:                        false,
	} {
		if cause, _ := obstacle(summary); (cause == "") != allowed {
			t.Errorf("%+v: got the obstacle %q; want allowed=%t", summary, cause, allowed)
		}
	}
}
