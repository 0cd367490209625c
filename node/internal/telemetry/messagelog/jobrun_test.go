package messagelog

import (
	"context"
	"errors"
	"slices"
	"testing"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

type unavailableRuns struct{ noRuns }

func (unavailableRuns) RunByID(context.Context, string) (odb.Run, error) {
	return odb.Run{}, odb.Errorf(odb.Unavailable, "read run", "", "no quorum")
}

// A later attempt may have succeeded on a node that is unavailable too.
func TestJobRunIsNotResentWithoutTheODB(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	r.cfg.Runs = unavailableRuns{}
	r.exchange("job", func(e *trace.Exchange) {
		fail(e)
		e.Identity = jobRunKeyPrefix + "1"
	})
	r.waitFlushed(t)
	page, err := r.List(t.Context(), messageapi.MessageQuery{Unresolved: true}, reader)
	if err != nil || len(page.Items) != 1 || !slices.Contains(page.Coverage.Missing, ODBDisplayName) {
		t.Fatalf("got %+v, %v; want the message, in a list that lacks the ODB", page, err)
	}
	if _, err := r.Load(t.Context(), page.Items[0].ID); !errors.Is(err, errJobRunUnknown) {
		t.Errorf("got %v, want %v", err, errJobRunUnknown)
	}
}
