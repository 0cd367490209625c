package consumer

import (
	"fmt"
	"strconv"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb/shellword"
)

// retryLater is an internal verdict: the message stays unsettled, and its worker processes other messages until
// the next attempt is due. It is never reported to a source.
const retryLater connector.Verdict = -1

// retryStallThreshold is how long retries may block all other messages before the channel is reported as paused. It
// is longer than one message's retries take with the default settings.
const retryStallThreshold = time.Minute

// retryState describes a service call that has failed and has attempts left.
type retryState struct {
	since  time.Time // time of its first failure
	status int       // HTTP status of its last failure

	throttledBy string // the connection whose hold it waits for, if any
}

func (p *processor) recordRetry() {
	r := &retryState{since: time.Now(), status: p.callErr.HTTPStatus()}
	if earlier := p.delivery.retry.Load(); earlier != nil {
		r.since = earlier.since
	}
	p.delivery.retry.Store(r)
}

// releasesWorker reports whether the message's worker may process other messages until the next attempt. It
// may not in four cases:
//   - max_in_flight is 1, so all messages must stay in order;
//   - the error has a retry delay, which must also hold back other messages;
//   - other messages would run into the same hold, and repeat their writes too;
//   - the message is an open stream.
func (p *processor) releasesWorker() bool {
	return p.channel.S.MaxInFlight > 1 && p.requestedDelay() == 0 && !p.throttled.outcome.Repeats && p.delivery.Stream == nil
}

// delay detaches a message from its worker until its next attempt is due. The message then queues behind
// those that have arrived meanwhile, so that slow failures cannot starve them.
func (s *session) delay(w *worker, h *heldMessage) {
	q := &s.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	w.current = nil
	q.delayed[h] = time.AfterFunc(h.processor.delay, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		if q.delayed[h] != nil {
			delete(q.delayed, h)
			q.seq++
			h.readySeq = q.seq
			s.makeReady(h)
		}
	})
}

// retryStall describes a queue that makes no progress because it is only retrying failed messages.
type retryStall struct {
	retries  int // number of messages that are being retried
	oldest   retryState
	duration time.Duration // how long the retries have blocked other messages; 0 if they block none
}

// currentStall describes the queue's retries if they are its only work in progress. It returns the zero value
// if there are no retries, or if a worker is processing a message that has not failed.
func (q *queue) currentStall() (s retryStall) {
	q.mu.Lock()
	defer q.mu.Unlock()
	count := func(h *heldMessage) bool {
		r := h.retry.Load()
		if r == nil {
			return false
		}
		if s.retries++; s.retries == 1 || r.since.Before(s.oldest.since) {
			s.oldest = *r
		}
		return true
	}
	for _, w := range q.workers {
		if w.current != nil && !count(w.current) {
			return retryStall{}
		}
	}
	for h := range q.delayed {
		count(h)
	}
	for _, h := range q.ready {
		count(h)
	}
	if s.retries > 0 && (q.messages > s.retries || q.messages >= q.maxMessages) {
		s.duration = time.Since(latest(s.oldest.since, q.lastSettledAt))
	}
	return s
}

// applyRetryStall sets the status reason of a channel that is up but only retrying failed messages, and
// changes the state to paused after retryStallThreshold. The reason omits the errors, which can contain data that
// viewers may not see.
func (cr *channelRunner) applyRetryStall(status *channelapi.ChannelStatus, s retryStall) {
	if s.retries == 0 || status.State != channelapi.ChannelUp {
		return
	}
	if connection := s.oldest.throttledBy; connection != "" {
		status.State, status.Reason = channelapi.ChannelPaused, "messages are waiting: "+cr.throttledReason(connection)
		status.Cause = cr.throttledCause(connection)
		status.Since = cr.m.cfg.Now().Add(-time.Since(s.oldest.since)).UTC()
		return
	}
	status.Reason = fmt.Sprintf("messages are waiting for retries (%d), the oldest after status %d; for the errors, run signalbox messages --channel %s --outcome failed",
		s.retries, s.oldest.status, shellword.Quote(cr.channel.Name))
	status.Cause = base.NewCause(base.CauseRetrying, "count", strconv.Itoa(s.retries), "status", strconv.Itoa(s.oldest.status))
	if s.duration >= retryStallThreshold {
		status.State, status.Since = channelapi.ChannelPaused, cr.m.cfg.Now().Add(-s.duration).UTC()
	}
}
