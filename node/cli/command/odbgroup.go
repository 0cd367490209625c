package command

import (
	"fmt"
	"strings"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/placementapi"
)

// ODBPromise says in a sentence what the nodes that keep the ODB can and cannot promise now;
// revision is that of the configuration in force.
func ODBPromise(g placementapi.ODBGroup, revision int64) string {
	nodes := 0
	var silent []string
	for _, m := range g.Members {
		if !m.Witness {
			nodes++
		}
		if !m.Answers || m.Stopped != "" {
			silent = append(silent, m.Name)
		}
	}
	keep := fmt.Sprintf("%s %s the configuration", screen.Plural(nodes, "node"), screen.Pick(nodes == 1, "stores", "store"))
	if nodes < len(g.Members) {
		keep += ", with a witness as a voter"
	}
	switch {
	case len(g.Members) == 1 && g.Members[0].Stopped != "": // it may not know the others
		return fmt.Sprintf("this node's replica has stopped; traffic continues with revision %d", revision)
	case g.AwaitingLeader:
		return fmt.Sprintf("no leader: changes are blocked; traffic continues with revision %d", revision)
	case !g.Majority:
		return fmt.Sprintf("no quorum: changes are blocked; traffic continues with revision %d", revision)
	case g.Spare == 1:
		return keep + "; quorum survives 1 more failure"
	case g.Spare > 1:
		return fmt.Sprintf("%s; quorum survives %d more failures", keep, g.Spare)
	case len(silent) > 0:
		keep += " (" + strings.Join(silent, ", ") + " unavailable)"
	}
	fails := "if " + strings.Join(g.Needed, " or ") + " fails, changes are blocked until it returns"
	if len(g.Members) < 3 {
		fails += screen.Pick(nodes == 2, "; add a third node or a witness for fault tolerance", "; use three nodes for fault tolerance")
	}
	return keep + ": " + fails
}

// ODBStyle is how urgent that is.
func ODBStyle(g placementapi.ODBGroup) screen.Style {
	switch {
	case !g.Majority:
		return screen.Red
	case g.Spare == 0:
		return screen.Yellow
	}
	return screen.Plain
}
