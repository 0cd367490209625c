package flowmap

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/flowapi"
)

func trafficOf(c *Counter) map[key]flowapi.FlowTraffic {
	out := map[key]flowapi.FlowTraffic{}
	for _, e := range c.report().Edges {
		out[e.key] = e.FlowTraffic
	}
	return out
}

func TestCountsLeaveTheWindow(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		c := NewCounter()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		go func() { _ = c.Run(ctx) }()
		after := func(d time.Duration) map[key]flowapi.FlowTraffic {
			time.Sleep(d)
			synctest.Wait()
			return trafficOf(c)
		}
		for _, status := range []int{0, 0, 0, 404, 502, 503} {
			c.ServiceUsed("orders", "sql", "db", status)
		}
		c.ServiceUsed("orders", "sql", "typo", 500)
		db, typo := key{connectionCall, "orders", "db"}, key{connectionCall, "orders", "typo"}
		if got := after(time.Minute)[db]; got.Count != 6 || got.Failed != 2 || got.Refused != 1 || got.PerSecond != 0.1 {
			t.Errorf("after a minute: %+v, want 6 calls, 2 failed, 1 rejected and 0.1/s", got)
		}
		if got := after(4 * time.Minute)[db]; got.Count != 6 || got.PerSecond != 0 {
			t.Errorf("after five minutes: %+v, want 6 calls and no rate", got)
		}
		all := after(time.Minute)
		if got := all[db]; got.Count != 0 || got.Failed != 0 || time.Since(got.LastCall) != 6*time.Minute {
			t.Errorf("after six minutes: %+v, want only the time of the last call", got)
		}
		if _, kept := all[typo]; kept {
			t.Error("a name that never succeeded outlasts the window")
		}
		if all := after(retention); len(all) != 0 || c.size != 0 || len(c.targets) != 0 {
			t.Errorf("after a day: %+v, size %d, targets %v; want nothing", all, c.size, c.targets)
		}
	})
}

func TestEdgesAreBounded(t *testing.T) {
	t.Parallel()
	c := NewCounter()
	c.ServiceUsed("router", service.UseService, strings.Repeat("x", 10_000), 404)
	for i := range maxTargets + 7 {
		c.ServiceUsed("router", service.UseService, fmt.Sprint("target", i), 404)
	}
	c.ServiceUsed("other", service.UseTopic, "orders", 0)
	if r := c.report(); len(r.Edges) != maxTargets+1 || r.Uncounted != 7 {
		t.Errorf("%d edges and %d uncounted calls, want %d and 7", len(r.Edges), r.Uncounted, maxTargets+1)
	}
	for i := range maxEdges {
		c.ServiceUsed(fmt.Sprint("caller", i), "sql", "db", 0)
	}
	if got := len(c.report().Edges); got != maxEdges {
		t.Errorf("%d edges, want %d", got, maxEdges)
	}
}

func TestRetriesAreCallsButOneDelivery(t *testing.T) {
	t.Parallel()
	c := NewCounter()
	for _, d := range []*trace.Details{
		{Channel: "hook", Status: 202}, // the request is stored
		{Channel: "hook", Service: "s", Attempt: 1, Status: 500, Retrying: true},
		{Channel: "hook", Service: "s", Attempt: 2, Status: 200},
		{Channel: "hook", Status: 401},
	} {
		c.Take(&trace.Exchange{At: time.Now(), Details: d})
	}
	got := trafficOf(c)
	if calls := got[key{Link: channelCall, From: "hook"}]; calls.Count != 3 || calls.Failed != 1 || calls.Refused != 1 {
		t.Errorf("calls: %+v, want 3 with 1 failed and 1 rejected", calls)
	}
	if n := got[key{Link: delivery, From: "hook"}].Count; n != 1 {
		t.Errorf("%d deliveries, want 1", n)
	}
}

// BenchmarkRequest measures what the counter adds to every request.
func BenchmarkRequest(b *testing.B) {
	c := NewCounter()
	e := &trace.Exchange{At: time.Now(), Details: &trace.Details{Channel: "orders-create", Service: "orders.create", Status: 200}}
	b.ReportAllocs()
	for b.Loop() {
		c.Take(e)
	}
}

// BenchmarkUse measures what the counter adds to every call that a service makes.
func BenchmarkUse(b *testing.B) {
	c := NewCounter()
	b.ReportAllocs()
	for b.Loop() {
		c.ServiceUsed("orders.create", "sql", "orders.db", 0)
	}
}
