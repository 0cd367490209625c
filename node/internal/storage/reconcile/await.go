package reconcile

import (
	"context"
	"time"
)

// AwaitHealthy repeatedly triggers a read of the ODB until one succeeds. If ctx is done first, it returns why
// the ODB is still unusable.
func (r *Reconciler) AwaitHealthy(ctx context.Context) error {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		r.Hint()
		if _, err := r.Health(); err == nil || ctx.Err() != nil {
			return err
		}
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
}
