package raftgroup

import (
	"testing"
	"time"

	"signalbox.internal/odb/replica/comparison"
)

func TestComparisonIsDue(t *testing.T) {
	t.Parallel()
	now := time.Now()
	ago := func(d time.Duration) time.Time { return now.Add(-d) }
	differs := []comparison.Difference{{Member: "b"}}
	for name, c := range map[string]struct {
		verdict                 comparison.Verdict
		changed, returned, want bool
	}{
		"never compared":         {want: true},
		"within a day":           {verdict: comparison.Verdict{At: ago(23 * time.Hour)}},
		"after a day":            {verdict: comparison.Verdict{At: ago(24 * time.Hour)}, want: true},
		"the clock was set back": {verdict: comparison.Verdict{At: now.AddDate(1, 0, 0)}, want: true},
		"after an upgrade":       {verdict: comparison.Verdict{At: now}, changed: true, want: true},
		"a member is still down": {verdict: comparison.Verdict{At: ago(time.Hour), Unsettled: 1}},
		"it has returned":        {verdict: comparison.Verdict{At: ago(time.Minute), Unsettled: 1}, returned: true, want: true},
		"a new difference":       {verdict: comparison.Verdict{At: ago(time.Minute), Unsettled: 1, Differences: differs}, want: true},
		"a known difference":     {verdict: comparison.Verdict{At: ago(3 * time.Minute), Unsettled: 3, Differences: differs}},
		"an old difference":      {verdict: comparison.Verdict{At: ago(6 * time.Hour), Unsettled: 1000, Differences: differs}, want: true},
	} {
		if got := isDue(c.verdict, c.changed, c.returned, now); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
