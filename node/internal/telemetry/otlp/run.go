package otlp

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"
)

const (
	gather       = time.Second      // how long spans are collected for a call
	firstPause   = time.Second      // after a failed try; then twice as long each time
	longestWait  = 30 * time.Second // between two tries
	patience     = time.Minute      // with a collector that fails; then the spans of the call are lost
	flushTimeout = 2 * time.Second  // for the whole queue when the node stops
)

// Run exports spans until ctx ends. It then accepts no new spans and flushes the queue under one
// deadline, so neither continuing traffic nor a slow collector can delay a stop or an upgrade.
func (x *Exporter) Run(ctx context.Context) error {
	calls, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var deadline sync.WaitGroup
	defer deadline.Wait()
	defer cancel()
	deadline.Go(func() {
		<-ctx.Done()
		x.queue.close()
		select {
		case <-time.After(flushTimeout):
			cancel()
		case <-calls.Done():
		}
	})
	for stopping := false; !stopping; {
		select {
		case <-x.queue.some:
		case <-ctx.Done():
		}
		select {
		case <-x.queue.much:
		case <-x.cfg.After(gather):
		case <-ctx.Done():
		}
		if stopping = ctx.Err() != nil; stopping {
			x.queue.close() // before the last pass, so that no span stays behind uncounted
		}
		for notes, spans := x.queue.take(); spans > 0; notes, spans = x.queue.take() {
			if calls.Err() != nil {
				x.spans.WithLabelValues(lost).Add(float64(spans))
				continue
			}
			x.deliver(ctx, calls, notes, spans)
		}
	}
	return nil
}

// deliver sends one batch, and retries until the collector accepts or rejects it, patience runs
// out or ctx ends. Requests use the context calls, so a stop does not interrupt one in flight.
func (x *Exporter) deliver(ctx, calls context.Context, notes []*note, spans int) {
	body := x.encode(notes)
	began, wait := time.Now(), firstPause
	for {
		t := x.target.Load()
		if t == nil {
			return // nobody wants them any more
		}
		last := ctx.Err() != nil
		a := t.call(calls, body)
		x.went(a.trouble) // before the counters, so that a counted span implies an updated status
		if a.trouble == "" || !a.again {
			x.spans.WithLabelValues(refused).Add(float64(min(a.refused, spans)))
			x.spans.WithLabelValues(sent).Add(float64(spans - min(a.refused, spans)))
			return
		}
		if last || calls.Err() != nil || time.Since(began) > patience {
			x.spans.WithLabelValues(lost).Add(float64(spans))
			return
		}
		if a.after == 0 {
			a.after = time.Duration(float64(wait) * (0.5 + rand.Float64()/2)) // not all nodes at once
			wait = min(2*wait, longestWait)
		}
		select {
		case <-x.cfg.After(a.after):
		case <-ctx.Done():
		}
	}
}
