package rolling

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/node/wire/upgradeapi"
)

// maxStoredItems limits the named work in a step or a report, which must fit into a mark.
const maxStoredItems = 3

// isIdle reports whether a drained node may restart.
func (d *driver) isIdle(n nodeapi.Node) bool {
	finished := d.now.Interrupt || n.Work == nil || n.Work.Count == 0
	return answers(n) && !n.Ready && n.InFlight == 0 && finished
}

// restartLimit is how long a node may take to stop and start. An interrupted node first waits for its work.
func (d *driver) restartLimit() time.Duration {
	if d.now.Interrupt {
		return d.wait() + d.cfg.Drain
	}
	return d.wait()
}

// stillBusy says why a node was not restarted.
func (d *driver) stillBusy(n nodeapi.Node) string {
	if d.now.Interrupt || n.Work == nil || n.Work.Count == 0 {
		return fmt.Sprintf("it still had %d requests in flight after %s; it was not restarted", n.InFlight, d.wait())
	}
	return fmt.Sprintf("it still had running work after %s: %s; it was not restarted", d.wait(), n.Work.Describe())
}

// drainForHandover waits for the work of a single node, which stays in rotation.
func (d *driver) drainForHandover(ctx context.Context, s *restartapi.RestartStep, seen nodeapi.Node) error {
	if d.workHold == nil {
		d.workHold = d.cfg.Work.Hold()
	}
	seen.Work = d.workHold.Remaining().Summary(maxStoredItems)
	switch {
	case seen.Work.Count == 0:
		s.Revision = seen.Revision
		enter(s, restartapi.StepRestarting)
	case d.late(s):
		s.Work = seen.Work
		return d.fail(ctx, s, d.stillBusy(seen))
	}
	return d.saveNews(ctx, s, seen)
}

// awaitWork stops the node from starting background work, and reports whether the member may switch to
// another binary. A limit above 0 ends the wait after that time. It must be called in each poll.
func (m *Member) awaitWork(u upgradeState, limit time.Duration) bool {
	if m.cfg.Work == nil || u.Interrupt {
		return true
	}
	if m.hold == nil {
		m.hold = m.cfg.Work.Hold()
	}
	m.holdNeeded = true
	work := m.hold.Remaining()
	if work.Count == 0 {
		return true
	}
	if limit > 0 && m.hold.Age() > limit {
		m.cfg.Log.Warn("switching binary with running work", "work", work.Summary(maxStoredItems).Describe())
		return true
	}
	m.awaited = work.Summary(maxStoredItems)
	return false
}

// forcedSwitchAfter limits the wait before a switch that cannot be given up: a rollback, or one after the commit.
func forcedSwitchAfter(u upgradeState) time.Duration {
	return time.Duration(u.TimeoutSeconds) * time.Second / 2
}

// awaitWorkBeforeReturn is awaitWork for a rollback. An unhealthy binary does not wait.
func (m *Member) awaitWorkBeforeReturn(u upgradeState) bool {
	healthy := m.state.Attempt.Error == "" && m.problem == ""
	return !healthy || u.instruction(m.cfg.ID) != upgradeapi.MemberReverting || m.awaitWork(u, forcedSwitchAfter(u))
}

// endWait ends a poll. It returns the work that the member is waiting for, and lets the node start work again
// unless a switch is imminent.
func (m *Member) endWait() (awaited *base.RunningWork) {
	if !m.holdNeeded && !m.switching {
		m.hold.Release()
		m.hold = nil
	}
	awaited, m.awaited, m.holdNeeded = m.awaited, nil, false
	return awaited
}

// observeWork copies the work that a member is waiting for. The switch that follows has its own timeout. A
// failed step retains its work.
func observeWork(s *upgradeapi.UpgradeStep, r report) {
	if !isBusy(*s) || s.Error != "" || s.Work.Equal(r.Work) {
		return
	}
	s.Work = r.Work
	if r.Work == nil {
		s.Since = time.Now().UTC()
	}
}
