package consumer

import (
	"context"
	"testing"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// writtenCursors records the lease under which each cursor was written.
type writtenCursors struct {
	odb.Cursors
	fences map[string]string
}

func (w writtenCursors) WriteCursor(_ context.Context, name string, fence odb.Lease, _ []odb.CursorEntry) error {
	w.fences[name] = fence.Name
	return nil
}

func TestPartitionIsSeparateAndFenced(t *testing.T) {
	t.Parallel()
	store := writtenCursors{fences: map[string]string{}}
	var whole connector.Partitioned = cursor{store, "1", func(context.Context) (odb.Lease, error) { return odb.Lease{Name: "lease"}, nil }}
	err := whole.Partition("a").Save(t.Context(), map[string][]byte{"k": {1}})
	if err != nil || len(store.fences) != 1 || store.fences["channel/1/a"] != "lease" {
		t.Errorf("wrote %v: %v", store.fences, err)
	}
}
