package consumer_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/prometheus/common/expfmt"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
)

// A source that blocks without regard for its context, or panics, is replaced.
func TestFrozenAndPanickingSources(t *testing.T) {
	for _, call := range []string{"Receive", "Probe", "Settle", "Close", "Next"} {
		for _, fault := range []string{"freezes", "panics"} {
			t.Run(call+" "+fault, func(t *testing.T) {
				testkit.Bubble(t, func(t *testing.T) {
					thaw, b, h := make(chan struct{}), &broker{}, &handler{}
					b.hook = func(_ context.Context, current string) error {
						switch {
						case current == call && fault == "panics":
							panic("nil map")
						case current == call:
							<-thaw
							return errors.New("closed")
						case current == "Probe" && (call == "Close" || call == "Next"):
							return errors.New("missed heartbeat")
						}
						return nil
					}
					b.publish("", "1")
					r := run(t, "n", newStore("n"), b, h, "")
					down := false
					for range 70 {
						pass(time.Second)
						down = down || r.status().State == channelapi.ChannelDown && len(r.Problems()) > 0
					}
					if !down {
						t.Error("the channel was never reported as down")
					}
					b.setHook(nil)
					b.publish("", "2")
					if call == "Next" { // only a probe could reveal that it still hangs
						close(thaw)
					} else {
						defer close(thaw)
					}
					pass(3 * time.Minute)
					r.wantState(channelapi.ChannelUp, "")
					r.wantProblem("")
					if open, _, left := b.counts(); open != 1 || left != 0 {
						t.Errorf("%d sources are open and %d messages remain, want 1 and 0", open, left)
					}
				})
			})
		}
	}
}

func TestReconnectsWithBackoff(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		var tries atomic.Int64
		b := &broker{hook: func(context.Context, string) error {
			tries.Add(1)
			time.Sleep(time.Second)
			return errors.New("connection refused")
		}}
		r := run(t, "n", newStore("n"), b, &handler{}, "")
		r.wantState(channelapi.ChannelDown, "connecting")
		r.wantProblem("")
		pass(time.Hour)
		r.wantProblem("since 2000-01-01T00:00:00Z: receive messages from broker: connection refused")
		if n := tries.Load(); n < 100 || n > 140 || strings.Count(r.log.String(), "cannot receive") != 1 {
			t.Errorf("got %d attempts in an hour, want about 120 and one warning:\n%s", n, &r.log)
		}
	})
}

func TestLateSourceIsClosed(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		var first atomic.Bool
		b := &broker{hook: func(_ context.Context, call string) error {
			if call == "Receive" && !first.Swap(true) {
				time.Sleep(time.Minute)
			}
			return nil
		}}
		run(t, "n", newStore("n"), b, &handler{}, "")
		pass(2 * time.Minute)
		if open, _, _ := b.counts(); open != 1 || len(b.subscriptions()) != 2 {
			t.Errorf("%d of %d sources are open, want 1 of 2", open, len(b.subscriptions()))
		}
	})
}

func TestDrainWithFrozenSource(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		thaw, b := make(chan struct{}), &broker{prefetch: 100}
		defer close(thaw)
		b.publish("a", "1", "2", "3")
		r := run(t, "n", newStore("n"), b, slow(time.Hour), `,"timeout":"1h"`)
		pass(time.Second)
		b.setHook(func(context.Context, string) error { <-thaw; return errors.New("closed") })
		start := time.Now()
		r.stop()
		if took := time.Since(start); took < 30*time.Second || took > 55*time.Second {
			t.Errorf("stopping took %s with a drain timeout of 30s", took)
		}
	})
}

func TestDeadLetterIsStoredBeforeTheAcknowledgement(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, b, h := newStore("n"), &broker{}, failing()
		r := run(t, "n", s, b, h, `,"attempts":2`)
		r.link.cut.Store(true)
		b.publish("", "1")
		pass(10 * time.Minute)
		wantList(t, "verdicts", b.verdicts())
		r.wantProblem("cannot store a dead letter: connection refused")
		r.link.cut.Store(false)
		pass(time.Minute)
		wantList(t, "verdicts", b.verdicts(), "1 dead")
		wantList(t, "calls", h.calls(), "1", "1")
		r.wantProblem("")
		if got := s.deadLetters(); len(got) != 1 || got[0].Message != "1" || got[0].Attempts != 2 {
			t.Errorf("the dead letters are %+v", got)
		}

		r.link.cut.Store(true)
		b.publish("", "2")
		pass(time.Minute)
		r.stop()
		wantList(t, "verdicts", b.verdicts(), "1 dead", "2 returned")
	})
}

func TestFaultyDeliveryIsDeadImmediately(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b, h := &broker{adjust: func(d *connector.Delivery) { d.Fault = service.Errorf(500, "undecodable", "bad frame") }}, &handler{}
		b.publish("", "1")
		run(t, "n", newStore("n"), b, h, "")
		synctest.Wait()
		wantList(t, "verdicts", b.verdicts(), "1 dead")
		wantList(t, "calls", h.calls())
	})
}

func TestBodyAsBlob(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{}
		b.publish("", "abc")
		run(t, "n", newStore("n"), b, &handler{do: func(_ context.Context, c *service.Call) error {
			if !strings.Contains(string(c.Input), `"size":5`) {
				t.Errorf("the input is %s, want a blob of 5 bytes", c.Input)
			}
			return nil
		}}, `,"body":"blob"`)
		synctest.Wait()
		wantList(t, "verdicts", b.verdicts(), "abc done")
	})
}

func TestChangesRestartTheChannel(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{}
		r := run(t, "n", newStore("n"), b, &handler{}, "")
		for i, step := range []struct {
			change connectortest.Specs
			opened int
		}{
			{connectortest.Specs{"other": `{"type":"amqp","username":"u","host":"other.test"}`}, 1},
			{connectortest.Specs{"channel/orders": brokerChannel(`,"attempts":3`)}, 2},
			{connectortest.Specs{"broker": `{"type":"amqp","username":"u","host":"new.test"}`}, 3},
		} {
			synctest.Wait()
			r.apply(step.change)
			synctest.Wait()
			if open, _, _ := b.counts(); open != 1 || len(b.subscriptions()) != step.opened {
				t.Errorf("step %d: %d of %d sources are open, want 1 of %d", i, open, len(b.subscriptions()), step.opened)
			}
		}
	})
}

// feed poses as a WebSocket server, whose connections can have a security definition.
type feed struct{ *broker }

func (feed) Type() string      { return "websocket" }
func (feed) Transport() string { return "websocket" }

func TestChangedSecurityRestartsTheChannel(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{}
		r := run(t, "n", newStore("n"), feed{b}, &handler{}, "")
		for i, header := range []string{"X-Key", "X-Key", "X-Other"} {
			r.apply(connectortest.Specs{"security/key": `{"type":"apikey","header":"` + header + `","key":{"ref":"env:KEY"}}`})
			synctest.Wait()
			if got, want := len(b.subscriptions()), []int{1, 1, 2}[i]; got != want {
				t.Errorf("step %d: the source was opened %d times, want %d", i, got, want)
			}
		}
	})
}

func TestMetrics(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{prefetch: 3}
		b.publish("", "1", "2", "3", "4", "5", "6")
		r := run(t, "n", newStore("n"), b, slow(20*time.Second), "")
		pass(31 * time.Second)
		var want strings.Builder
		values := map[string]string{"up": "1", "in_flight": "1", "waiting": "2", "backlog_messages": "2", "backlog_oldest_seconds": "60", "reconnects_total": "0"}
		for name, value := range values {
			want.WriteString("signalbox_consumer_" + name + `{channel="orders"} ` + value + "\n")
		}
		want.WriteString(`signalbox_consumer_settled_total{channel="orders",verdict="done"} 1` + "\n")
		for line := range strings.Lines(want.String()) {
			name, _, _ := strings.Cut(line, "{")
			got, err := testutil.CollectAndFormat(r.Manager, expfmt.TypeTextPlain, name)
			if err != nil || !strings.Contains(string(got), line) {
				t.Errorf("got %s (%v), want %s", got, err, line)
			}
		}
	})
}
