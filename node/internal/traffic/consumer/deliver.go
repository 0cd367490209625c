package consumer

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/traffic/throttle"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb/backoff"
)

// maxBackoff is the longest wait between two attempts.
const maxBackoff = 5 * time.Minute

// deliver calls the service until the message has a verdict (its final outcome), and reports that
// verdict to the source. The exception is [retryLater], which leaves the message unsettled.
func (s *session) deliver(w *worker, h *heldMessage) (connector.Verdict, error) {
	if h.Redelivered && s.storesDead {
		defer s.requestDeadListRefresh()
	}
	if s.listens && s.channel.S.Async {
		if verdict := s.storeForLater(h); verdict != 0 {
			return s.settleOrRescue(w, h, verdict, nil)
		}
	}
	if s.pausedElsewhere(h) {
		return connector.Returned, s.settle(w, h, connector.Returned, nil)
	}
	callCtx := s.callCtx
	if h.Irreplaceable && s.drain.inTime.Err() == nil {
		callCtx = s.drain.callCtx
	} else if failure := s.rescue(h); failure != nil {
		return connector.Dead, s.settle(w, h, connector.Dead, failure)
	}
	if h.processor == nil {
		h.processor = s.newProcessor(h)
		h.unconfirmed.Store(s.m.unconfirmed.find(s.channel.ID, h.Delivery))
	}
	p := h.processor
	defer p.clearWaiting()
	verdict := p.failIfUnconfirmed(callCtx, p.completeAll(s.ctx, callCtx))
	if verdict == retryLater {
		return verdict, nil
	}
	if s.storesDead && s.channel.S.File.BadRecords == "reject" && s.channel.S.Body == payload.HL7 {
		defer s.requestDeadListRefresh()
	}
	if verdict == connector.Done && s.senderMayRepeat(h) && s.m.cfg.DeadLetters != nil {
		s.m.cfg.DeadLetters.NoteSuccess(callCtx, s.channel.ID, h.Delivery, s.m.cfg.Now())
	}
	p.retainSample(callCtx, verdict)
	if verdict != connector.Dead {
		return s.settleOrRescue(w, h, verdict, p.response)
	}
	defer s.markDeadPending(h.ID)()
	forget := s.m.unconfirmed.add(s.channel.ID, h)
	failure := s.newFailure(h.Delivery, p.cid, p.callErr, p.message.Attempt)
	if !s.storesDead && !p.storeDeadLetter(s.drain.inTime, failure) {
		s.endTrace(p.lastTrace, p.redelivered, true)
		return connector.Returned, s.settle(w, h, connector.Returned, nil)
	}
	s.endTrace(p.lastTrace, p.redelivered, false)
	defer s.requestDeadListRefresh()
	claimed := s.storesDead || !h.revoked() && callCtx.Err() == nil // otherwise the source may ignore the verdict
	err := s.settle(w, h, verdict, s.reportDead(failure, p.callErr))
	if err == nil && claimed {
		forget()
	}
	return verdict, err
}

func (s *session) newProcessor(h *heldMessage) *processor {
	return &processor{
		channelRunner: s.channelRunner, delivery: h, sequence: s.newCallSequence(h.Delivery), cid: cidOf(h.Delivery), redelivered: h.Redelivered, backoff: s.channel.S.Backoff.Std(),
		message: service.Message{ID: h.ID, Source: s.channel.Name, Time: h.arrivedAt, Meta: h.Meta, Attempt: max(h.Attempt, 1)},
	}
}

// cidOf returns the correlation ID that a delivery carries, or generates a new ID.
func cidOf(d *connector.Delivery) string {
	if d.Origin != nil && d.Origin.CID != "" {
		return d.Origin.CID
	}
	return trace.NewCID()
}

// processor makes the service calls for one message, and holds the state that lasts across their attempts.
type processor struct {
	*channelRunner
	delivery    *heldMessage
	sequence    callSequence
	cid         string
	message     service.Message
	serviceRan  bool          // the last failed attempt reached the service's code
	redelivered bool          // an earlier attempt at the message has failed
	backoff     time.Duration // the wait after the next failed attempt
	delay       time.Duration // the wait before the next attempt

	lastTrace   *trace.Exchange // of the last attempt
	response    []byte
	callErr     *service.Error
	outages     []service.Outage // of the last attempt
	hasNextCall bool             // another call follows the one that succeeded

	markedWaiting bool    // markWaiting has recorded it in the channel's status
	outage        *outage // the outage that it waits for, if any
	falseAlarms   int     // how often other calls succeeded while it waited for a connection
	breakerWaits  int     // how often it has waited for a circuit breaker or a gateway

	repeatedAttempt int // the attempt at the current call that retryUnsent has repeated
	throttled       throttleState
	sends           sendHistory

	start *startSignal // of the current batch; nil for other calls

	resumable    *resumable.Run // nil before the first attempt
	progressedAt time.Time      // the end of the last failed attempt that made progress
}

// completeAll makes the service calls of a message in order, and returns the message's verdict. It stops at
// the first call that does not succeed.
func (p *processor) completeAll(ctx, callCtx context.Context) connector.Verdict {
	defer p.sequence.close()
	verdict := p.callWithRetries(ctx, callCtx)
	for verdict == connector.Done && p.hasNextCall {
		p.message.Attempt, p.repeatedAttempt, p.backoff = 1, 0, p.channel.S.Backoff.Std()
		p.delivery.retry.Store(nil)
		p.throttled, p.sends = throttleState{}, sendHistory{}
		verdict = p.callWithRetries(ctx, callCtx)
	}
	return verdict
}

// callWithRetries attempts the current service call until it has a verdict. Repeated attempts during an outage
// are omitted from the message log. If the verdict is [connector.Dead], the caller must end the trace of the
// last attempt.
func (p *processor) callWithRetries(ctx, callCtx context.Context) connector.Verdict {
	spec := p.channel.S
	p.response, p.hasNextCall = nil, false
	for ; ; p.redelivered = true {
		_, deployed := p.m.cfg.Services.Get(spec.Service)
		if verdict := p.try(ctx, callCtx); verdict != 0 {
			return verdict
		}
		if paused := p.pausedDependency(); paused != nil {
			if p.waitForResume(ctx, paused) {
				continue
			}
			return connector.Returned
		}
		class, progressed := classify(p.callErr, deployed), p.takeProgress()
		wouldRepeatWrites := p.callErr.Unconfirmed() || p.throttled.outcome.Final
		if p.delivery.Fault != nil && !p.isFile() || p.listens || wouldRepeatWrites {
			class = permanent
		}
		if class == retryable && (p.waitForLimits(ctx) || p.waitForLogin(ctx) || p.waitForOutage(ctx)) {
			continue
		}
		if class == retryable && p.mayBeBlameless() && p.interrupted(ctx) { // the cause is still unknown
			p.endTrace(p.lastTrace, p.redelivered, true)
			return connector.Returned
		}
		p.clearWaiting()
		counts := class == retryable && !progressed && !p.sends.excuses(p.callErr)
		if class == permanent || counts && p.message.Attempt >= spec.Attempts {
			return connector.Dead
		}
		p.endTrace(p.lastTrace, p.redelivered, true)
		p.log.Warn("message failed; will retry", "message", p.delivery.ID, "cid", p.cid, "attempt", p.message.Attempt, "error", p.callErr)
		if counts {
			p.countAttempt(ctx)
		} else if class != retryable {
			p.markWaiting(p.unavailableReason(), p.unavailableCause(), isODBError(p.callErr))
			p.backoff = min(p.backoff, maxRetryWait) // an operator is about to fix it
		}
		p.delay, p.backoff = cmp.Or(p.requestedDelay(), p.backoff), backoff.Policy{Max: maxBackoff}.Next(p.backoff)
		if counts && p.releasesWorker() {
			p.redelivered, p.lastTrace = true, nil
			return retryLater
		}
		if !p.sleep(ctx, p.delay, nil, nil) {
			return connector.Returned
		}
	}
}

// try makes one attempt at the current call. If the attempt fails, it returns 0 (no verdict) and leaves the
// error in p.callErr.
func (p *processor) try(ctx, callCtx context.Context) connector.Verdict {
	if p.delivery.revoked() {
		return connector.Returned
	}
	size, ok := p.sequence.prepareCall(ctx, p.channel.S.Service)
	if !ok {
		return connector.Done
	}
	var verdict connector.Verdict
	if early := p.startAhead(ctx, callCtx); early != nil {
		verdict = p.adopt(early)
	} else {
		verdict = p.reserveAndAttempt(ctx, callCtx, size)
	}
	if verdict == connector.Returned {
		p.endTrace(p.lastTrace, p.redelivered, true)
	}
	if verdict == 0 && p.skipRejected(ctx) {
		verdict = connector.Done
	}
	if verdict == connector.Done {
		p.hasNextCall = p.sequence.advance()
		p.endTrace(p.lastTrace, p.redelivered, false)
		p.recordSuccess()
		p.resetDeadLetterCount()
	}
	return verdict
}

// reserveAndAttempt reserves memory for size bytes and attempts the prepared call. It returns 0 if the attempt
// fails. The caller must end p.lastTrace, which is nil if no attempt was made.
func (p *processor) reserveAndAttempt(ctx, callCtx context.Context, size int) connector.Verdict {
	p.lastTrace = nil
	defer p.start.report(false)
	ticket, admitted := p.admit(ctx)
	defer func() { p.throttled.outcome = ticket.Close(ctx) }()
	if !admitted || !p.awaitControls(ctx) {
		return connector.Returned
	}
	if p.yieldWorker(ticket) {
		return retryLater
	}
	release, err := p.m.reserveMemory(ctx, size)
	defer release()
	if err != nil || p.delivery.revoked() {
		return connector.Returned
	}
	callCtx, unbind := p.delivery.withClaim(callCtx)
	defer unbind()
	p.allowResuming(ctx)
	p.start.report(true)
	p.attempt(callCtx, ticket)
	switch {
	case p.callErr == nil:
		return connector.Done
	case (callCtx.Err() != nil || p.resumable.Stopped()) && !p.callErr.Unconfirmed(): // the call was canceled; the service did not fail
		return connector.Returned
	}
	return 0
}

// countAttempt increments the attempt count after a failure, and passes the count to the source if the source
// stores it.
func (p *processor) countAttempt(ctx context.Context) {
	if failed, attempts := p.delivery.Failed, p.message.Attempt; failed != nil {
		_ = runWithTimeout(context.WithoutCancel(ctx), p.log, p.timeouts.probe, func(ctx context.Context) error { // best effort
			failed(ctx, attempts)
			return nil
		})
	}
	p.message.Attempt++
	p.recordRetry()
}

// interrupted reports whether the message must go back to its source.
func (p *processor) interrupted(ctx context.Context) bool {
	return ctx.Err() != nil || p.delivery.revoked()
}

// sleep waits for d, or until wake1 or wake2 is ready. It returns false if it was interrupted.
func (p *processor) sleep(ctx context.Context, d time.Duration, wake1, wake2 <-chan struct{}) bool {
	p.sleeping.Add(1)
	defer p.sleeping.Add(-1)
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-wake1:
	case <-wake2:
	case <-ctx.Done():
	case <-p.delivery.Revoked:
	case <-p.delivery.Lost:
	case <-p.delivery.claimExpired:
	}
	return !p.interrupted(ctx)
}

// endTrace ends the trace of an attempt; e can be nil. redelivered means that the message was attempted
// before, and retrying that it will be attempted again.
func (cr *channelRunner) endTrace(e *trace.Exchange, redelivered, retrying bool) {
	if e != nil {
		e.Redelivered, e.Retrying = redelivered, retrying
		cr.m.cfg.Tracer.End(e)
	}
}

// attempt builds the input of the current call and calls the service once, unless the input is unreadable. It
// stores the response or the error in p.
func (p *processor) attempt(ctx context.Context, ticket *throttle.Ticket) {
	p.response = nil
	d, spec, exchange := p.delivery.Delivery, p.channel.S, p.m.cfg.Tracer.Begin(p.cid, time.Now())
	c := &service.Call{CID: p.cid, Service: spec.Service, Channel: spec.Transport, Message: new(p.message), Exchange: exchange, Listed: true}
	defer closeBlobs(c)
	ctx = ticket.Bind(resumable.With(ctx, c, p.resumable), c)
	p.lastTrace = exchange
	if exchange != nil {
		exchange.Transport, exchange.Channel, exchange.Source, exchange.Attempt, exchange.In = c.Channel, p.channel.Name, d.ID, c.Message.Attempt, sizeOf(d)
		exchange.Call = c
	}
	d.Origin.Restore(c)
	span := exchange.Begin(trace.Root, trace.Input, "")
	if err := recoverPanic(p.log, func() error { p.callErr = p.fillInput(ctx, c); return nil }); err != nil {
		p.callErr = service.Errorf(http.StatusInternalServerError, service.CodeInternal, "cannot read the message: %v", err)
	}
	exchange.End(span, p.callErr.Fault())
	if p.callErr == nil {
		p.response, p.callErr = p.call(ctx, c, d.CheckReply)
	} else {
		p.observer().ChannelStart(p.channel.Name)
		p.observer().ChannelEnd(p.channel.Name, p.callErr.HTTPStatus(), 0, sizeOf(d), 0)
		if exchange != nil {
			exchange.Fault, exchange.Status = p.callErr.Fault(), p.callErr.HTTPStatus()
			if stored := p.sequence.storable(); stored != nil {
				exchange.Input, exchange.InputType = stored.Body, cmp.Or(stored.Type, "application/octet-stream")
			}
		}
	}
	if p.callErr == nil || p.callErr == p.delivery.unconfirmed.Load() {
		return
	}
	p.outages, p.serviceRan = suspectedOutages(c.TakeOutages(), p.callErr), c.Begun()
	p.sends.noteLostResponse(exchange)
	explained := p.callErr.Explained()
	located := p.sequence.addLocation(p.sends.explain(explained, p.message.Attempt))
	if exchange != nil && (c.Message.Batch != nil || located != explained) {
		exchange.Fault.Message = located.Fault().Message
	}
	p.callErr = located
	if located.Unconfirmed() {
		p.delivery.unconfirmed.CompareAndSwap(nil, located)
	}
}

// sizeOf returns the size of a delivery's content in bytes, whether it is streamed or in memory.
func sizeOf(d *connector.Delivery) int64 {
	if d.Stream != nil {
		return d.Stream.Size
	}
	return int64(len(d.Body))
}

func closeBlobs(c *service.Call) {
	if c.Blobs != nil {
		c.Blobs.Close()
		c.Blobs = nil
	}
}

// call calls the service once. checkReply can be nil.
func (cr *channelRunner) call(ctx context.Context, c *service.Call, checkReply func([]byte) *service.Error) ([]byte, *service.Error) {
	c.Deadline = time.Now().Add(cr.channel.S.Timeout.Std())
	start, status := time.Now(), http.StatusOK
	cr.m.calls.Add(1)
	defer cr.m.calls.Add(-1)
	cr.observer().ChannelStart(cr.channel.Name)
	response, err := cr.m.cfg.Invoker.Invoke(ctx, c)
	var callErr *service.Error
	if err != nil {
		callErr = service.AsError(err)
	} else {
		callErr = errorFromReplyStatus(c)
	}
	if callErr == nil && checkReply != nil {
		if callErr = c.MarkUnconfirmed(checkReply(response)); callErr != nil && c.Exchange != nil {
			c.Exchange.Fault, c.Exchange.Status = callErr.Fault(), callErr.HTTPStatus()
		}
	}
	if callErr != nil {
		status = callErr.HTTPStatus()
	}
	cr.observer().ChannelEnd(cr.channel.Name, status, time.Since(start), int64(len(c.Input)), int64(len(response)))
	return response, callErr
}

// errorFromReplyStatus returns an error if the service succeeded but set an HTTP status of 400 or above. A
// consumed message has no client that would see the status, so the attempt counts as failed.
func errorFromReplyStatus(c *service.Call) *service.Error {
	if c.Reply.Status < http.StatusBadRequest {
		return nil
	}
	callErr := c.MarkUnconfirmed(service.Errorf(c.Reply.Status, "error_status", "the service responded with status %d", c.Reply.Status))
	if c.Exchange != nil {
		c.Exchange.Fault = callErr.Fault()
	}
	return callErr
}
