package replica

import (
	"context"
	"time"

	"signalbox.internal/odb"
)

// renewLostOnces resets the age of the lost idempotency keys that the command "free" would soon delete;
// they remain lost. The meaning of "free" cannot change, because stored logs replay it. The
// outcome is that of a rejected renewal, if there was one.
func (s *Store) renewLostOnces(ctx context.Context, inst *instance) (outcome, error) {
	for {
		p, err := s.readIndex(ctx, inst)
		if err == nil {
			err = inst.fsm.catchUp(ctx, p)
		}
		if err != nil {
			return outcome{}, err
		}
		inst.fsm.dbMu.RLock()
		lost, err := inst.fsm.db.OncesToRenew(ctx)
		inst.fsm.dbMu.RUnlock()
		if err != nil || len(lost) == 0 {
			return outcome{}, err
		}
		for _, o := range lost {
			out, err := s.sendToLeader(ctx, inst, request{ID: odb.NewID(), Name: "renew once", Args: encode(once{Once: o, TTL: time.Millisecond})})
			if err != nil {
				return out, err
			}
			// A plain conflict means that another attempt has claimed or completed the key.
			if f := out.Fault; f != nil && (f.Kind != odb.Conflict || f.Frozen != nil || f.Moved != nil) {
				return out, nil
			}
		}
	}
}
