package throttle

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/admission"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/backoff"
)

// CodeThrottled is the error code of an operation that could not wait for a hold.
const CodeThrottled = "outgoing_throttled"

const (
	codeRateLimited = "outgoing_rate_limited"

	// A third of the time until the deadline, within these bounds, is reserved for the request itself.
	// A request that is sent at the last moment would have an unknown outcome.
	minReserve = 250 * time.Millisecond
	maxReserve = 5 * time.Second
)

// pacer implements [connector.Pacer].
type pacer struct {
	*limiter
	ticket *Ticket // nil unless the call is background work

	run *resumable.Run // nil unless that is a job's run that sends mail

	latest     time.Time // the operation does not wait beyond it
	sentAt     time.Time
	duringHold bool
	superseded bool // a change to the connection has ended its wait
}

// Pace returns the context for one operation of a call on the named connection.
func (m *Manager) Pace(ctx context.Context, name string, call *service.Call) context.Context {
	l := m.limiter(name)
	if l == nil {
		return ctx
	}
	bound, _ := m.tickets.Load(call.Root())
	ticket, _ := bound.(*Ticket)
	p := &pacer{limiter: l, ticket: ticket}
	if l.isMail && call.Job != nil {
		p.run = resumable.Of(ctx, call)
	}
	return connector.WithPacer(ctx, p)
}

// ShouldRepeat reports whether the operation of ctx, which [Manager.Pace] returned, must run again with its
// connection's new settings. That applies only to a run that resumes: its mails are recorded by Message-ID, so
// the repetition omits the recipients who already have this one.
func ShouldRepeat(ctx context.Context) bool {
	p, ok := connector.PacerOf(ctx).(*pacer)
	return ok && p.superseded && p.run.Resumes()
}

// ignoresHold reports whether the request is sent during a hold, which it ends if it is accepted.
func (p *pacer) ignoresHold() bool { return p.ticket.expired() || p.isMail && p.ticket == nil }

// mayWait reports whether the operation can wait for the rest of a hold. A run that resumes stops for a drain.
func (p *pacer) mayWait(ctx context.Context, left time.Duration) bool {
	p.superseded = p.hasOldSettings()
	return !p.superseded && left <= p.patience(ctx) && (!p.run.Resumes() || !p.run.NoteCheckpoint())
}

// hasOldSettings reports whether a mail's connection has changed during the operation, which would otherwise
// keep trying the previous account or sender.
func (p *pacer) hasOldSettings() bool { return p.isMail && p.hold.m.limiter(p.name) != p.limiter }

func (p *pacer) patience(ctx context.Context) time.Duration {
	deadline, ok := ctx.Deadline()
	if !ok {
		return maxHold
	}
	if p.latest.IsZero() {
		p.latest = deadline.Add(-min(max(time.Until(deadline)/3, minReserve), maxReserve))
	}
	return max(time.Until(p.latest), 0)
}

// Wait implements [connector.Pacer].
func (p *pacer) Wait(ctx context.Context) *service.Error {
	for {
		if !p.waitForHold(ctx) {
			return p.throttledError()
		}
		if p.rate != nil {
			if wait, ok := p.waitForSlot(ctx); !ok {
				return p.reject(codeRateLimited, wait, "the rate limit allows no request before the call's deadline; raise rate_limit, its burst or the timeout")
			}
		}
		if p.duringHold = p.hold.check() > 0; !p.duringHold || p.ignoresHold() {
			p.sentAt = time.Now()
			p.ticket.note(p.name, nil)
			return nil
		}
	}
}

// waitForSlot waits for the request's turn in the rate limit. If that takes too long, wait is the time until then.
func (p *pacer) waitForSlot(ctx context.Context) (wait time.Duration, ok bool) {
	if admission.IsSpareOnly(ctx) {
		return p.waitForSpareSlot(ctx)
	}
	patience := p.patience(ctx)
	wait = p.rate.take(ctx, opSend, patience)
	return wait, wait <= patience && backoff.Sleep(ctx, wait)
}

// waitForSpareSlot reserves nothing while it waits, so requests that arrive later go first.
func (p *pacer) waitForSpareSlot(ctx context.Context) (wait time.Duration, ok bool) {
	for {
		wait = p.rate.take(ctx, opSpare, 0)
		if wait == 0 {
			return 0, true
		}
		if wait > p.patience(ctx) || !backoff.Sleep(ctx, wait) {
			return wait, false
		}
	}
}

// waitForHold waits for the end of a hold and for a turn in the ramp-up. It returns false if that takes too long.
func (p *pacer) waitForHold(ctx context.Context) bool {
	for !p.ignoresHold() {
		if p.hold.check() > 0 {
			if !p.sleepWhileHeld(ctx, p.ticket, func(left time.Duration) bool { return p.mayWait(ctx, left) }) {
				return false
			}
		} else if wait := p.hold.ramp(opSend); wait == 0 {
			break
		} else if wait > p.patience(ctx) || !backoff.Sleep(ctx, wait) {
			return false
		}
	}
	return true
}

// sleepWhileHeld returns true when the hold has ended or t has expired. It returns false if ctx ends or
// mayWait rejects the remaining time. t can be nil.
func (l *limiter) sleepWhileHeld(ctx context.Context, t *Ticket, mayWait func(left time.Duration) bool) bool {
	if t != nil && t.message.Held != nil && mayWait(l.hold.remaining()) {
		defer t.message.Held(l.name)()
	}
	for left := l.hold.remaining(); left > 0 && !t.expired(); left = l.hold.check() {
		if !mayWait(left) || !backoff.Sleep(ctx, min(left, pollEvery)) {
			return false
		}
	}
	return true
}

// Throttled implements [connector.Pacer].
func (p *pacer) Throttled(_ context.Context, retryAfter time.Duration, final bool) *service.Error {
	p.hold.extend(retryAfter)
	p.hold.requestSync()
	if final || p.ignoresHold() {
		return p.throttledError()
	}
	return nil
}

// Accepted implements [connector.Pacer].
func (p *pacer) Accepted(context.Context) {
	if p.hold.accept(p.sentAt, p.duringHold); p.duringHold {
		p.hold.requestSync()
	}
}

func (p *pacer) throttledError() *service.Error {
	left := max(p.hold.remaining(), time.Second)
	after := "a 429 response"
	if p.isMail {
		after = "a reply about the mail account"
	}
	return p.reject(CodeThrottled, left, "the connection is throttled after "+after+"; retry in "+left.Round(time.Second).String())
}

func (p *pacer) reject(code string, wait time.Duration, why string) *service.Error {
	e := &service.Error{
		Code: code, Status: http.StatusServiceUnavailable, Message: p.name + ": " + why,
		Details: map[string]any{"connection": p.name, "sent": false, "retry_after_ms": wait.Milliseconds()},
	}
	p.ticket.note(p.name, new(*e))
	return e
}
