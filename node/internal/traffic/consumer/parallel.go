package consumer

import (
	"bytes"
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
)

// earlyAttempt is the first attempt at a batch, made while earlier batches are still running (file.parallel).
// The message's processor adopts its result when the batch becomes current, so checkpoints, retries and
// failures remain in the order of the file.
type earlyAttempt struct {
	done      chan struct{} // closed when the attempt has returned
	processor *processor    // holds the result; belongs to the attempt's goroutine until done is closed
	verdict   connector.Verdict
	adopted   bool
}

// batchesOf returns the batches that a sequence runs, or nil if it is a single call.
func batchesOf(sequence callSequence) *batchCalls {
	if decrypted, ok := sequence.(*pgpCalls); ok {
		sequence = decrypted.calls
	}
	b, _ := sequence.(*batchCalls)
	return b
}

// startAhead starts the batches after the current one, until file.parallel batches have no checkpoint. It never
// starts the last batch. It returns the early attempt at the current batch, unless there is none to adopt.
func (p *processor) startAhead(ctx, callCtx context.Context) *earlyAttempt {
	b := batchesOf(p.sequence)
	if b == nil || b.loadErr != nil {
		return nil
	}
	p.start = b.current.start
	for 1+len(b.ahead) < p.channel.S.File.Parallel && !p.interrupted(ctx) {
		previous := b.newest()
		s := b.readAhead(ctx)
		if s == nil {
			break
		}
		s.early = p.startEarly(ctx, callCtx, b, s, previous.start)
	}
	if early := b.current.early; early != nil && !early.adopted {
		return early
	}
	return nil
}

// newest returns the batch that was read last.
func (b *batchCalls) newest() *readyBatch {
	if len(b.ahead) > 0 {
		return b.ahead[len(b.ahead)-1]
	}
	return b.current
}

// readAhead appends the next batch to b.ahead, and returns it if it may start before it becomes current.
func (b *batchCalls) readAhead(ctx context.Context) *readyBatch {
	previous := b.newest()
	if len(b.ahead) > 0 && previous.early == nil {
		return nil
	}
	info, _ := b.m.cfg.Services.Get(b.reader.service)
	if previous.info.Last || !bytes.Equal(info.Input, b.schema) || b.current.failedEarly() || slices.ContainsFunc(b.ahead, (*readyBatch).failedEarly) {
		return nil
	}
	s := newReadyBatch(previous.info.Index+1, previous.info.Rejected+previous.late, previous.End)
	b.ahead = append(b.ahead, s)
	if complete, _ := b.fill(ctx, s, true); !complete || s.info.Last { // an error recurs when s becomes current
		return nil
	}
	return s
}

func (s *readyBatch) failedEarly() bool {
	return s.early != nil && closed(s.early.done) && s.early.verdict != connector.Done
}

// nextHasStarted reports whether the batch that becomes current next has an early attempt.
func (b *batchCalls) nextHasStarted() bool {
	return b.current == nil && len(b.ahead) > 0 && b.ahead[0].early != nil
}

// startEarly attempts the batch s of b on a new goroutine, for which adopt or discardAhead waits. The attempt
// starts only after that of the previous batch.
func (p *processor) startEarly(ctx, callCtx context.Context, b *batchCalls, s *readyBatch, previous *startSignal) *earlyAttempt {
	w := &processor{
		channelRunner: p.channelRunner, delivery: p.delivery, cid: p.cid, message: p.message, redelivered: p.redelivered,
		sequence: &batchCalls{channelRunner: b.channelRunner, delivery: b.delivery, completed: b.completed, current: s},
		start:    s.start,
	}
	w.message.Attempt, w.message.Meta = 1, b.delivery.Meta // includes the result of the PGP checks
	early := &earlyAttempt{done: make(chan struct{}), processor: w}
	go func() {
		defer close(early.done)
		if !previous.await() {
			s.start.report(false)
			early.verdict = connector.Returned
			return
		}
		if early.verdict = w.reserveAndAttempt(ctx, callCtx, s.Size); early.verdict == connector.Done {
			w.endTrace(w.lastTrace, w.redelivered, false)
			w.lastTrace, w.response = nil, nil
		}
	}()
	return early
}

// adopt waits for an early attempt at the current batch, and makes its result that of p's own attempt.
func (p *processor) adopt(early *earlyAttempt) connector.Verdict {
	<-early.done
	w := early.processor
	early.adopted, p.throttled, p.sends = true, w.throttled, w.sends
	p.lastTrace, p.response, p.callErr, p.outages, p.serviceRan = w.lastTrace, nil, w.callErr, w.outages, w.serviceRan
	if p.lastTrace != nil && p.redelivered {
		// The message log takes a message's state from the attempt that started last, so this one must not
		// precede the retries of earlier batches.
		p.lastTrace.At = time.Now()
	}
	return early.verdict
}

// discardAhead waits for the batches that have started after the current one. They get no checkpoint, so they
// repeat when the file continues. Their failures are omitted from the message log, where they would replace
// the outcome of the current batch.
func (b *batchCalls) discardAhead() {
	for _, s := range b.ahead {
		if s.early == nil {
			continue
		}
		if <-s.early.done; s.early.verdict == 0 {
			w := s.early.processor
			b.log.Warn("a parallel batch failed; it repeats when the file continues", "message", b.delivery.ID, "cid", w.cid, "error", w.callErr)
		}
	}
	b.ahead = nil
}
