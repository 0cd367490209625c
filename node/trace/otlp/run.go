package otlp

import (
	"context"
	"math/rand/v2"
	"time"
)

const (
	gather      = time.Second      // how long spans are collected for a call
	firstPause  = time.Second      // after a failed try; then twice as long each time
	longestWait = 30 * time.Second // between two tries
	patience    = time.Minute      // with a collector that fails; then the spans of the call are lost
	farewell    = 2 * time.Second  // for what is left when the node stops
)

// Run sends what comes until ctx ends, and then what is left, if the collector takes it at once.
func (x *Exporter) Run(ctx context.Context) error {
	for {
		select {
		case <-x.queue.some:
		case <-ctx.Done():
		}
		select {
		case <-x.queue.much:
		case <-x.cfg.After(gather):
		case <-ctx.Done():
		}
		for notes, spans := x.queue.take(); spans > 0; notes, spans = x.queue.take() {
			x.deliver(ctx, notes, spans)
		}
		if ctx.Err() != nil {
			return nil
		}
	}
}

// deliver sends some notes until the collector has taken or refused them, or there is no hope.
func (x *Exporter) deliver(ctx context.Context, notes []*note, spans int) {
	body := x.encode(notes)
	began, wait := time.Now(), firstPause
	for {
		t := x.target.Load()
		if t == nil {
			return // nobody wants them any more
		}
		last := ctx.Err() != nil
		a := t.call(ctx, body)
		x.went(a.trouble) // before the counters, so that a counted span implies an updated status
		if a.trouble == "" || !a.again {
			x.spans.WithLabelValues(refused).Add(float64(min(a.refused, spans)))
			x.spans.WithLabelValues(sent).Add(float64(spans - min(a.refused, spans)))
			return
		}
		if last || time.Since(began) > patience {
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
