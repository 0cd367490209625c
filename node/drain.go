package node

import (
	"context"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/runtime/drain"
)

// startsWork reports whether the node starts job runs, workflow steps and queued messages.
func (n *Node) startsWork() bool { return n.takesWork() && !n.work.Held() }

// runningWork returns what stopping the node would interrupt or repeat.
func (n *Node) runningWork() *base.RunningWork {
	accepting := n.takesWork()
	return n.work.Report(accepting, n.balancer.InFlight())
}

// workSummary is runningWork as every role may read it.
func (n *Node) workSummary() *base.RunningWork { return n.runningWork().Summary(drain.MaxItems) }

// prepareHandover waits for the running work, and reports whether the handover can start. Otherwise the upgrade
// has failed, and the node continues.
func (n *Node) prepareHandover(ctx, work context.Context) bool {
	process := n.opts.Upgrade
	if seconds := process.State().WorkTimeoutSeconds; seconds > 0 {
		waiting, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(work, cancel)() //nolint:contextcheck // either of the two cancels it
		hold := n.work.Hold()
		defer hold.Release()
		if err := hold.Await(waiting, time.Duration(seconds)*time.Second); err != nil {
			process.Cancel(err)
			return false
		}
	}
	n.stopping.Store(true)
	ready := process.MakesRoom(work, n.cfg.DrainTimeout, n.running) == nil
	n.stopping.Store(ready)
	return ready
}
