// Package start has the commands that run nodes on this box: up, init, join, run and upgrade,
// and config, which reads a node's own settings.
//
// They work on the folder of a node and start it in this process, or several in processes
// of their own. What a running cluster is asked stands in the other rooms of node/cli.
package start

import (
	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/internal/platform/logwriter"
)

// app is what all commands share; the methods are those of this room.
type app struct {
	*command.App
	log *logwriter.Writer // nil: no node has run yet
}

// Commands returns the commands that run nodes on this box, in the order of the help.
func Commands(shared *command.App) []*cobra.Command {
	a := &app{App: shared}
	member := command.NeedsSupportedOS
	return []*cobra.Command{
		member(a.withStoredBinary(newUp(a))), member(newInit(a)), member(newJoin(a)), member(a.withStoredBinary(newRun(a))),
		newSetup(a), member(newWitness(a)), newWinService(a), newUpgrade(a), newHealthcheck(a),
	}
}

// Config returns the command that shows and checks a node's own settings.
func Config(shared *command.App) *cobra.Command { return newConfig(&app{App: shared}) }
