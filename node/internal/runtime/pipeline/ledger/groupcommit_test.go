package ledger

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// heldCursors holds each write until it receives its result.
type heldCursors struct {
	odb.Cursors
	results chan error
	sizes   []int
}

func (h *heldCursors) WriteCursor(_ context.Context, _ string, _ odb.Lease, entries []odb.CursorEntry) error {
	h.sizes = append(h.sizes, len(entries))
	return <-h.results
}

func TestConcurrentHeadersShareAWrite(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		cursors := &heldCursors{results: make(chan error)}
		l := New(Config{Cursors: cursors, Now: time.Now})
		l.fence.Term = 1
		var stored, failed atomic.Int64
		for i := range 1 + maxGroupEntries + 2 {
			go func() {
				if l.writeInGroup(t.Context(), progressCursor("adt"), []odb.CursorEntry{entryOf(strconv.Itoa(i), i)}) == nil {
					stored.Add(1)
				} else {
					failed.Add(1)
				}
			}()
			synctest.Wait()
		}
		// No caller returns before its own entry is stored, and each gets the result of its own group.
		for _, step := range []struct {
			result         error
			stored, failed int64
		}{{nil, 1, 0}, {errors.New("the disk is full"), 1, maxGroupEntries}, {nil, 3, maxGroupEntries}} {
			cursors.results <- step.result
			synctest.Wait()
			if stored.Load() != step.stored || failed.Load() != step.failed {
				t.Fatalf("%d are stored and %d have failed; want %+v", stored.Load(), failed.Load(), step)
			}
		}
		if want := []int{1, maxGroupEntries, 2}; !slices.Equal(cursors.sizes, want) || len(l.groups.latest) > 0 {
			t.Errorf("got writes of %v entries, and the groups %v; want %v", cursors.sizes, l.groups.latest, want)
		}
	})
}
