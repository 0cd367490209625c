package consumer

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/platform/admission"
	"signalbox.internal/node/internal/traffic/throttle"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
)

// throttledPause separates the attempts of a message that is admitted, but whose request is not.
const throttledPause = 100 * time.Millisecond

// IsThrottled reports whether a channel is paused because a remote system has responded with 429, or
// by a rate limit.
func IsThrottled(s channelapi.ChannelStatus) bool {
	return s.State == channelapi.ChannelPaused && isThrottling(s.Cause)
}

func isThrottling(c *base.Cause) bool {
	return c.Is(base.CauseThrottled) || c.Is(base.CauseRateLimited)
}

func (cr *channelRunner) throttledCause(connection string) *base.Cause {
	return base.NewCause(base.CauseThrottled, "connection", connection, "max_wait", cr.channel.S.MaxWait.String())
}

func (cr *channelRunner) throttledReason(connection string) string {
	return fmt.Sprintf("the outgoing connection %s is throttled; they use no attempts for up to %s (max_wait)", connection, cr.channel.S.MaxWait)
}

// throttleState is what outgoing limits have done to a message's current call.
type throttleState struct {
	started time.Time         // of the first attempt
	outcome admission.Outcome // of the last attempt
}

// remainingThrottleWait is like remainingWait, but counts from the first attempt at a file's current batch,
// because a file can be old when it arrives and can take days.
func (p *processor) remainingThrottleWait() time.Duration {
	if !p.isFile() {
		return p.remainingWait()
	}
	if p.throttled.started.IsZero() {
		p.throttled.started = time.Now()
	}
	return p.channel.S.MaxWait.Std() - time.Since(p.throttled.started)
}

// admit waits until the limits of the service's connections allow an attempt. The ticket is nil if none apply,
// or if a sender is waiting for the result. ok is false if the message must go back to its source.
func (p *processor) admit(ctx context.Context) (ticket *throttle.Ticket, ok bool) {
	limits := p.m.cfg.Connections.Limits()
	if p.listens || !limits.Applies(p.channel.Name, p.channel.S.Service) {
		return nil, true
	}
	p.sleeping.Add(1)
	defer p.sleeping.Add(-1)
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		select {
		case <-waiting.Done():
		case <-p.delivery.Revoked:
		case <-p.delivery.Lost:
		case <-p.delivery.claimExpired:
		}
	}()
	rejectedBy := p.throttled.outcome.Connection
	ticket = limits.Admit(waiting, throttle.Message{
		Channel: p.channel.Name, Service: p.channel.S.Service, Expires: time.Now().Add(p.remainingThrottleWait()),
		RejectedBy: rejectedBy, MayYield: rejectedBy != "" && !p.isFile() && p.releasesWorker(), Held: p.markThrottled, Limited: p.markLimited,
	})
	return ticket, waiting.Err() == nil || p.delivery.Irreplaceable
}

// yieldWorker reports whether the message waits without its worker, and records that for the channel's status.
func (p *processor) yieldWorker(ticket *throttle.Ticket) bool {
	r := p.delivery.retry.Load()
	switch yielded := r != nil && r.throttledBy != ""; {
	case ticket.Yields() && !yielded:
		p.delay = time.Second
		p.delivery.retry.Store(&retryState{since: time.Now(), throttledBy: p.throttled.outcome.Connection})
	case !ticket.Yields() && yielded:
		p.delivery.retry.Store(nil)
	}
	return ticket.Yields()
}

// markThrottled reports a wait in the channel's status. Parallel calls of one message can wait at the same
// time, so each wait has its own entry.
func (cr *channelRunner) markThrottled(connection string) (done func()) {
	entry := &processor{channelRunner: cr}
	entry.markWaiting(cr.throttledReason(connection), cr.throttledCause(connection), false)
	return entry.clearWaiting
}

func (cr *channelRunner) markLimited(connection string) (done func()) {
	entry := &processor{channelRunner: cr}
	reason := "the outgoing connection " + connection + " is throttled; they use no attempts while they wait for its rate_limit"
	entry.markWaiting(reason, base.NewCause(base.CauseRateLimited, "connection", connection), false)
	return entry.clearWaiting
}

// waitForLimits reports whether the last attempt does not count, because a limit failed it. The next attempt
// then waits in admit.
func (p *processor) waitForLimits(ctx context.Context) bool {
	if !p.throttled.outcome.Wait || p.interrupted(ctx) {
		return false
	}
	p.endTrace(p.lastTrace, p.redelivered, true)
	p.clearWaiting()
	p.sleep(ctx, throttledPause, nil, nil)
	return true
}

// mayBeBlameless reports whether the last attempt may have failed for a reason other than the message.
func (p *processor) mayBeBlameless() bool {
	suspectsConnection := len(p.outages) > 0 || p.rejectingConnection() != ""
	return p.throttled.outcome.Wait || suspectsConnection && p.mayWaitForOutage()
}

// requestedDelay returns the delay that the last error requests, or 0. Beyond maxBackoff, max_wait limits it.
func (p *processor) requestedDelay() time.Duration {
	if p.throttled.outcome.Connection != "" { // admit does the waiting
		return 0
	}
	return retryAfter(p.callErr, max(maxBackoff, p.remainingThrottleWait()))
}

// retryAfter returns the delay that an error requests, up to limit, or 0.
func retryAfter(e *service.Error, limit time.Duration) time.Duration {
	text, err := json.Marshal(e.Details)
	var details struct {
		RetryAfter float64 `json:"retry_after_ms"`
	}
	if err != nil || json.Unmarshal(text, &details) != nil {
		return 0
	}
	return time.Duration(min(max(details.RetryAfter, 0), float64(limit.Milliseconds())) * float64(time.Millisecond))
}
