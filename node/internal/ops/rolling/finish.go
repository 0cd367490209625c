package rolling

import (
	"context"
	"time"

	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/odb"
)

// putBack ends the restart before the node at work was restarted: it gets its
// rotation back.
func (d *driver) putBack(ctx context.Context, s *restartapi.RestartStep, step, state, why string) error {
	if s.Drained {
		if err := d.rotate(ctx, s, odb.Online); err != nil {
			return err
		}
		s.Drained = false
	}
	endTurn(s, step, why)
	if state == restartapi.RestartFailed {
		return d.finish(ctx, state, s.Name+": "+why)
	}
	return d.finish(ctx, state, "")
}

// fail ends the restart at a node that is left as it is.
func (d *driver) fail(ctx context.Context, s *restartapi.RestartStep, why string) error {
	endTurn(s, restartapi.StepFailed, why)
	return d.finish(ctx, restartapi.RestartFailed, s.Name+": "+why)
}

// forget ends a restart that nobody carried on since it was saved.
func (d *driver) forget(ctx context.Context, savedAt time.Time) error {
	why := "no node has continued it since " + savedAt.UTC().Format(time.RFC3339) + "; the nodes were left unchanged"
	for i := range d.now.Nodes {
		s := &d.now.Nodes[i]
		if s.Begun == nil || s.Ended != nil {
			continue
		}
		endTurn(s, restartapi.StepFailed, why)
		if s.Drained {
			s.Error += "; it may still be drained"
		}
	}
	return d.finish(ctx, restartapi.RestartFailed, why)
}

// finish ends the restart; who has not had a turn is left alone.
func (d *driver) finish(ctx context.Context, state, why string) error {
	for i := range d.now.Nodes {
		if s := &d.now.Nodes[i]; s.Ended == nil {
			endTurn(s, restartapi.StepLeft, "it was not restarted")
		}
	}
	now := time.Now().UTC()
	d.now.State, d.now.Error, d.now.Ended = state, why, &now
	if err := d.save(ctx); err != nil {
		return err
	}
	d.cfg.Log.InfoContext(ctx, "rolling restart finished", "state", state, "reason", why)
	d.cfg.Ended(d.now)
	return nil
}

// endTurn ends the turn of a node.
func endTurn(s *restartapi.RestartStep, state, why string) {
	enter(s, state)
	ended := s.Since
	s.Error, s.Ended = why, &ended
}
