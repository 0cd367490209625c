package rolling

import (
	"context"
	"time"

	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/odb"
)

// State tells how far the last rolling restart has come.
func (r *Restarts) State(ctx context.Context) (restartapi.RollingRestart, error) {
	last, _, err := load(ctx, r.cfg.Store)
	if err != nil || last.State != restartapi.RestartRunning {
		return last, err
	}
	by, err := abortWantedBy(ctx, r.cfg.Store, last.ID)
	if by != "" {
		last.State, last.AbortedBy = restartapi.RestartAborting, by
	}
	return last, err
}

// Begin starts a restart. in.TimeoutSeconds must be set. It returns a Conflict if a check of the plan blocks it.
func (r *Restarts) Begin(ctx context.Context, in restartapi.BeginRestart, by string) (restartapi.RollingRestart, error) {
	p, err := r.Plan(ctx, in.Nodes)
	if err != nil {
		return restartapi.RollingRestart{}, err
	}
	for _, c := range p.Checks {
		if c.Blocks && !c.OK {
			return restartapi.RollingRestart{}, notBegun(c.Text)
		}
	}
	lease, err := awaitLease(ctx, r.cfg.Store, r.cfg.Node, func() error { return r.requireIdle(ctx) })
	if err != nil {
		return restartapi.RollingRestart{}, err
	}
	d := &driver{Restarts: r, heldLease: lease}
	defer r.lookNow()
	defer d.release(ctx)
	if err := r.requireIdle(ctx); err != nil {
		return restartapi.RollingRestart{}, err
	}
	d.now = restartapi.RollingRestart{
		ID: odb.NewID(), State: restartapi.RestartRunning, By: by, Begun: time.Now().UTC(), TimeoutSeconds: in.TimeoutSeconds,
		Interrupt: in.Interrupt, Driver: r.cfg.Node, Nodes: p.Nodes,
	}
	return d.now, d.save(ctx)
}

func notBegun(why string) error {
	return odb.Errorf(odb.Conflict, "start rolling restart", "", "nothing was restarted: %s", why)
}

// requireIdle returns a Conflict if a restart or an upgrade is in progress.
func (r *Restarts) requireIdle(ctx context.Context) error {
	why, err := inProgress(ctx, r.cfg.Store)
	if why != "" {
		return notBegun(why)
	}
	return err
}

// inProgress describes the restart or upgrade that is in progress. It returns "" if there is none.
func inProgress(ctx context.Context, marks odb.Marks) (string, error) {
	restart, _, err := load(ctx, marks)
	if err != nil {
		return "", err
	}
	if !restart.Over() {
		return "a rolling restart is in progress, started by " + restart.By, nil
	}
	upgrade, _, err := loadUpgrade(ctx, marks)
	if err != nil || upgrade.Over() {
		return "", err
	}
	return "a cluster upgrade is in progress, started by " + upgrade.By, nil
}

// Abort ends a restart after the node at work; Conflict when none is under way.
func (r *Restarts) Abort(ctx context.Context, by string) (restartapi.RollingRestart, error) {
	now, err := r.State(ctx)
	if err != nil {
		return now, err
	}
	if now.Over() {
		last := "the last one is " + now.State
		if now.State == restartapi.RestartNone {
			last = "none has been started"
		}
		return now, odb.Errorf(odb.Conflict, "abort restart", "", "no rolling restart is in progress: %s", last)
	}
	if err := askToAbort(ctx, r.cfg.Store, now.ID, by); err != nil {
		return now, err
	}
	r.lookNow()
	now.State, now.AbortedBy = restartapi.RestartAborting, by
	return now, nil
}
