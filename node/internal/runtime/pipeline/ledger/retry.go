package ledger

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// saveRetrying stores an attempt's progress, and repeats that while the ODB is slow. Failing instead would let another
// node, or a job's next run, repeat the last delivery. It gives up if the call is canceled or the ODB is known to be down.
func (l *Ledger) saveRetrying(ctx context.Context, a *attempt) error {
	retry := backoff.Policy{First: 100 * time.Millisecond, Max: flushEvery}
	for pause := retry.First; ; pause = retry.Next(pause) {
		err := l.saveWith(ctx, a.progress, l.writeInGroup)
		if !errors.Is(err, context.DeadlineExceeded) && odb.KindOf(err) != odb.Unavailable {
			return err
		}
		l.cfg.Log.WarnContext(ctx, "cannot store the progress of a run; will retry", "integration", a.integration, "error", err)
		select {
		case <-a.canceled:
			return err
		case <-time.After(pause):
		}
	}
}
