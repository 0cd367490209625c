package recovery

import (
	"context"

	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/odb"
)

// stoppedStore is the ODB of a node that is not running.
type stoppedStore interface {
	Store
	odb.Durable
	PauseWorkflowRuns(ctx context.Context) (int64, error)
}

// pause pauses the workflow runs, the backlogs, the sources with a position and, if required, the cluster. It is not part of fill, which the
// repetition of an interrupted restore can skip.
func (r *restorer) pause(ctx context.Context, store stoppedStore) (err error) {
	if r.pausedRuns, err = store.PauseWorkflowRuns(ctx); err != nil {
		return err
	}
	stopped := pause.Stopped{Dir: r.settings.Dir, Cluster: r.settings.Cluster, ODB: store, Remembering: RememberingSources}
	if r.heldBacklogs, err = stopped.HoldRestored(ctx, r.sum.MadeAt); err != nil {
		return err
	}
	if r.paused = r.cfg.Paused || r.carried.Paused; r.paused {
		return stopped.Pause(ctx, pause.RestoreReason(r.sum.MadeAt), r.cfg.StartTunnels)
	}
	p, err := stopped.Read(ctx) // the interrupted restore may have paused it
	r.paused = p.Active()
	return err
}

// mayBePaused is also true if the pause is unreadable, which must not prevent a backup.
func mayBePaused(ctx context.Context, settings config.Config, store stoppedStore) bool {
	p, err := pause.Stopped{Dir: settings.Dir, Cluster: settings.Cluster, ODB: store}.Read(ctx)
	return err != nil || p.Active()
}
