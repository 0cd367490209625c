package otlp

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"signalbox.internal/odb/backoff"
)

const (
	batchDelay     = time.Second      // how long spans are collected for a batch
	initialBackoff = time.Second      // doubles after each failed attempt
	maxBackoff     = 30 * time.Second // longest wait between two export attempts
	retryTimeout   = time.Minute      // how long a batch is retried before it is dropped
	flushTimeout   = 2 * time.Second  // for exporting the whole queue when the node stops
)

// Run exports spans until ctx ends. It then accepts no new spans and flushes the queue under one
// deadline, so neither continuing traffic nor a slow collector can delay a stop or an upgrade.
func (x *Exporter) Run(ctx context.Context) error {
	requestCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var deadline sync.WaitGroup
	defer deadline.Wait()
	defer cancel()
	deadline.Go(func() {
		<-ctx.Done()
		x.queue.close()
		select {
		case <-time.After(flushTimeout):
			cancel()
		case <-requestCtx.Done():
		}
	})
	for stopping := false; !stopping; {
		select {
		case <-x.queue.nonEmpty:
		case <-ctx.Done():
		}
		select {
		case <-x.queue.batchReady:
		case <-x.cfg.After(batchDelay):
		case <-ctx.Done():
		}
		if stopping = ctx.Err() != nil; stopping {
			x.queue.close() // before the last pass, so that no span stays behind uncounted
		}
		for records, spans := x.queue.takeBatch(); spans > 0; records, spans = x.queue.takeBatch() {
			if requestCtx.Err() != nil {
				x.spansTotal.WithLabelValues(outcomeLost).Add(float64(spans))
				continue
			}
			x.deliver(ctx, requestCtx, records, spans)
		}
	}
	return nil
}

// deliver sends one batch, and retries until the collector accepts or rejects it, retryTimeout
// elapses or ctx is canceled. Requests use requestCtx, so a stop does not interrupt one in flight.
func (x *Exporter) deliver(ctx, requestCtx context.Context, records []*record, spanCount int) {
	body := x.encode(records)
	start, delay := time.Now(), initialBackoff
	for {
		t := x.target.Load()
		if t == nil {
			return // export was disabled
		}
		last := ctx.Err() != nil
		result := t.export(requestCtx, body)
		x.setStatus(result.failure) // before the counters, so that a counted span implies an updated status
		if result.failure == "" || !result.retryable {
			x.spansTotal.WithLabelValues(outcomeRefused).Add(float64(min(result.rejected, spanCount)))
			x.spansTotal.WithLabelValues(outcomeSent).Add(float64(spanCount - min(result.rejected, spanCount)))
			return
		}
		if last || requestCtx.Err() != nil || time.Since(start) > retryTimeout {
			x.spansTotal.WithLabelValues(outcomeLost).Add(float64(spanCount))
			return
		}
		if result.retryAfter == 0 {
			result.retryAfter = time.Duration(float64(delay) * (0.5 + rand.Float64()/2)) // jitter
			delay = backoff.Policy{First: initialBackoff, Max: maxBackoff}.Next(delay)
		}
		select {
		case <-x.cfg.After(result.retryAfter):
		case <-ctx.Done():
		}
	}
}
