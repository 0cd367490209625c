package consumer_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
)

// forwarding calls an operation, and replaces its error as a careless service would.
func forwarding(operation string) *handler {
	return &handler{do: func(ctx context.Context, c *service.Call) error {
		if _, err := c.Host(ctx, operation, fmt.Appendf(nil, `{"connection":"crm","poison":%t}`, c.Message.ID == "poison")); err != nil {
			return errors.New("something went wrong")
		}
		return nil
	}}
}

func TestOutagesUseNoAttempts(t *testing.T) {
	for name, c := range map[string]struct {
		operation, problem string
		set                func(r *rig, broken bool)
		resume             time.Duration
		mostCalls          int
	}{
		"connection down": {"partner.send", "the outgoing connection crm is down (crm: connection refused)", func(r *rig, b bool) { r.partner.down.Store(b) }, 5 * time.Second, 20},
		"breaker open":    {"partner.send", "the circuit breaker is open", func(r *rig, b bool) { r.partner.breaker.Store(b) }, 30 * time.Second, 130},
		"topic full":      {"topic.publish", "the topic is full", func(r *rig, b bool) { r.partner.full.Store(b) }, 10 * time.Second, 75},
		"connection disabled": {"partner.send", "is disabled", func(r *rig, b bool) {
			r.apply(connectortest.Specs{"crm": fmt.Sprintf(`{"type":"http","url":"http://crm.test","enabled":%t}`, !b)})
		}, 5 * time.Second, 20},
	} {
		t.Run(name, func(t *testing.T) {
			testkit.Bubble(t, func(t *testing.T) {
				b, h := &broker{}, forwarding(c.operation)
				r := run(t, "n", newStore("n"), b, h, `,"attempts":1,"max_in_flight":5`)
				c.set(r, true)
				b.publish("", "1", "2", "3", "4", "5", "6")
				pass(10*time.Minute + time.Millisecond)
				wantList(t, "verdicts", b.verdicts())
				r.wantProblem(c.problem)
				cause := base.CauseConnectionDown
				if strings.HasPrefix(name, "topic") {
					cause = base.CauseTopicUnavailable
				}
				r.wantPaused("max_wait", cause)
				if calls, recorded := len(h.calls()), len(r.noted.all); calls > c.mostCalls || recorded != 5 || strings.Count(r.log.String(), "messages are waiting") != 1 {
					t.Errorf("got %d calls and %d recorded attempts, want at most %d and 5, and one warning", calls, recorded, c.mostCalls)
				}
				c.set(r, false)
				pass(c.resume)
				if got := strings.Join(b.verdicts(), ","); strings.Count(got, "done") != 6 {
					t.Errorf("%s after the outage, the verdicts are %s", c.resume, got)
				}
				r.wantProblem("")
				r.wantState(channelapi.ChannelUp, "")
			})
		})
	}
}

func TestPoisonMessageUsesItsAttempts(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, h := &broker{}, forwarding("partner.send")
		b.publish("", "poison", "2")
		run(t, "n", newStore("n"), b, h, `,"attempts":3`)
		pass(3 * time.Second)
		wantList(t, "calls", h.calls(), "poison", "poison", "poison", "2")
		wantList(t, "verdicts", b.verdicts(), "poison dead", "2 done")
	})
}

func TestOutageEndsBeforeThePing(t *testing.T) {
	for refusals, want := range map[int64]string{1: "1 done", 100: "1 dead"} {
		testkit.Bubble(t, func(t *testing.T) {
			b, h := &broker{}, forwarding("partner.send")
			r := run(t, "n", newStore("n"), b, h, `,"attempts":1`)
			r.partner.refusals.Store(refusals)
			b.publish("", "1")
			pass(time.Minute)
			wantList(t, "calls", h.calls(), "1", "1")
			wantList(t, "verdicts", b.verdicts(), want)
		})
	}
}

// Calls that succeed show that a connection works, even if its pings never do.
func TestUnreliablePings(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{}
		r := run(t, "n", newStore("n"), b, forwarding("partner.send"), `,"attempts":2,"max_in_flight":2`)
		r.partner.unpingable.Store(true)
		r.partner.down.Store(true)
		b.publish("", "1")
		pass(10 * time.Second)
		r.partner.down.Store(false)
		pass(time.Minute)
		wantList(t, "verdicts", b.verdicts(), "1 done")

		b.publish("", "poison")
		for range 30 {
			pass(time.Second)
			b.publish("", "good")
		}
		if got := strings.Join(b.verdicts(), ","); !strings.Contains(got, "poison dead") {
			t.Errorf("the verdicts are %s", got)
		}
	})
}

func TestMaxWaitCountsFromPublication(t *testing.T) {
	for setting, want := range map[string]time.Duration{"0s": time.Second, "30m": time.Second, "61m": 61 * time.Second} {
		testkit.Bubble(t, func(t *testing.T) {
			b := &broker{adjust: func(d *connector.Delivery) { d.Time = time.Now().Add(-time.Hour) }}
			r := run(t, "n", newStore("n"), b, forwarding("partner.send"), `,"attempts":2,"max_wait":"`+setting+`"`)
			r.partner.down.Store(true)
			b.publish("", "1")
			pass(want - time.Millisecond)
			wantList(t, "verdicts with max_wait="+setting, b.verdicts())
			pass(time.Millisecond)
			wantList(t, "verdicts with max_wait="+setting, b.verdicts(), "1 dead")
		})
	}
}

func TestWaitingMessagesAreReturnedOnDrain(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{}
		r := run(t, "n", newStore("n"), b, forwarding("partner.send"), `,"attempts":1`)
		r.partner.down.Store(true)
		b.publish("", "1")
		pass(time.Minute)
		r.Leave(t.Context())
		wantList(t, "verdicts", b.verdicts(), "1 returned")
	})
}

func TestRejectionDoesNotWait(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{}
		r := run(t, "n", newStore("n"), b, &handler{do: func(ctx context.Context, c *service.Call) error {
			_, _ = c.Host(ctx, "partner.send", []byte(`{"connection":"crm"}`)) // optional
			if c.Message.ID == "invalid" {
				return service.Errorf(422, "bad", "rejected")
			}
			return connector.Rejected("db", errors.New("duplicate key"))
		}}, `,"attempts":1`)
		r.partner.down.Store(true)
		b.publish("", "invalid", "duplicate")
		synctest.Wait()
		wantList(t, "verdicts", b.verdicts(), "invalid dead", "duplicate dead")
	})
}
