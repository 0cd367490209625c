package replica

import (
	"testing"
	"time"

	"signalbox.internal/odb"
)

// Only the command of the first format deletes a run that waits for an operator, and a current leader never logs it so.
func TestUndecidedRunNeverExpires(t *testing.T) {
	t.Parallel()
	all := newGroup(t, steady)
	ctx, caller, keep := t.Context(), all[1], odb.Retention{RunDays: 90}
	lease, err := caller.TakeLease(ctx, "scheduler", "leader", time.Hour)
	must(t, err)
	long := time.Now().AddDate(0, 0, -91).Truncate(time.Second)
	run := func(job string, state odb.RunState) odb.Run {
		return odb.Run{ID: odb.NewID(), Job: job, Name: job, Planned: long, Finished: long, Origin: odb.BySchedule, State: state, Attempt: 1}
	}
	must(t, caller.WriteRuns(ctx, lease, odb.RunSet{New: []odb.Run{run("undecided", odb.RunUnknown), run("done", odb.RunDone)}}))
	wantRuns := func(after string, want int) {
		t.Helper()
		runs, err := caller.ListRuns(ctx, odb.RunQuery{})
		must(t, err)
		if len(runs) != want || want == 1 && !runs[0].Undecided() {
			t.Fatalf("after %s, the runs are %+v, want %d", after, runs, want)
		}
		requireSameRows(t, all)
	}

	_, err = submit[odb.Storage](ctx, caller.Store, "free storage", "", freeing{Keep: keep})
	must(t, err)
	wantRuns("an older caller's request", 2)
	_, err = caller.Free(ctx, keep, 0)
	must(t, err)
	wantRuns("the current request", 1)
	_, err = submit[odb.Storage](ctx, caller.Store, "free", "", freeing{Keep: keep})
	must(t, err)
	wantRuns("an older leader's command", 0)
}
