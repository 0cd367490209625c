package throttle

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// patientRedis ignores deadlines, so that a slow machine does not look like an outage.
type patientRedis struct{ Redis }

func (r patientRedis) Eval(ctx context.Context, script, key string, args ...any) (any, error) {
	return r.Redis.Eval(context.WithoutCancel(ctx), script, key, args...)
}

func startRedis(t *testing.T) Redis {
	t.Helper()
	known, stopped := make(chan struct{}), make(chan error)
	close(known)
	s, err := kv.New(kv.Config{Node: "a", Nodes: peer.NewNodes(nil, func() []member.View { return nil }), MembersKnown: known, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	go func() { stopped <- s.Run(t.Context()) }()
	t.Cleanup(func() { <-stopped })
	return patientRedis{s}
}

func oneOfThree(redis Redis) *Manager {
	return New(Config{Redis: redis, Log: slog.Default(), Members: func() ([]string, bool) { return []string{"a", "b", "c"}, true }})
}

// Two nodes that share a limit behave like one node without Redis whose limit is three times as high.
func TestRate(t *testing.T) {
	const interval = 26 * time.Hour
	redis := startRedis(t)
	limit := func(n int) odb.OutgoingRateLimit {
		return odb.OutgoingRateLimit{Requests: 3 * n, Per: odb.Duration(75 * time.Hour), Burst: 3 * n}
	}
	for name, nodes := range map[string][]*rate{
		"shared": {newRate(oneOfThree(redis), "crm", limit(1)), newRate(oneOfThree(redis), "crm", limit(1))},
		"local":  {newRate(oneOfThree(nil), "crm", limit(3))},
	} {
		for i, step := range []struct {
			op             string
			patience, want time.Duration
		}{
			{opAdmit, 0, 0},
			{opAdmit, 0, 0},
			{opAdmit, 0, interval},
			{opRefund, 0, 0},
			{opAdmit, 0, 0},
			{opSend, 0, 0},
			{opSend, 0, 0},
			{opSend, 0, 0},
			{opSend, 0, interval},
			{opSend, interval, interval},
			{opSend, 0, 2 * interval},
			{opAdmit, 0, 3 * interval},
		} {
			if got := nodes[i%len(nodes)].take(t.Context(), step.op, step.patience); got.Round(time.Hour) != step.want {
				t.Errorf("%s, step %d: %s waits %s, want %s", name, i, step.op, got, step.want)
			}
		}
	}
}

func TestSpareRequestLeavesSlotsToProduction(t *testing.T) {
	const interval = 26 * time.Hour
	redis := startRedis(t)
	for name, m := range map[string]*Manager{"shared": oneOfThree(redis), "local": New(Config{})} {
		for first, wantSlots := range map[string]int{opSend: 2, opAdmit: 3, opSpare: 2} {
			r := newRate(m, first, odb.OutgoingRateLimit{Requests: 3, Per: odb.Duration(75 * time.Hour), Burst: 3})
			if wait := r.take(t.Context(), first, 0); wait != 0 {
				t.Errorf("%s: %s waits %s on an idle connection", name, first, wait)
			}
			for range 5 {
				if wait := r.take(t.Context(), opSpare, 0); wait.Round(time.Hour) != interval {
					t.Errorf("%s: after %s, a spare request waits %s, want %s", name, first, wait, interval)
				}
			}
			for slot := range wantSlots {
				if wait := r.take(t.Context(), opSend, 0); wait != 0 {
					t.Errorf("%s: after %s, production waits %s for slot %d of its burst", name, first, wait, slot)
				}
			}
		}
	}
}

func TestHoldIsShared(t *testing.T) {
	redis := startRedis(t)
	a, b := &hold{m: oneOfThree(redis), key: "h", enabled: true}, &hold{m: oneOfThree(redis), key: "h", enabled: true}
	want := func(left time.Duration) {
		t.Helper()
		for _, h := range []*hold{a, b} {
			h.syncedAt = time.Time{}
			if got := h.sync(t.Context()); got.Round(time.Hour) != left {
				t.Errorf("the hold lasts %s, want %s", got, left)
			}
		}
	}
	a.extend(365 * 24 * time.Hour)
	b.extend(time.Hour)
	want(maxHold)
	a.accept(time.Now().Add(-time.Hour), true)
	want(maxHold)
	a.accept(time.Now().Add(time.Second), true)
	want(0)
}

func TestIdleNodeReportsAHold(t *testing.T) {
	redis := startRedis(t)
	idle, h := oneOfThree(redis), &hold{m: oneOfThree(redis), key: "h", enabled: true}
	idle.active.Store(&table{limiters: map[string]*limiter{"crm": {hold: hold{m: idle, key: "h", enabled: true}}}})
	h.extend(time.Hour)
	h.sync(t.Context())
	go idle.Run(t.Context())
	testkit.Eventually(t, "the hold is known", func() bool { return idle.HeldFor("crm") > 0 })
}

// countingRedis has no keys, and counts its requests.
type countingRedis struct{ requests int }

func (r *countingRedis) Eval(context.Context, string, string, ...any) (any, error) {
	r.requests++
	return int64(0), nil
}

func TestUnthrottledConnectionsShareOneRequest(t *testing.T) {
	redis := new(countingRedis)
	m, limiters := oneOfThree(redis), map[string]*limiter{}
	for _, name := range []string{"crm", "erp", "shop"} {
		limiters[name] = &limiter{name: name, hold: hold{m: m, key: name, enabled: true}}
	}
	m.active.Store(&table{limiters: limiters, usages: map[consumer]*usage{}})
	m.refresh(t.Context())
	_, err := m.RunJob(t.Context(), &service.Call{Job: &service.Job{Name: "j", Attempt: 1}}, func(context.Context) error { return nil })
	if err != nil || redis.requests != 1 {
		t.Errorf("got %d requests, %v; want one for the refresh and none for the job", redis.requests, err)
	}
}

// withConnection returns a manager with the connection crm, which has a hold and no rate limit.
func withConnection(redis Redis) *Manager {
	m := oneOfThree(redis)
	l := &limiter{name: "crm", hold: hold{m: m, key: "h", enabled: true}, turn: make(chan struct{}, 1)}
	m.active.Store(&table{limiters: map[string]*limiter{"crm": l}, usages: map[consumer]*usage{}})
	return m
}

// frozenRedis never responds.
type frozenRedis struct{}

func (frozenRedis) Eval(ctx context.Context, _, _ string, _ ...any) (any, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestFrozenRedisDelaysNoRequest(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		m := withConnection(frozenRedis{})
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer cancel()
		running.Go(func() { m.Run(ctx) })
		tick := time.NewTicker(250 * time.Millisecond)
		for range 80 {
			due := <-tick.C
			ticket := m.Admit(ctx, Message{RejectedBy: "crm"})
			p := &pacer{limiter: m.limiter("crm"), ticket: ticket}
			if err := p.Wait(ctx); err != nil {
				t.Fatal(err)
			}
			p.Accepted(ctx)
			ticket.Close(ctx)
			if _, err := m.RunJob(ctx, &service.Call{Job: &service.Job{Name: "j", Attempt: 1}}, func(context.Context) error { return nil }); err != nil {
				t.Fatal(err)
			}
			if waited := time.Since(due); waited > 0 {
				t.Fatalf("the request waited %s", waited)
			}
		}
	})
}

func TestHoldReachesTheRequestsOfAnotherNode(t *testing.T) {
	redis := startRedis(t)
	a, b := withConnection(redis), withConnection(redis)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() { a.Run(t.Context()) })
	running.Go(func() { b.Run(t.Context()) })
	if err := (&pacer{limiter: a.limiter("crm")}).Throttled(t.Context(), maxHold, false); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the other node rejects requests", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		err := (&pacer{limiter: b.limiter("crm")}).Wait(ctx)
		return err != nil && err.Code == CodeThrottled
	})
}

func TestLimitsOutlastRedis(t *testing.T) {
	m, ctx := oneOfThree(startRedis(t)), t.Context()
	limit := odb.OutgoingRateLimit{Requests: 1, Per: odb.Duration(time.Hour), Burst: 1}
	sender, idle, h := newRate(m, "crm", limit), newRate(m, "crm", limit), &hold{m: m, key: "h", enabled: true}
	sender.take(ctx, opSend, 0)
	idle.take(ctx, opSync, 0)
	h.extend(time.Hour)
	h.sync(ctx)
	for i, r := range []*rate{sender, idle} {
		for _, redis := range []Redis{nil, startRedis(t)} {
			m.cfg.Redis, h.syncedAt = redis, time.Time{}
			if wait, held := r.take(ctx, opSend, 0), h.sync(ctx); wait == 0 || held == 0 {
				t.Errorf("node %d, Redis available %t: waits %s, held for %s", i, redis != nil, wait, held)
			}
		}
	}
}

func TestJobRetryOnAnotherNodeWaits(t *testing.T) {
	redis, started := startRedis(t), 0
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	for i := range 2 {
		m, c := oneOfThree(redis), &service.Call{Job: &service.Job{Name: "j", Attempt: i + 1}}
		l := &limiter{name: "crm", hold: hold{m: m, key: "h", enabled: true}}
		m.active.Store(&table{limiters: map[string]*limiter{"crm": l}, usages: map[consumer]*usage{}})
		_, err := m.RunJob(ctx, c, func(ctx context.Context) error {
			started++
			ticket, _ := m.tickets.Load(c)
			return (&pacer{limiter: l, ticket: ticket.(*Ticket)}).Throttled(ctx, maxHold, true)
		})
		if err == nil || started != 1 {
			t.Errorf("attempt %d: started %d times: %v", i+1, started, err)
		}
	}
}

func TestJobWaitsForItsTurn(t *testing.T) {
	for name, tc := range map[string]struct {
		per, wantWait time.Duration
		stopping      bool
	}{
		"the slot is near":         {per: 400 * time.Millisecond, wantWait: 200 * time.Millisecond},
		"the slot is too far away": {per: time.Hour},
		"the node stops":           {per: time.Minute, stopping: true},
	} {
		m := New(Config{Log: slog.New(slog.DiscardHandler), Uses: func(*odb.Snapshot, string) ([]string, bool) { return []string{"crm"}, true }})
		l := &limiter{name: "crm", hold: hold{m: m}, rate: newRate(m, "crm", odb.OutgoingRateLimit{Requests: 1, Per: odb.Duration(tc.per), Burst: 1})}
		m.active.Store(&table{limiters: map[string]*limiter{"crm": l}, usages: map[consumer]*usage{}})
		c, run := &service.Call{Job: &service.Job{Name: "j", Attempt: 1}}, &resumable.Run{Stopping: func() bool { return tc.stopping }}
		ctx, cancel := context.WithTimeout(resumable.With(t.Context(), c, run), time.Hour)
		start, started := time.Now(), false
		l.rate.take(ctx, opSend, 0)
		_, err := m.RunJob(ctx, c, func(context.Context) error { started = true; return nil })
		cancel()
		if waited := time.Since(start); waited < tc.wantWait || started == tc.stopping || run.Stopped() != tc.stopping {
			t.Errorf("%s: waited %s, started %t, moves to another node %t: %v", name, waited, started, run.Stopped(), err)
		}
	}
}
