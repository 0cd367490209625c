package node

import "signalbox.internal/node/api/base"

// startsWork reports whether the node starts job runs, workflow steps and queued messages.
func (n *Node) startsWork() bool { return n.takesWork() && !n.work.Held() }

// runningWork returns what stopping the node would interrupt or repeat.
func (n *Node) runningWork() *base.RunningWork {
	accepting := n.takesWork()
	return n.work.Report(accepting, n.balancer.InFlight())
}
