package messagelog

import (
	"testing"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
)

func TestSpansOfRecordsHaveDistinctIDs(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	for _, sku := range []string{"a", "b"} {
		r.AddRecords(Origin{Run: "run", CID: "cid", Transport: TransportFile, Source: "stock.csv"}, Records{Outcome: RecordsWritten, Keys: []trace.Key{{Name: "sku", Value: sku}}})
	}
	r.waitFlushed(t)
	got, err := r.Trace(t.Context(), "cid")
	if err != nil || len(got.Spans) != 2 {
		t.Fatalf("got %+v, %v; want two spans", got, err)
	}
	if a, b := got.Spans[0].ID, got.Spans[1].ID; a == "" || b == "" || a == b {
		t.Errorf("the IDs are %q and %q", a, b)
	}
}
