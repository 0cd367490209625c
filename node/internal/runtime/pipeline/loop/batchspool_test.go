package loop

import (
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

func TestBatchSpoolRetainsEveryField(t *testing.T) {
	source := value.Of("id", 7)
	batch := deferred{
		Items: []*pipeline.Item{
			{ID: "plain", Line: 2, File: "a.csv", Position: 1, Source: source, Record: source, Results: [][]any{{value.Of("n", 1)}, {}}},
			{ID: "skipped", Line: 3, Source: source, Record: source.With("$sum", "1")},
			{ID: "group", Record: "text", Results: [][]any{}, Count: 2, Members: []any{source}, Claims: []int{}},
			{ID: "rejected", Source: value.Null, Problem: &store.Problem{Reason: "invalid"}, Delivered: []string{"t"}},
		},
		Outlets: []deferredOutlet{{Index: 1, ResultIDs: []string{"a"}, Offsets: []int{0, 1}, Received: map[string]bool{"a": true}}},
	}
	want := value.JSON(batch)
	spool := newBatchSpool(service.NewBlobs(nil))
	const count = 3
	for range count {
		if err := spool.Add(batch); err != nil {
			t.Fatal(err)
		}
	}
	seen := 0
	for range count + 1 { // each loop is interrupted after one batch
		for got, err := range spool.Drain() {
			if err != nil || value.JSON(got) != want {
				t.Errorf("batch %d: got %s and %v, want %s", seen, value.JSON(got), err, want)
			}
			seen++
			break
		}
	}
	if seen != count {
		t.Errorf("got %d batches, want %d", seen, count)
	}
}
