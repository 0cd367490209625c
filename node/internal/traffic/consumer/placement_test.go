package consumer_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
)

// exclusive is a slow handler that fails the test if two of its calls overlap.
func exclusive(t *testing.T, d time.Duration) *handler {
	var running atomic.Int64
	wait := slow(d).do
	return &handler{do: func(ctx context.Context, c *service.Call) error {
		defer running.Add(-1)
		if running.Add(1) > 1 {
			t.Error("two nodes are consuming")
		}
		return wait(ctx, c)
	}}
}

func TestSingleConsumerHandsOverOnDrain(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, b, h := newStore("a", "b"), &broker{}, exclusive(t, 20*time.Second)
		b.publish("", "1", "2")
		first := run(t, "a", s, b, h, `,"nodes":"one"`)
		first.wantState(channelapi.ChannelUp, "")
		second := run(t, "b", s, b, h, `,"nodes":"one"`)
		second.wantState(channelapi.ChannelStandby, "node a consumes")
		second.wantProblem("")
		if sum := consumer.Summarize(append(second.Status(), first.Status()...)); len(sum) != 1 || sum[0].State != channelapi.ChannelUp || sum[0].InFlight != 1 || len(sum[0].Nodes) != 2 {
			t.Errorf("the summary is %+v", sum)
		}
		first.paused.Store(true)
		pass(21 * time.Second)
		first.wantPaused("not accepting work", base.CauseNodeOffline)
		second.wantState(channelapi.ChannelUp, "")
		wantList(t, "calls", h.calls(), "1", "2")
		if sub := b.subscriptions()[1]; !sub.Exclusive || sub.Cursor != nil {
			t.Errorf("the subscription is %+v", sub)
		}
	})
}

func TestWorkStopsBeforeTheLeaseEnds(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, b, h := newStore("a", "b"), &broker{single: true}, exclusive(t, 50*time.Second)
		b.publish("", "1")
		first := run(t, "a", s, b, h, "")
		synctest.Wait()
		second := run(t, "b", s, b, h, "")
		old, position := b.subscriptions()[0].Cursor, map[string][]byte{}
		for i := range 1200 { // several pages
			position[fmt.Sprint("k", i)] = []byte("v")
		}
		check(t, old.Save(t.Context(), position))
		first.link.cut.Store(true)
		pass(11 * time.Second)
		first.wantPaused("the ODB is unavailable", base.CauseODBUnavailable)
		first.wantProblem("the ODB is unavailable: connection refused")
		second.wantState(channelapi.ChannelUp, "")
		wantList(t, "verdicts", b.verdicts(), "1 returned")

		first.link.cut.Store(false)
		pass(time.Second)
		first.wantProblem("")
		if old.Save(t.Context(), position) == nil {
			t.Error("the former consumer moved the cursor")
		}
		if got, err := b.subscriptions()[1].Cursor.Load(t.Context()); err != nil || len(got) != len(position) {
			t.Errorf("the successor loaded %d entries: %v", len(got), err)
		}
	})
}

func TestOnlyNodeNeedsNoLease(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, b, h := newStore("a"), &broker{single: true}, exclusive(t, 30*time.Second)
		first := run(t, "a", s, b, h, "")
		first.link.cut.Store(true)
		pass(time.Minute)
		first.wantState(channelapi.ChannelUp, "")
		first.link.cut.Store(false)
		pass(time.Minute)
		if s.written() != 0 {
			t.Errorf("an idle channel made %d writes", s.written())
		}
		for range 3 {
			check(t, b.subscriptions()[0].Cursor.Save(t.Context(), map[string][]byte{"k": {1}}))
			pass(time.Minute)
		}

		b.publish("", "1", "2")
		s.join("b")
		pass(time.Second)
		run(t, "b", s, b, h, "")
		pass(62 * time.Second)
		wantList(t, "verdicts", b.verdicts(), "1 done", "2 done")
	})
}

func TestNamedNode(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, b := newStore("a", "b"), &broker{}
		first, second := run(t, "a", s, b, &handler{}, `,"nodes":"b"`), run(t, "b", s, b, &handler{}, `,"nodes":"b"`)
		pass(time.Minute)
		first.wantState(channelapi.ChannelStandby, "only node b")
		first.wantProblem("")
		second.wantState(channelapi.ChannelUp, "")
		if subs := b.subscriptions(); len(subs) != 1 || !subs[0].Exclusive || s.written() != 0 {
			t.Errorf("got %d subscriptions and %d writes, want an exclusive one and none", len(subs), s.written())
		}
		first.apply(map[string]string{"channel/orders": brokerChannel(`,"nodes":"c"`)})
		first.wantProblem(`the cluster has no node named "c"`)
	})
}

func TestExpectEvery(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		const settings, overdue = `,"expect_every":"10m","nodes":"a"`, "but one is expected every 10m"
		s, b := newStore("a", "b"), &broker{}
		first, second := run(t, "a", s, b, &handler{}, settings), run(t, "b", s, b, &handler{}, settings)
		for range 1200 {
			b.publish("", "x")
			pass(time.Second)
			second.wantProblem("")
		}
		if s.written() > 130 {
			t.Errorf("1,200 messages caused %d writes", s.written())
		}
		pass(9*time.Minute + 50*time.Second)
		second.wantProblem("")
		pass(time.Minute)
		first.wantProblem(overdue)
		second.wantProblem(overdue)

		first.stop()
		first = run(t, "a", s, b, &handler{}, settings)
		first.wantProblem("")
		pass(11 * time.Second)
		first.wantProblem(overdue)

		b.publish("", "x")
		first.wantProblem("")
		pass(21 * time.Second)
		second.wantProblem("")

		second.link.cut.Store(true)
		pass(11 * time.Minute)
		second.wantProblem("") // it cannot know
	})
}
