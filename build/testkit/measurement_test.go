package testkit_test

import (
	"math"
	"testing"

	"signalbox.internal/build/testkit"
)

func TestVerdicts(t *testing.T) {
	t.Setenv(testkit.TierVariable, "bench")
	ten := testkit.Measured("work", 10, "MB")
	for want, all := range map[string][]testkit.Measurement{
		"-":            {ten},
		testkit.Met:    {ten.AtLeast(10), ten.AtMost(10), ten.Against("peer", 5).AtMost(2)},
		testkit.Missed: {ten.AtLeast(9).Target(11), ten.Target(10).Under(11)},
		testkit.Failed: {ten.Under(10), ten.AtLeast(11).Target(9), ten.Against("peer", 0).AtLeast(1), ten.Ratio(math.NaN()).AtMost(20)},
	} {
		for _, m := range all {
			r := &recorder{TB: t}
			if testkit.Report(r, m); m.Verdict() != want || (r.outcome != "") != (want == testkit.Failed) {
				t.Errorf("%s: got the outcome %q, want the verdict %s", m, r.outcome, want)
			}
		}
	}
}

func TestMediansInterleave(t *testing.T) {
	samples, i := []int{2, 10, 900, 30, 1, 20}, -1
	next := func() int { i++; return samples[i] }
	if a, b := testkit.Medians(3, next, next); a != 2 || b != 20 {
		t.Errorf("got %d and %d, want 2 and 20", a, b)
	}
}

func TestViolationIsOnlyLoggedForTheRunner(t *testing.T) {
	t.Setenv(testkit.LogBoundsVariable, "1")
	if m := testkit.Measured("work", 10, "MB").Under(10); m.Verdict() != testkit.Failed || m.FailsTest() {
		t.Errorf("%s: FailsTest is %t", m, m.FailsTest())
	}
}
