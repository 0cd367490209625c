package health

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"signalbox.internal/node/wire/placementapi"
)

// groupEvery is how often a complete replica group is checked, which costs a request per member.
const groupEvery = 15 * time.Second

// groupWatcher reads the ODB's replica group in its own goroutine, because that can take longer
// than an evaluation may when a member hangs.
type groupWatcher struct {
	read     func(context.Context) *placementapi.ODBGroup
	requests chan chan struct{} // each is closed when the group has been read
	last     atomic.Pointer[groupState]
}

type groupState struct {
	group *placementapi.ODBGroup // nil unless the nodes replicate the ODB
	at    time.Time
}

func (w *groupWatcher) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case done := <-w.requests:
			w.last.Store(&groupState{w.read(ctx), time.Now()})
			close(done)
		}
	}
}

// get returns the group, or the last known one if it cannot be read before ctx ends.
func (w *groupWatcher) get(ctx context.Context, odbUp bool) *placementapi.ODBGroup {
	if s := w.last.Load(); s != nil && odbUp && isComplete(s.group) && time.Since(s.at) < groupEvery {
		return s.group
	}
	done := make(chan struct{})
	select {
	case w.requests <- done:
		select {
		case <-done:
		case <-ctx.Done():
		}
	case <-ctx.Done():
	}
	if s := w.last.Load(); s != nil {
		return s.group
	}
	return nil
}

func isComplete(g *placementapi.ODBGroup) bool {
	return g == nil || g.Majority && !slices.ContainsFunc(g.Members, func(m placementapi.ODBMember) bool { return !m.Answers || m.Stopped != "" })
}
