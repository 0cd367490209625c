package crew

import (
	"context"
	"fmt"
	"time"
)

// confirmTimeout is how long a stopping node waits for the leader to confirm its last reports.
const confirmTimeout = 2 * time.Second

// Run lets the worker accept job runs until ctx is canceled, which also cancels running calls.
func (w *Worker) Run(ctx context.Context) error {
	w.mu.Lock()
	w.runCtx = ctx
	w.mu.Unlock()
	<-ctx.Done()
	w.mu.Lock() // no call starts after this
	w.broadcast()
	w.mu.Unlock()
	w.calls.Wait()
	return nil
}

// InHand returns the number of unfinished run attempts on this worker: those that are running, and those
// whose report no leader has confirmed yet.
func (w *Worker) InHand() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.running) + len(w.reports)
}

// Leave drains the worker before shutdown: it rejects new job runs and waits until a leader has
// confirmed all reports, or until timeout elapses. Calls that are still running shortly before the
// timeout are canceled. The error gives the number of unconfirmed runs.
func (w *Worker) Leave(ctx context.Context, timeout time.Duration) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.draining = true
	w.broadcast()
	reserve := min(confirmTimeout, timeout/2)
	w.waitUntil(ctx, timeout-reserve, func() bool { return len(w.running) == 0 })
	for _, t := range w.running {
		t.cancel(errInterrupted)
	}
	w.waitUntil(ctx, reserve, func() bool { return len(w.running)+len(w.reports) == 0 })
	if n := len(w.running) + len(w.reports); n > 0 {
		return fmt.Errorf("no leader accepted the results of %d runs; they will be recorded as unknown", n)
	}
	return nil
}
