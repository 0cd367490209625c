package messagelog

import (
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
)

// Take queues a finished exchange (the trace of one message) for storage if the rules select it. It
// never waits for the disk. It implements [trace.Sink].
func (l *Log) Take(e *trace.Exchange) {
	r := l.rules.Load()
	if r == nil {
		return
	}
	rule := r.forExchange(e)
	if rule.keep == keepNone && e.Transport != connector.TransportLateAck { // nothing else would show that failure
		return
	}
	outcome, slow := outcomeOf(e), e.Took >= r.slow
	keys, droppedKeys := e.MessageKeys()
	isBatch := outcome == outcomeDone && isNonFinalBatch(e)
	important := !isBatch && isExemptFromSampling(e, outcome, slow)
	sampled := !isBatch && rule.shouldStore(e, outcome, important)
	if !sampled && len(keys)+droppedKeys == 0 {
		if outcome == outcomeRefused { // its sender may look up the reason
			rec := l.toClusterTime(recordOf(e, outcome, slow))
			rec.id, rec.redact = firstIDAt(rec.at), rule.redact
			rec.redactTargets(e.Input)
			l.rejections.add(rec)
		}
		return
	}
	rec := l.toClusterTime(recordOf(e, outcome, slow))
	rec.important, rec.unsampled, rec.batch = important, !sampled, isBatch
	rec.summary.ChannelID = rule.fileChannelID
	rec.keys, rec.summary.DroppedKeys = keys, droppedKeys
	rec.redact, rec.correction = rule.redact, e.Correction
	rec.redactTargets(e.Input)
	if rule.keep != keepNone {
		rec.captureContent(e, rule)
	}
	deferrable := outcome == outcomeDone && !important && len(keys)+droppedKeys == 0 && rule.keep == keepSome
	l.enqueue(rec, deferrable)
}

// captureContent copies the input, output and call context that the rule selects from e.
func (r *record) captureContent(e *trace.Exchange, rule *rule) {
	input, output := rule.storesContent(r.outcome, r.important)
	if r.forwarded || r.batch {
		input, output = false, false
	}
	if r.summary.OnlyReplies && !output { // the input would serve only a resend
		input = false
	}
	wasRead := e.Service != "" || e.InputType != ""
	if e.Transport == connector.TransportLateAck {
		wasRead = e.Input != nil
	}
	if input && wasRead && int64(len(e.Input)) <= rule.maxContent {
		r.input = append([]byte{}, e.Input...)
	}
	if call, ok := e.Call.(*service.Call); ok {
		r.redactPath(call)
		if r.input != nil {
			r.captureContext(call, rule.maxContent)
		}
		if r.input != nil || r.outcome != outcomeDone {
			r.captureIdentity(call, rule)
		}
	}
	if output && int64(len(e.Output)) <= rule.maxContent {
		r.output = append([]byte{}, e.Output...)
	}
}

// captureIdentity stores the identity of a call. That of a message gets the ID of its channel, so that a
// resend finds the message's runs and records after a rename.
func (r *record) captureIdentity(c *service.Call, rule *rule) {
	r.summary.Request = c.Identity
	if c.Message != nil && c.Identity.Channel == "" && r.summary.Channel != "" {
		r.summary.Request.Channel = rule.channelID
	}
}

// enqueue queues a record for the writer, or counts it as lost if the queue is full. A deferrable
// record may wait for [deferInterval].
func (l *Log) enqueue(rec *record, deferrable bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.queuedBytes > maxQueuedBytes {
		l.lost.Add(1)
		return
	}
	l.queuedBytes += rec.size()
	l.queue, l.urgent = append(l.queue, rec), l.urgent || !deferrable
	if l.queuedBytes > 2*maxBatchBytes && l.disk.healthy() {
		select {
		case l.filling <- struct{}{}:
		default:
		}
	}
}

// toClusterTime converts the time of a new record to the cluster's clock.
func (l *Log) toClusterTime(r *record) *record {
	r.at = instant.Convert(r.at, l.cfg.HostNow, l.cfg.Now)
	return r
}

// isNonFinalBatch reports whether e traces a batch of a file other than the last batch. The success of such a
// batch must not count as an attempt, because that would mark the whole file as resolved.
func isNonFinalBatch(e *trace.Exchange) bool {
	call, ok := e.Call.(*service.Call)
	return ok && call.Message != nil && call.Message.Batch != nil && !call.Message.Batch.Last
}
