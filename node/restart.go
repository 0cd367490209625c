package node

import (
	"errors"

	"signalbox.internal/node/internal/peering/member"
)

// ErrRestart ends Run of a node that was told to restart: what supervises the
// process has to start it again.
var ErrRestart = errors.New("the node is exiting to restart")

// ErrRemoved ends Run, or keeps it from beginning, when an administrator removed
// the node from the cluster. Starting it again is of no use.
var ErrRemoved = member.ErrRemoved

var errUnsupervised = errors.New("the node was started manually, so nothing would restart it; run it under systemd with the supplied unit, as a Windows service or with signalbox up --nodes, or restart it yourself")

// Restart has Run end gracefully with [ErrRestart]. It is refused when nothing
// would start the node again.
func (n *Node) Restart() error {
	if !n.opts.Supervised {
		return errUnsupervised
	}
	n.requestRestart()
	return nil
}

func (n *Node) requestRestart() {
	select {
	case n.restarts <- struct{}{}:
	default: // it is about to
	}
}
