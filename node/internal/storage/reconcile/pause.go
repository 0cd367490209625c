package reconcile

import (
	"context"
	"reflect"
	"time"

	"signalbox.internal/odb"
)

const pauseTimeout = 10 * time.Second

// readPause returns the cluster's pause; the pointer is that of the active snapshot unless it has
// changed. Only a stopped cluster can be paused, so polling ends with the pause. If the read
// fails, the node retains the last known state, and does not start without one.
func (r *Reconciler) readPause(ctx context.Context) (*odb.Pause, error) {
	current := r.Snapshot()
	known := current.Pause()
	if r.cfg.Pause == nil || r.pauseRead && !known.Active() {
		return known, nil
	}
	ctx, cancel := context.WithTimeout(ctx, pauseTimeout)
	defer cancel()
	stored, err := r.cfg.Pause(ctx)
	switch {
	case err != nil && current.Revision() == 0:
		return nil, err
	case err != nil:
		r.log.DebugContext(ctx, "cannot read the pause; retaining the last known state", "error", err)
		return known, nil
	}
	if r.pauseRead = reflect.DeepEqual(stored, known); r.pauseRead {
		return known, nil
	}
	return stored, nil
}

// AwaitResumed blocks while the pause holds the item with an ID; "" waits for the end of the
// pause. It returns false if ctx ends first. A configuration must be active.
func (r *Reconciler) AwaitResumed(ctx context.Context, id string) bool {
	for hinted := false; ; hinted = true {
		r.mu.Lock()
		snap, advanced := r.snap, r.advanced
		r.mu.Unlock()
		if !snap.Pause().Holds(id) {
			return true
		}
		if !hinted {
			r.Hint()
		}
		select {
		case <-advanced:
		case <-ctx.Done():
			return false
		}
	}
}

// readControls returns the controls of channels. As with the pause, a failed read retains the last
// known state, and a node does not start without one.
func (r *Reconciler) readControls(ctx context.Context) (map[string]odb.ChannelControl, error) {
	current := r.Snapshot()
	if r.cfg.Controls == nil {
		return current.ChannelControls(), nil
	}
	ctx, cancel := context.WithTimeout(ctx, pauseTimeout)
	defer cancel()
	stored, err := r.cfg.Controls(ctx)
	if err != nil && current.Revision() != 0 {
		r.log.DebugContext(ctx, "cannot read the controls of channels; retaining the last known state", "error", err)
		return current.ChannelControls(), nil
	}
	return stored, err
}

// CatchingUp reports whether the ODB has just become available, and its configuration and controls are still being
// applied. It does not block.
func (r *Reconciler) CatchingUp() bool {
	if !r.returning.Load() {
		return false
	}
	_, away := r.cfg.ODB.Health()
	return away == nil
}
