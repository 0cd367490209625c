package replica

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/odb"
)

const (
	// maxLocksPerMillisecond is an upper bound on how often one lock can be granted per millisecond, and thus
	// on how fast its fencing token grows.
	maxLocksPerMillisecond = 10
	// clockSkewMargin is added to the time for which [fsm.advanceFencingTokens] assumes that the lost members
	// granted locks, in case their clocks were ahead of this replica's.
	clockSkewMargin = time.Hour
)

// advanceFencingTokens raises the term (fencing token) of every lock, because the lost members may have granted
// locks after this replica's last log entry. The new terms exceed any that they can have granted. It bypasses
// the log, so it is only for a forced recovery ([Store.Alone]), after which every other member starts from this
// state.
func (f *fsm) advanceFencingTokens(ctx context.Context) error {
	_, last, err := f.db.Position(ctx)
	if err != nil {
		return err
	}
	missed := clockSkewMargin.Milliseconds()
	if !last.IsZero() {
		missed += max(0, f.clock().Sub(last).Milliseconds())
	}
	err = f.db.AdvanceFences(ctx, missed*maxLocksPerMillisecond, 0)
	if _, moved := errors.AsType[*odb.Moved](err); moved { // it grants no more locks
		return nil
	}
	return err
}
