package failures

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

// A bulk action does not load the messages that are already resolved. Each load asks every node for a history.
func TestBulkActionsSkipResolvedMessages(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	const resolved, handled = 20, 2
	for _, origin := range []string{"request", "source"} {
		t.Run(origin, func(t *testing.T) {
			t.Parallel()
			nodes := peertest.New(t, "one", "observer")
			var loads, histories atomic.Int64
			nodes[1].Mux.HandleFunc("POST /messages/history", func(w http.ResponseWriter, r *http.Request) {
				var q struct{ Identities []string }
				_ = json.NewDecoder(r.Body).Decode(&q)
				loads.Add(1)
				histories.Add(int64(len(q.Identities)))
				http.NotFound(w, r)
			})
			one := newRig(t, nodes[0], t.TempDir(), snapshotOf(t, `{}`))
			for i := range resolved + 3*handled {
				one.exchange(fmt.Sprint("cid-", i), func(e *trace.Exchange) {
					fail(e)
					if origin == "source" {
						e.Source = fmt.Sprint("file-", i)
					}
				})
				one.clock.add(time.Millisecond)
			}
			resend := func(key string, limit int) {
				t.Helper()
				got := one.resend(t, messageapi.Resend{Query: &messageapi.MessageQuery{Service: "orders", Limit: wire.Limit(limit)}, Key: key})
				if !slices.Equal(got, slices.Repeat([]string{"done"}, limit)) {
					t.Fatalf("the resend %s returned %q; want %d successes", key, got, limit)
				}
			}
			discard := func(limit int) {
				t.Helper()
				got, err := one.Discard(t.Context(), messageapi.Discard{Query: &messageapi.MessageQuery{Service: "orders", Limit: wire.Limit(limit)}}, "ann", content.Permission{})
				if err != nil || len(got.Items) != limit {
					t.Fatalf("the discard returned %+v, %v; want %d messages", got, err, limit)
				}
			}
			resend("earlier", resolved/2)
			discard(resolved / 2)

			for name, act := range map[string]func(){"resend": func() { resend("later", handled) }, "discard": func() { discard(handled) }} {
				loads.Store(0)
				histories.Store(0)
				act()
				if got := loads.Load(); got > handled+2 { // the selection reads two pages
					t.Errorf("the %s of %d messages has %d loads", name, handled, got)
				}
				if got := histories.Load(); origin == "request" && got >= resolved/2 {
					t.Errorf("the %s of %d messages has read %d histories", name, handled, got)
				}
			}

			// A repeated request reports its results again, instead of resending the next messages.
			resend("later", handled)
			resend("earlier", resolved/2)
			if got, want := one.callCount(), resolved/2+handled; got != want {
				t.Errorf("the service was called %d times; want %d", got, want)
			}
		})
	}
}

// A resolved message that is delivered and fails again is selected, also by a filter for its first delivery.
func TestResendSelectsReopenedMessage(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	one := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	one.clock.add(time.Minute) // so that both deliveries are later than the resends, which use the real clock
	for _, cid := range []string{"first", "second"} {
		one.exchange(cid, func(e *trace.Exchange) {
			fail(e)
			e.Source = "file"
		})
		one.clock.add(time.Second)
		if got := one.resend(t, messageapi.Resend{Query: &messageapi.MessageQuery{CID: "first"}, Key: cid}); !slices.Equal(got, []string{"done"}) {
			t.Fatalf("after the %s delivery, the resend returned %q", cid, got)
		}
	}
}
