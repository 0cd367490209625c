package consumer

import (
	"cmp"
	"time"

	"signalbox.internal/node/internal/connector/common/readings"
)

// resumeWindow is how long the node that last consumed has precedence after a channel has started or changed.
const resumeWindow = 3 * time.Second

// yieldsTo reports whether this node leaves a free lease to the node that last consumed. That one may have a
// backlog, which this node's messages would overtake, even if the buffer has since been turned off.
// An election for the order of messages also waits for nodes that have yet to notice it, and consume without the lease.
func (cr *channelRunner) yieldsTo(r role, holder string, electionBegan time.Time) bool {
	last := cmp.Or(cr.formerNode, holder)
	mayOvertake := r.forOrder || cr.buffer != nil && last != ""
	return mayOvertake && last != cr.m.cfg.Node && time.Since(electionBegan) < resumeWindow
}

// retainsLease reports whether a poller that has stopped leaves its lease to its successor on this node,
// because the buffer has a backlog. A released lease could go to a node that has not yet seen the change.
func (cr *channelRunner) retainsLease() bool {
	if !cr.fills || !cr.hasBacklog() || !cr.m.cfg.AcceptsWork() || closed(cr.m.leaving) {
		return false
	}
	next := cr.m.runnerByID(cr.channel.ID)
	if next == nil { // the channel may be enabled again
		return true
	}
	if node := next.pinnedNode(); node != "" && node != cr.m.cfg.Node {
		return false
	}
	isSubstitute := !readings.HasBuffer(cr.channel.S.Transport, cr.channel.S.Readings.Buffer)
	return next.version != cr.version || isSubstitute
}
