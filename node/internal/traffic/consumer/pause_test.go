package consumer_test

import (
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/channelapi"
)

const pausing = `,"attempts":1,"pause_after":2`

func TestPauseAfterDeadLettersInARow(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, b, h := newStore("n"), &broker{}, failingBad(0, errAccount)
		b.publish("", "bad1", "good1", "bad2", "bad3", "bad4", "good2")
		r := run(t, "n", s, b, h, pausing)
		wantPaused := func() {
			t.Helper()
			pass(time.Minute)
			r.wantPaused("pause_after=2", base.CausePauseAfter, "count", "2")
			r.wantProblem("signalbox messages resend --unresolved --channel orders")
			wantList(t, "calls", h.calls(), "bad1", "good1", "bad2", "bad3")
		}
		wantPaused()
		r.stop()
		r = run(t, "n", s, b, h, pausing)
		wantPaused()
		r.link.cut.Store(true)
		r.paused.Store(true)
		pass(time.Second)
		r.paused.Store(false)
		wantPaused()

		r.link.cut.Store(false)
		s.discardLetters()
		pass(3 * time.Second)
		r.wantState(channelapi.ChannelUp, "")
		r.wantProblem("")
		wantList(t, "calls after the pause", h.calls()[4:], "bad4", "good2")
	})
}

func TestPauseAppliesToAllNodes(t *testing.T) {
	for _, nodes := range []string{"all", "one"} {
		testkit.Bubble(t, func(t *testing.T) {
			s, b, h := newStore("a", "b"), &broker{}, failingBad(0, errAccount)
			settings := pausing + `,"nodes":"` + nodes + `"`
			second := run(t, "b", s, b, h, settings)
			second.paused.Store(true)
			pass(time.Second)
			second.paused.Store(false)
			first := run(t, "a", s, b, h, settings)
			b.publish("", "bad1", "bad2")
			pass(time.Minute)
			b.publish("", "good")
			pass(time.Minute)
			first.wantPaused("pause_after", base.CausePauseAfter)
			second.wantPaused("pause_after", base.CausePauseAfter)
			wantList(t, "calls", h.calls(), "bad1", "bad2")

			first.apply(map[string]string{"channel/orders": brokerChannel(`,"pause_after":3,"nodes":"` + nodes + `"`)})
			pass(time.Minute)
			wantList(t, "calls after raising the limit", h.calls()[2:], "good")
		})
	}
}

func TestUnreadableLettersDoNotPause(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		b := &broker{}
		r := run(t, "n", newStore("n"), b, &handler{}, pausing)
		r.link.cut.Store(true)
		pass(time.Minute)
		r.wantState(channelapi.ChannelUp, "")
	})
}
