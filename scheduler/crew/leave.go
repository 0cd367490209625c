package crew

import (
	"context"
	"fmt"
	"time"
)

// confirming is how long leaders have for the last reports of a node that stops.
const confirming = 2 * time.Second

// Run lets the worker take orders until ctx ends, which ends the calls in hand.
func (w *Worker) Run(ctx context.Context) error {
	w.mu.Lock()
	w.life = ctx
	w.mu.Unlock()
	<-ctx.Done()
	w.mu.Lock() // nothing is begun any more
	w.tell()
	w.mu.Unlock()
	w.calls.Wait()
	return nil
}

// InHand returns how many attempts have not ended, or are not confirmed.
func (w *Worker) InHand() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.inHand) + len(w.ended)
}

// Leave has the worker take no more orders, and returns when a leader has confirmed the
// last report, after so much time at most. Calls that go on shortly before are ended. The
// error says what no leader has heard of.
func (w *Worker) Leave(ctx context.Context, within time.Duration) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.leaving = true
	w.tell()
	last := min(confirming, within/2)
	w.await(ctx, within-last, func() bool { return len(w.inHand) == 0 })
	for _, t := range w.inHand {
		t.cancel(errInterrupted)
	}
	w.await(ctx, last, func() bool { return len(w.inHand)+len(w.ended) == 0 })
	if n := len(w.inHand) + len(w.ended); n > 0 {
		return fmt.Errorf("no leader accepted the results of %d runs; they will be recorded as unknown", n)
	}
	return nil
}
