package throttle

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/platform/admission"
	"signalbox.internal/odb/backoff"
)

// probeFor is how long other messages wait for the first one to show which connections a service uses.
const probeFor = 2 * time.Second

// reportAfter is the shortest wait for a rate limit that a channel reports.
const reportAfter = 10 * time.Second

type consumer struct{ channel, service string }

// usage lists the limited connections of a channel's service.
type usage struct {
	named    []string                 // by its code
	recent   atomic.Pointer[[]string] // by the last message that used any
	complete bool                     // it uses only the named ones

	probe    atomic.Pointer[time.Time] // when the first message started
	probed   chan struct{}
	endProbe func()
}

func (u *usage) connections() []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(u.named, *u.recent.Load()))))
}

func (m *Manager) usageOf(t *table, c consumer) *usage {
	t.mu.Lock()
	defer t.mu.Unlock()
	if u := t.usages[c]; u != nil {
		return u
	}
	u := &usage{probed: make(chan struct{})}
	u.endProbe = sync.OnceFunc(func() { close(u.probed) })
	u.recent.Store(new([]string))
	if m.cfg.Uses != nil {
		u.named, u.complete = m.cfg.Uses(t.snap, c.service)
		u.named = slices.DeleteFunc(u.named, func(name string) bool { return t.limiters[name] == nil })
	}
	t.usages[c] = u
	return u
}

// Applies reports whether a channel's service may use a connection that has limits.
func (m *Manager) Applies(channel, serviceName string) bool {
	t := m.active.Load()
	if len(t.limiters) == 0 {
		return false
	}
	u := m.usageOf(t, consumer{channel, serviceName})
	return !u.complete || len(u.named) > 0
}

// Admit blocks until a message may start its service, it yields, or ctx ends. The caller must close the ticket.
func (m *Manager) Admit(ctx context.Context, message Message) *Ticket {
	active := m.active.Load()
	u := m.usageOf(active, consumer{message.Channel, message.Service})
	t := &Ticket{m: m, message: message, usage: u}
	if active.hasRates && !u.complete && !u.probe.CompareAndSwap(nil, new(time.Now())) {
		backoff.SleepOr(ctx, probeFor-time.Since(*u.probe.Load()), u.probed)
	}
	names := u.connections()
	t.await(ctx, message.RejectedBy)
	for _, name := range names {
		if name != message.RejectedBy && !t.yields {
			t.await(ctx, name)
		}
	}
	return t
}

// AdmitCall implements [admission.Limits].
func (m *Manager) AdmitCall(ctx context.Context, source, serviceName, rejectedBy string) admission.Ticket {
	return m.Admit(ctx, Message{Channel: source, Service: serviceName, RejectedBy: rejectedBy})
}

// await waits for the message's admission to one connection.
func (t *Ticket) await(ctx context.Context, name string) {
	computed := !slices.Contains(t.usage.named, name)
	for l := t.m.limiter(name); l != nil && ctx.Err() == nil; l = t.m.limiter(name) {
		switch {
		case l.hold.check() == 0 || t.expired():
			if l.admit(ctx, t) {
				t.admitted = append(t.admitted, l)
				return
			}
		case computed && name != t.message.RejectedBy: // only another message is known to need it
			return
		case computed && t.message.MayYield:
			t.yields, t.rejectedBy = true, name
			return
		default:
			l.sleepWhileHeld(ctx, t, func(time.Duration) bool { return t.m.limiter(name) == l })
		}
	}
}

// admit waits for a message's turn. It returns false if ctx ends, a hold starts or the connection changes.
func (l *limiter) admit(ctx context.Context, t *Ticket) bool {
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-ctx.Done():
		return false
	}
	var done func()
	defer func() {
		if done != nil {
			done()
		}
	}()
	for ctx.Err() == nil && t.m.limiter(l.name) == l && (l.hold.check() == 0 || t.expired()) {
		wait := l.hold.ramp(opAdmit)
		if wait == 0 && l.rate != nil {
			if wait = l.rate.take(ctx, opAdmit, 0); wait > 0 {
				wait += rand.N(lead / 2) // otherwise the node nearest to Redis would always win
			}
		}
		if wait == 0 {
			return true
		}
		if wait > reportAfter && done == nil && t.message.Limited != nil {
			done = t.message.Limited(l.name)
		}
		backoff.SleepOr(ctx, min(wait, pollEvery), l.refunded)
	}
	return false
}
