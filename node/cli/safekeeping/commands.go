// Package safekeeping has the commands that keep what a cluster has: backups and what is made
// of them, the room that its past takes, and its database on the way to another.
package safekeeping

import (
	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
)

// app is what all commands share; the methods are those of this room.
type app struct{ *command.App }

// Commands returns the commands that keep a cluster safe, in the order of the help.
func Commands(shared *command.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{
		newBackup(a), command.NeedsSupportedOS(newRestore(a)), newRestored(a), newResume(a), newStorage(a),
	}
}

// ODB returns the command for the cluster's database.
func ODB(shared *command.App) *cobra.Command { return newODB(&app{shared}) }
