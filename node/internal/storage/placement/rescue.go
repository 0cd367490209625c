package placement

import (
	"context"

	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/wire/placementapi"
)

// ForceRecovery recovers a replicated ODB from this node's replica after the quorum is permanently lost.
// A dry run only reports the outcome.
func (s *Stopped) ForceRecovery(ctx context.Context, dryRun bool) (placementapi.RescuedODB, error) {
	dsn, err := s.DSN(ctx)
	if err != nil {
		return placementapi.RescuedODB{}, err
	}
	stopped := pause.Stopped{Dir: s.place.Dir, Remembering: s.Remembering}
	return raftgroup.ForceRecoveryStopped(ctx, raftgroup.StoppedRescue{Dir: s.place.Dir, DSN: dsn, DryRun: dryRun, OnRescue: stopped.HoldReverted, Log: s.place.Log})
}
