package readings

import (
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// suspend advances both clocks as if the process had been frozen.
func (r *rig) suspend(d time.Duration) {
	defer r.buffer.lock()()
	r.clock = r.clock.Add(d)
	r.buffer.awake = time.Now().Add(-d)
}

func (r *rig) covers(from, to time.Time) bool {
	return slices.ContainsFunc(r.status().Gaps, func(g Gap) bool { return !g.From.After(from) && !g.To.Before(to) })
}

func TestSuspensionIsAGapWhilePollingContinues(t *testing.T) {
	t.Parallel()
	r := newRig(t, "memory")
	frozen := r.clock
	r.suspend(6 * time.Second)
	testkit.Eventually(t, "a gap covers the suspension", func() bool { return r.covers(frozen, r.clock) })
}

func TestSuspendedHolderReportsTheGapUntilTheTakeover(t *testing.T) {
	t.Parallel()
	r := newRig(t, "memory")
	frozen := r.clock
	r.suspend(19 * time.Second)
	r.Close()
	r.buffer.LeaseLost()
	r.clock = r.clock.Add(2 * time.Second)
	r.buffer.Standby(r.clock)
	if !r.covers(frozen, r.clock) {
		t.Errorf("got %v, want a gap from %v to %v", r.status().Gaps, frozen, r.clock)
	}
}

func TestHolderThatNeverPolledReportsTheGap(t *testing.T) {
	t.Parallel()
	r := newRig(t, "memory")
	r.Close()
	renewed := r.clock
	r.buffer.Standby(renewed)
	r.clock = r.clock.Add(19 * time.Second)
	r.buffer.LeaseLost()
	r.buffer.Standby(r.clock)
	r.wantGap(causeLease, renewed, r.clock)
}
