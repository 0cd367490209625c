package placement

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/storage/raftgroup"
)

// ForceRecovery recovers a replicated ODB from this node's replica after the quorum is permanently lost.
// A dry run only reports the outcome.
func (s *Stopped) ForceRecovery(ctx context.Context, dryRun bool) (api.RescuedODB, error) {
	dsn, err := s.DSN(ctx)
	if err != nil {
		return api.RescuedODB{}, err
	}
	return raftgroup.ForceRecoveryStopped(ctx, s.place.Dir, dsn, dryRun, s.place.Log)
}
