package rolling

import (
	"context"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/runtime/drain"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/odb"
)

// driver drives a restart while it holds the lease.
type driver struct {
	*Restarts
	*heldLease
	saved time.Time
	now   restartapi.RollingRestart
	told  time.Time // when the node at work was told to restart
	leave bool      // this node is to restart: somebody else goes on

	workHold *drain.Hold // set while a single node waits for its handover
}

// drive takes step after step until the restart is over, the lease is lost, or this
// node ends. While the ODB is away nothing happens.
func (d *driver) drive(ctx context.Context) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for !d.now.Over() && !d.leave {
		if !d.cfg.Active() {
			return nil
		}
		err := d.hold(ctx, leaseTTL/3)
		if err == nil {
			err = d.step(ctx)
		}
		if err != nil && odb.KindOf(err) != odb.Unavailable {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
	return nil
}

// release lets somebody else go on at once.
func (d *driver) release(ctx context.Context) {
	d.workHold.Release()
	d.heldLease.release(ctx, d.cfg.Log)
	if d.leave {
		if err := d.cfg.Restart(); err != nil {
			d.cfg.Log.WarnContext(ctx, "cannot restart node", "error", err)
		}
	}
}

// save writes how far the restart is, if the lease is still this driver's.
func (d *driver) save(ctx context.Context) error {
	err := d.hold(ctx, 0)
	if err == nil {
		err = save(d.fenced(ctx), d.cfg.Store, d.now)
	}
	if err == nil {
		d.saved = time.Now()
	}
	return err
}

// saveNews notes how a node is and saves it when that is news, and now and then though
// it is none: a long wait must not look forgotten to who takes over.
func (d *driver) saveNews(ctx context.Context, s *restartapi.RestartStep, seen nodeapi.Node) error {
	newStep := time.Since(s.Since) < 2*lookEvery
	newProcess := answers(seen) && !s.Started.Equal(seen.Started)
	var work *base.RunningWork
	if s.State == restartapi.StepDraining {
		work = seen.Work.Summary(maxStoredItems)
	}
	newLoad := s.InFlight != seen.InFlight || !s.Work.Equal(work)
	overdue := time.Since(d.saved) > forgottenAfter/5
	s.InFlight, s.Work = seen.InFlight, work
	if answers(seen) {
		s.Started = seen.Started
	}
	if newStep || newProcess || newLoad || overdue {
		return d.save(ctx)
	}
	return nil
}

// rotate gives the node at work another rotation, if the lease is still this driver's.
func (d *driver) rotate(ctx context.Context, s *restartapi.RestartStep, to odb.Rotation) error {
	if err := d.hold(ctx, 0); err != nil {
		return err
	}
	return d.cfg.Cluster.SetRotation(d.fenced(ctx), s.ID, to)
}
