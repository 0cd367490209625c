package rolling

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/odb"
)

// tellAgain is how often a node that goes on with its old process is told to restart:
// the question before may have been lost.
const tellAgain = 5 * time.Second

// step looks at the node at work and does the next thing for it. Each thing looks at
// how the node is, so a driver that takes over may do it again.
func (d *driver) step(ctx context.Context) error {
	if err := d.heedAbort(ctx); err != nil {
		return err
	}
	s := d.atWork()
	if s == nil {
		return d.finish(ctx, restartapi.RestartDone, "")
	}
	seen, err := d.cfg.Cluster.Look(ctx, s.ID)
	if err != nil {
		return d.fail(ctx, s, err.Error())
	}
	switch s.State {
	case restartapi.StepWaiting:
		return d.begin(ctx, s, seen)
	case restartapi.StepDraining:
		return d.drain(ctx, s, seen)
	case restartapi.StepRestarting:
		return d.restart(ctx, s, seen)
	default:
		return d.awaitReturn(ctx, s, seen)
	}
}

// heedAbort notes that somebody wants the restart to end.
func (d *driver) heedAbort(ctx context.Context) error {
	by, err := abortWantedBy(ctx, d.cfg.Store, d.now.ID)
	if err != nil || by == "" || d.now.State != restartapi.RestartRunning {
		return err
	}
	d.now.State, d.now.AbortedBy = restartapi.RestartAborting, by
	return d.save(ctx)
}

// atWork is the node whose turn it is; nil when all have had theirs.
func (d *driver) atWork() *restartapi.RestartStep {
	for i := range d.now.Nodes {
		if s := &d.now.Nodes[i]; s.Ended == nil {
			return s
		}
	}
	return nil
}

// answers reports whether a node told how it is.
func answers(n nodeapi.Node) bool { return !n.Started.IsZero() }

func isOnline(rotation string) bool   { return rotation == string(odb.Online) }
func isDraining(rotation string) bool { return rotation == string(odb.Draining) }

// begin gives a node its turn.
func (d *driver) begin(ctx context.Context, s *restartapi.RestartStep, seen nodeapi.Node) error {
	switch {
	case d.now.State == restartapi.RestartAborting:
		return d.finish(ctx, restartapi.RestartAborted, "")
	case !answers(seen):
		return d.fail(ctx, s, "it does not respond: "+cmp.Or(seen.Why, seen.State))
	}
	now := time.Now().UTC()
	s.Begun, s.Rotation, s.Before, s.Started, s.InFlight = &now, seen.Rotation, seen.Started, seen.Started, seen.InFlight
	enter(s, restartapi.StepDraining)
	s.Work = seen.Work.Summary(maxStoredItems)
	waitsForWork := d.cfg.Work != nil && !d.now.Interrupt
	if isOnline(s.Rotation) && !waitsForWork && d.handsOver(d.cfg.Cluster.Topology(ctx)) {
		s.Revision = seen.Revision
		enter(s, restartapi.StepRestarting)
	}
	return d.save(ctx) // what it gets back is written before it is taken
}

// drain takes a node out of rotation and waits for its running work.
func (d *driver) drain(ctx context.Context, s *restartapi.RestartStep, seen nodeapi.Node) error {
	toDrain := isOnline(s.Rotation) && !s.Drained
	switch {
	case d.now.State == restartapi.RestartAborting:
		// A driver that died may have drained it and not written so.
		s.Drained = s.Drained || toDrain && isDraining(seen.Rotation)
		return d.putBack(ctx, s, restartapi.StepLeft, restartapi.RestartAborted, "it was returned to its previous state without a restart")
	case toDrain && d.cfg.Work != nil && d.handsOver(d.cfg.Cluster.Topology(ctx)):
		return d.drainForHandover(ctx, s, seen)
	case toDrain:
		if isOnline(seen.Rotation) {
			if err := d.rotate(ctx, s, odb.Draining); err != nil {
				return err
			}
		}
		s.Drained = true
		return d.save(ctx)
	case s.Drained && isOnline(seen.Rotation):
		return d.heedOnline(ctx, s)
	case d.isIdle(seen):
		s.Before, s.Revision = seen.Started, seen.Revision
		enter(s, restartapi.StepRestarting)
		d.told = time.Time{}
		return d.saveNews(ctx, s, seen)
	case !d.late(s):
		return d.saveNews(ctx, s, seen)
	case !answers(seen):
		return d.putBack(ctx, s, restartapi.StepFailed, restartapi.RestartFailed, "it does not respond, so its state is unknown: "+cmp.Or(seen.Why, seen.State))
	}
	s.Work = seen.Work.Summary(maxStoredItems)
	return d.putBack(ctx, s, restartapi.StepFailed, restartapi.RestartFailed, d.stillBusy(seen))
}

// heedOnline ends the restart when somebody really put the node online that is drained
// for it: this node may only have an old list.
func (d *driver) heedOnline(ctx context.Context, s *restartapi.RestartStep) error {
	if err := d.cfg.Cluster.Refresh(ctx); err != nil {
		return err
	}
	if seen, err := d.cfg.Cluster.Look(ctx, s.ID); err == nil && !isOnline(seen.Rotation) {
		return nil
	}
	return d.fail(ctx, s, "it was put online while draining; it was not restarted")
}

// restart tells a node to restart until another process answers.
func (d *driver) restart(ctx context.Context, s *restartapi.RestartStep, seen nodeapi.Node) error {
	gone, old := !answers(seen), seen.Started.Equal(s.Before)
	limit := d.restartLimit()
	late := time.Since(s.Since) > limit
	switch {
	case !gone && !old && d.isHandover(s, seen) && d.cfg.Handover.SwitchError() != "":
		return d.fail(ctx, s, "the previous process continues: "+d.cfg.Handover.SwitchError())
	case !gone && !old:
		enter(s, restartapi.StepReturning)
		return d.saveNews(ctx, s, seen)
	case late && gone:
		return d.fail(ctx, s, fmt.Sprintf("it did not come back within %s (%s); it remains %s", limit, cmp.Or(seen.Why, seen.State), stays(s)))
	case late:
		return d.fail(ctx, s, fmt.Sprintf("it did not exit within %s; it remains %s", limit, stays(s)))
	case gone || time.Since(d.told) < tellAgain:
		return d.saveNews(ctx, s, seen)
	}
	if err := d.hold(ctx, 0); err != nil {
		return err
	}
	d.told = time.Now()
	if d.isHandover(s, seen) {
		return d.handOver(ctx, s)
	}
	if seen.Local {
		d.leave = true // once the lease is free
		return nil
	}
	err := d.cfg.Cluster.RestartProcess(ctx, s.ID, s.Before)
	if refusal, ok := errors.AsType[*peer.Refusal](err); ok {
		return d.putBack(ctx, s, restartapi.StepFailed, restartapi.RestartFailed, refusal.Reason)
	}
	return d.saveNews(ctx, s, seen) // it is asked again, or has gone
}

// awaitReturn waits until a new process is level, then gives it its rotation.
func (d *driver) awaitReturn(ctx context.Context, s *restartapi.RestartStep, seen nodeapi.Node) error {
	level := answers(seen) && seen.Revision >= s.Revision
	// In maintenance it was put meanwhile, and takes no requests.
	inRotation := !isDraining(seen.Rotation) && (seen.Ready || seen.Rotation == string(odb.Maintenance))
	switch {
	case level && (!s.Drained || inRotation):
		enter(s, restartapi.StepDone)
		s.Started, s.InFlight = seen.Started, seen.InFlight
		ended := s.Since
		s.Ended = &ended
		return d.save(ctx)
	case level && isDraining(seen.Rotation):
		return errors.Join(d.rotate(ctx, s, odb.Online), d.saveNews(ctx, s, seen))
	case !d.late(s):
		return d.saveNews(ctx, s, seen)
	case !level:
		return d.fail(ctx, s, fmt.Sprintf("it restarted but did not reach revision %d within %s; it remains %s", s.Revision, d.wait(), stays(s)))
	}
	return d.fail(ctx, s, fmt.Sprintf("it restarted and is in sync, but is not accepting requests after %s: %s", d.wait(), cmp.Or(seen.Why, "it reported no reason; see its log")))
}

// stays names the rotation in which a node is left.
func stays(s *restartapi.RestartStep) string {
	if s.Drained {
		return "drained"
	}
	return s.Rotation
}

func (d *driver) wait() time.Duration { return time.Duration(d.now.TimeoutSeconds) * time.Second }

// late reports whether the node at work has had its time for its step.
func (d *driver) late(s *restartapi.RestartStep) bool { return time.Since(s.Since) > d.wait() }

// enter has a node begin another step.
func enter(s *restartapi.RestartStep, state string) { s.State, s.Since = state, time.Now().UTC() }
