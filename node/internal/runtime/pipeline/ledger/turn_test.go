package ledger

import (
	"context"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrationapi"
)

func TestAClockThatIsBehindGivesNoOlderAge(t *testing.T) {
	r := newRig(t)
	r.failFile("1")
	r.restart()
	r.now = r.now.Add(-24 * time.Hour)
	r.loadFile("2", "b")
	r.wantOutdated("1", "{[1] false}", "a", "b")
}

// The list of runs dates the later file before the failure.
func TestUnloggedWritesAreFoundByTheirAge(t *testing.T) {
	r := newRig(t)
	r.loadFile("1", "a")
	failed := r.now
	r.now = r.now.Add(-24 * time.Hour)
	r.loadFile("2", "a")
	r.ledger.releaseTurns()
	r.restart()
	if got := r.process("3", &resumable.Resend{Failed: failed}, store.End{Failed: true, Error: "held"}, "a"); !got.Uncertain {
		t.Errorf("got %v; want a record that is possibly outdated", got)
	}
}

// loseLease returns once the node knows that the lease of a running attempt has ended.
func (r *rig) loseLease(c *service.Call) {
	r.t.Helper()
	held, err := smallstate.TurnLease.For(digest("stock")).Read(r.t.Context(), r.DB)
	r.must(err)
	r.must(r.ReleaseLease(r.t.Context(), held))
	a := r.ledger.attemptOf(c)
	testkit.Eventually(r.t, "the loss is noticed", func() bool { return a.turn.tenure.check() != nil })
}

// The failed node has started no watch, so the next holder must.
func TestInputOfAFailedNodeIsComparedWithLaterInput(t *testing.T) {
	r := newRig(t)
	r.handle = func(ctx context.Context, c *service.Call) error {
		_, err := r.ledger.Store(ctx, c).Begin(store.Start{Name: "stock", Overwrites: true})
		r.loseLease(c)
		r.down = true
		return err
	}
	c := r.file("1", 0)
	c.Service, c.Message.Meta = "stock.run", map[string]any{"file": map[string]any{"name": "1"}}
	_, err := r.invoker.Invoke(resumable.With(t.Context(), c, &resumable.Run{}), c)
	r.must(err)
	r.down = false
	r.restart()
	r.loadFile("2", "b")
	r.wantOutdated("1", "{[1] false}", "a", "b")
}

func TestARunThatOverwritesNeedsTheODB(t *testing.T) {
	r := newRig(t)
	r.down = true
	err := r.mirrorAttempt(r.message("1"))
	if failure := service.AsError(err); err == nil || failure.Code != service.CodeBusy || !strings.Contains(failure.Message, "ODB is unavailable") {
		t.Errorf("got %v; want an error with which the message waits", err)
	}
}

func TestAFileIsListedBeforeItsCallEnds(t *testing.T) {
	r := newRig(t)
	r.loadFile("1", "a")
	r.restart()
	all, err := r.ledger.Deliveries(t.Context())
	r.must(err)
	if got := all["stock"].Inputs; len(got) != 1 || got[0].File != "1" {
		t.Errorf("got the inputs %v after a crash; want the file", got)
	}
}

func TestAFailedReplayAccountsForNoWrites(t *testing.T) {
	var s activity
	failed := integrationapi.Run{ID: "replay", State: integrationapi.RunFailed, Started: time.Unix(1, 0)}
	s.addInputs(&updates{list: []update{{listedRun: listedRun{Run: failed}, replayOf: "run"}}})
	if got := s.Deliveries.Through; !got.IsZero() {
		t.Errorf("the list accounts for the writes until %v", got)
	}
}
