package messagelog

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
)

// afterFirstWrite returns a log that has just written, so that its next write is not yet due.
func afterFirstWrite(t *testing.T, monitoring string) *rig {
	t.Helper()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, monitoring, `{"path":"/orders","service":"orders"}`))
	r.exchange("first", nil)
	r.awaitStored(t, 1)
	return r
}

// awaitStored waits for writes without causing one.
func (r *rig) awaitStored(t *testing.T, n int64) {
	t.Helper()
	testkit.Eventually(t, "the messages are stored", func() bool { return r.stored.Load() == n })
}

func TestSuccessesAreDeferred(t *testing.T) {
	t.Parallel()
	r := afterFirstWrite(t, `{}`)
	r.exchange("second", nil)
	if _, err := r.refreshFailures(t.Context()); err != nil || r.flushIsDue() || r.stored.Load() != 1 {
		t.Fatalf("a success was not deferred: %d stored, %v", r.stored.Load(), err)
	}
	r.clock.add(deferInterval)
	r.awaitStored(t, 2)
	r.exchange("third", nil)
	r.stop()
	r.awaitStored(t, 3)
}

func TestOtherMessagesAreNotDeferred(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		monitoring string
		change     func(*trace.Exchange)
	}{
		"failure":  {`{}`, fail},
		"retry":    {`{}`, func(e *trace.Exchange) { e.Attempt = 2 }},
		"key":      {`{}`, func(e *trace.Exchange) { e.Track(trace.Key{Name: "order", Value: "7"}) }},
		"keep=all": {`{"messages":{"keep":"all"}}`, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := afterFirstWrite(t, c.monitoring)
			r.exchange("second", c.change)
			r.awaitStored(t, 2) // the clock stands still
		})
	}
}

// Attempts are found by their identity before, across and after the creation of the indexes.
func TestUnindexedAttemptsAreFound(t *testing.T) {
	t.Parallel()
	r := afterFirstWrite(t, `{}`)
	deliver := func(cid string, want int, wantIndex bool) {
		t.Helper()
		r.exchange(cid, func(e *trace.Exchange) { e.Transport, e.Source = "topic", "m1" })
		r.waitFlushed(t)
		identity := sourceMessageKey("channel-0", "m1")
		found, err := r.localHistories(t.Context(), historyQuery{Identities: []string{identity}})
		if err != nil || found[identity].Count != want {
			t.Fatalf("found %+v, %v; want %d attempts", found, err, want)
		}
		c, err := openReadOnly(r.store.scans(listQuery{From: 1, To: 1 << 62})[0].path)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if has, err := hasObject(c, "message_cid"); err != nil || has != wantIndex {
			t.Fatalf("the segment has an index: %t, %v; want %t", has, err, wantIndex)
		}
	}
	deliver("a", 1, false)
	if err := r.runOnWriter(t.Context(), func() error {
		r.store.segments[0].size = maxUnindexedBytes + 1
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	deliver("b", 2, true)
	deliver("c", 3, true)
}
