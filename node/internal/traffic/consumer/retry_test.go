package consumer_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
)

// failingBad fails the messages whose ID starts with "bad", after d.
func failingBad(d time.Duration, err error) *handler {
	return &handler{do: func(_ context.Context, c *service.Call) error {
		if !strings.HasPrefix(c.Message.ID, "bad") {
			return nil
		}
		<-time.After(d)
		return err
	}}
}

var errAccount = errors.New("no account for DE02")

func TestRetriesDoNotStopOtherKeys(t *testing.T) {
	for name, failure := range map[string]time.Duration{"fast failures": 0, "slow failures": 10 * time.Second} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				b, h := &broker{prefetch: 100}, failingBad(failure, errAccount)
				for key := range strings.SplitSeq("abcdefgh", "") {
					b.publish(key, "bad-"+key)
				}
				b.publish("a", "successor")
				b.publish("x", "good")
				run(t, "n", newStore("n"), b, h, `,"max_in_flight":4,"attempts":5`)
				pass(2 * failure)
				wantList(t, "verdicts", b.verdicts(), "good done")
				pass(time.Hour)
				got := b.verdicts()
				if len(got) != 10 || slices.Index(got, "successor done") < slices.Index(got, "bad-a dead") || len(h.calls()) != 8*5+2 {
					t.Errorf("got %d calls and the verdicts %q; want 5 attempts each, and the successor after its predecessor", len(h.calls()), got)
				}
			})
		})
	}
}

func TestDelayedMessageKeepsItsBackoff(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{prefetch: 10}
		b.publish("a", "bad")
		run(t, "n", newStore("n"), b, failingBad(0, errAccount), `,"max_in_flight":2`)
		pass(15*time.Second - time.Millisecond)
		wantList(t, "verdicts", b.verdicts())
		pass(time.Millisecond)
		wantList(t, "verdicts", b.verdicts(), "bad dead")
	})
}

func TestRetriesThatKeepTheirWorker(t *testing.T) {
	throttled := service.Errorf(429, "throttled", "too many requests")
	throttled.Details = map[string]any{"retry_after_ms": 60_000}
	for name, c := range map[string]struct {
		settings string
		err      error
	}{"one worker": {`,"backoff":"1m"`, errAccount}, "requested delay": {`,"max_in_flight":2`, throttled}} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				b := &broker{prefetch: 10}
				b.publish("", "bad1", "bad2", "good")
				r := run(t, "n", newStore("n"), b, failingBad(0, c.err), c.settings)
				pass(30 * time.Second)
				wantList(t, "verdicts", b.verdicts())
				r.wantState(channelapi.ChannelUp, "waiting for retries")
			})
		})
	}
}

func TestDelayedMessagesAreReturned(t *testing.T) {
	for _, cause := range []string{"revoked", "drained"} {
		testkit.Bubble(t, func(t *testing.T) {
			revoked := make(chan struct{})
			b := &broker{prefetch: 10, adjust: func(d *connector.Delivery) { d.Revoked = revoked }}
			b.publish("a", "bad", "successor")
			r := run(t, "n", newStore("n"), b, failingBad(0, errAccount), `,"max_in_flight":2,"backoff":"1m"`)
			pass(time.Second)
			if cause == "revoked" {
				close(revoked)
			} else {
				r.Leave(t.Context())
			}
			pass(time.Second)
			wantList(t, cause, b.verdicts(), "bad returned", "successor returned")
		})
	}
}

func TestStalledChannelGivesTheReason(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{prefetch: 3}
		b.publish("", "bad1", "bad2", "bad3", "good")
		r := run(t, "n", newStore("n"), b, failingBad(0, errAccount), `,"max_in_flight":2,"attempts":10`)
		pass(30 * time.Second)
		const reason = "waiting for retries (3), the oldest after status 500"
		r.wantState(channelapi.ChannelUp, reason)
		idle := channelapi.ChannelStatus{Channel: "orders", Node: "a", State: channelapi.ChannelUp}
		if got := consumer.Summarize(append(r.Status(), idle))[0].Reason; !strings.Contains(got, reason) || strings.Contains(got, "DE02") {
			t.Errorf("the summary has the reason %q, want %q without the error", got, reason)
		}
		pass(time.Minute)
		r.wantPaused(reason, base.CauseRetrying)
		pass(time.Hour)
		if s := r.status(); s.State != channelapi.ChannelUp || s.Reason != "" {
			t.Errorf("after the retries, the status is %+v", s)
		}
	})
}
