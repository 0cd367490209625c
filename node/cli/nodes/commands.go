// Package nodes has the commands that look at the nodes of a running cluster and
// administer them: who belongs to it, who hears whom, rotation, restarts and figures.
package nodes

import (
	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
)

// app is what all commands share; the methods are those of this room.
type app struct{ *command.App }

// Commands returns the commands that administer the nodes of a cluster, in the order of the help.
func Commands(shared *command.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{
		newNodes(a), newTopology(a), newToken(a), newJoins(a), newRestart(a), newLB(a), newGossipKeys(a), newKeys(a),
	}
}

// Look returns the commands that show how a cluster is, in the order of the help.
func Look(shared *command.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{newStatus(a), newAlerts(a), newStats(a), newSlow(a), newConnections(a), newConsumers(a), newFlow(a), newPing(a), newBrowse(a), newRegisters(a), newSerialPorts(a), newLogs(a), newSupport(a), newProfile(a)}
}
