// Package definitions has the commands that configure a cluster: they read, change, compare
// and bring back its definitions, one at a time or from files.
package definitions

import (
	"github.com/spf13/cobra"

	"signalbox.internal/node/cli/command"
)

// app is what all commands share; the methods are those of this room.
type app struct{ *command.App }

// Commands returns the commands that configure a cluster, in the order of the help.
func Commands(shared *command.App) []*cobra.Command {
	a := &app{shared}
	return []*cobra.Command{
		newKinds(a), newList(a), newGet(a), newReferences(a), newSet(a), newDelete(a), newRename(a), newReview(a), newPlan(a), newApply(a), newExport(a), newHistory(a), newDiff(a), newDrift(a), newRevert(a), newRollback(a), newImport(a), newWSDL(a), newOpenAPI(a), newGenerate(a),
	}
}
