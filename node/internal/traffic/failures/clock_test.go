package failures

import (
	"slices"
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/wire/messageapi"
)

func TestResendSelectsMessagesDatedInTheFuture(t *testing.T) {
	t.Parallel()
	nodes, snap := peertest.New(t, "right", "ahead"), snapshotOf(t, `{}`)
	right, ahead := newRig(t, nodes[0], t.TempDir(), snap), newRig(t, nodes[1], t.TempDir(), snap)
	ahead.clock.add(48 * time.Hour)
	for _, cid := range []string{"first", "second"} {
		ahead.exchange(cid, fail)
		ahead.clock.add(time.Second)
	}
	ahead.waitFlushed(t)
	q := messageapi.MessageQuery{Unresolved: true}
	if listed := right.list(t, q); len(listed) != 2 {
		t.Fatalf("the list has %d messages, want 2", len(listed))
	}
	if got := right.resend(t, messageapi.Resend{Query: &q}); !slices.Equal(got, []string{"done", "done"}) {
		t.Errorf("the outcomes are %q, want both messages to be resent", got)
	}
}
