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
	synctest.Test(t, func(t *testing.T) {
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

func TestBusyCursorWaitsForHalfOfItsMessages(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		cursor, cursors := progressCursor("adt"), &heldCursors{results: make(chan error)}
		l := New(Config{Cursors: cursors, Now: time.Now})
		l.fence.Term = 1
		for range 6 {
			defer l.groups.addMessage(cursor.Name())()
		}
		write := func(id string) {
			go func() { _ = l.writeInGroup(t.Context(), cursor, []odb.CursorEntry{entryOf(id, id)}) }()
		}
		complete := func() { cursors.results <- nil }
		for i, step := range []struct {
			act   func()
			sizes []int // of the writes that have started
		}{
			{func() { write("a") }, []int{1}}, // an idle cursor does not wait
			{func() { write("b") }, []int{1}},
			{complete, []int{1}},
			{func() { write("c") }, []int{1}},
			{func() { write("d") }, []int{1, 3}},
			{func() { write("e") }, []int{1, 3}},
			{complete, []int{1, 3}},
			{func() { <-time.After(maxLinger) }, []int{1, 3, 1}}, // the other messages are slow
		} {
			step.act()
			synctest.Wait()
			if !slices.Equal(cursors.sizes, step.sizes) {
				t.Fatalf("step %d: got writes of %v entries; want %v", i, cursors.sizes, step.sizes)
			}
		}
		complete()
	})
}
