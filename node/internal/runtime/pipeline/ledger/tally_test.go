package ledger

import (
	"strconv"
	"testing"
	"time"

	"signalbox.internal/node/wire/integrationapi"
)

func TestTally(t *testing.T) {
	t.Parallel()
	var tally Tally
	tick := func() time.Time {
		tally.readAt = tally.readAt.Add(time.Second)
		return tally.readAt
	}
	report := func(id, cid, state string, written, rejected int64) {
		now, counts := tick(), integrationapi.Counts{Read: written + rejected, Written: written, Rejected: rejected}
		tally.activity.apply(update{listedRun: listedRun{Run: integrationapi.Run{ID: id, CID: cid, State: state, Started: now, Updated: now, Counts: counts}}})
	}
	want := func(what string, got integrationapi.Counts, written, rejected int64) {
		t.Helper()
		if got.Written != written || got.Rejected != rejected {
			t.Errorf("%s: got %+v, want %d written and %d rejected", what, got, written, rejected)
		}
	}
	report("old", "a", integrationapi.RunDone, 10, 90)
	report("large", "b", integrationapi.RunRunning, 100, 0)
	report("retried", "c", integrationapi.RunFailed, 5, 0)
	mark := tally.Mark()
	want("without runs", tally.Since(mark), 0, 0)

	tally.activity.apply(update{listedRun: listedRun{Run: integrationapi.Run{ID: "old"}, Resent: integrationapi.Counts{Written: 90, Rejected: -90}}})
	report("large", "b", integrationapi.RunDone, 9000, 0) // still the earlier version
	report("retried", "d", integrationapi.RunDone, 6, 9)
	report("new", "e", integrationapi.RunDone, 1, 99)
	want("the period", tally.Since(mark), 2, 108)
	want("the baseline", tally.Between(time.Time{}, mark.At), 10, 90)

	mark = tally.Mark()
	for i := range 2 * maxRuns {
		report(strconv.Itoa(i), "f", integrationapi.RunDone, 1, 2)
	}
	want("more runs than are listed", tally.Since(mark), 2*maxRuns, 4*maxRuns)
	want("the unlisted runs", tally.Unlisted(), 9107+maxRuns, 108+2*maxRuns)
}
