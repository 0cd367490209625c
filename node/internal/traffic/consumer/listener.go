package consumer

import (
	"context"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb/backoff"
)

// configureListener adapts the runner of a channel that accepts connections. An asynchronous
// channel gets a second runner: that one listens and stores, and cr consumes what it has stored.
// conflict is nil unless another channel has its address.
func (cr *channelRunner) configureListener(conflict error) {
	if !cr.channel.S.Listens() {
		return
	}
	spec := *cr.channel.S // it is shared
	l := cr
	if spec.Async {
		l = newChannelRunner(cr.m, cr.channel, cr.version, cr.timeouts, cr.rules)
		l.counters.settled[connector.Done] = newMetrics().countersFor("").settled[connector.Done] // cr counts the message
		cr.listener, spec.ExpectEvery = l, 0
	}
	spec.Attempts, spec.MaxWait, spec.PauseAfter = 1, 0, 0
	l.listens, l.channel.S, l.conflict = true, &spec, conflict
}

// storeForLater stores a message that the listener of an asynchronous channel has received. It
// returns 0 for an unreadable message, which fails as on any other channel.
func (s *session) storeForLater(h *heldMessage) connector.Verdict {
	input := singleCall{s.channelRunner, h.Delivery}
	size, _ := input.prepareCall(s.ctx, s.channel.S.Service)
	release, err := s.m.reserveMemory(s.ctx, size)
	if err != nil {
		return connector.Returned
	}
	defer release()
	c := &service.Call{Service: s.channel.S.Service}
	defer closeBlobs(c)
	if input.fillInput(s.ctx, c) != nil {
		return 0
	}
	for {
		ctx, cancel := context.WithTimeout(s.callCtx, s.channel.S.Timeout.Std())
		err := s.m.cfg.Backlog.Enqueue(ctx, s.channel, h.Delivery)
		cancel()
		s.setStoreError(err)
		if err == nil {
			return connector.Done
		}
		// A sender that cannot be told about the failure would not retry.
		if h.Revoked != nil || !backoff.Sleep(s.drain.inTime, minRetryWait) {
			return connector.Returned
		}
	}
}

// setStoreError records the result of storing a message as the reason in the channel's status.
func (cr *channelRunner) setStoreError(err error) {
	cr.mu.Lock()
	defer cr.mu.Unlock()
	if cr.state != channelapi.ChannelUp {
		return
	}
	if err == nil {
		cr.reason = ""
		return
	}
	if cr.reason == "" {
		cr.log.Warn("cannot store a message", "error", err)
	}
	cr.reason = "the last message was rejected: " + errorMessage(err)
}

// applyListenerStatus shows that the listener of an asynchronous channel is down or rejects messages.
func (cr *channelRunner) applyListenerStatus(status *channelapi.ChannelStatus) {
	if cr.listener == nil {
		return
	}
	if l := cr.listener.status(); l.State == channelapi.ChannelDown || l.State == channelapi.ChannelUp && l.Reason != "" {
		copyState(status, l)
	}
}

// senderMayRepeat reports whether the sender of a listener can send h again with the same ID. An asynchronous
// channel deduplicates only for a limited time.
func (s *session) senderMayRepeat(h *heldMessage) bool {
	if s.listens {
		return h.Repeatable
	}
	return s.channel.S.Transport == "tcp" && s.channel.S.Body == payload.HL7
}
