package safekeeping

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
)

func newODBGroup(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "group", Short: "Show the replicas and quorum of a replicated database",
		Long: `Shows the members of a replicated ODB (odb = "replicated"): the voters and the
leader, each replica's lag and last contact, and how many more failures the
quorum can survive. Any node can respond, even without a quorum.

Every node has a replica. A cluster of one or two nodes has one voter, a cluster
of three or four has three, and a larger cluster has five. A voter that is
unreachable for 10 minutes is replaced by another node.`,
		Example: `  signalbox odb group
  signalbox odb group -o json | jq .spare`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			g, err := c.Call(ctx, placementapi.ShowODBGroup, wire.None{})
			if err != nil {
				return fmt.Errorf("list ODB replicas: %w", err)
			}
			s, err := c.Call(ctx, statusapi.GetStatus, wire.None{})
			if err != nil {
				return fmt.Errorf("get status: %w", err)
			}
			return a.Show(g, func(o *screen.Screen) { groupTable(o, g, s.Revision) })
		}),
	}
}

func groupTable(o *screen.Screen, g placementapi.ODBGroup, revision int64) {
	o.Line("%s", o.Paint(command.ODBStyle(g), command.ODBPromise(g, revision)))
	switch {
	case g.AwaitingLeader:
		o.Line("A majority of the voters responds, and normally elects a leader within seconds.")
		o.Line("If not, resolve the errors below, check the network between the voters, and restart them one at a time.")
	case !g.Majority && len(g.Members) > 1:
		o.Line("Start the other nodes. If a majority is permanently lost, recover with: signalbox odb rescue")
	case awaitsCopy(g):
		o.Line("A voter is behind, and the leader %s sends it no copy because its own replica differs from the majority.", g.Leader)
		o.Line("Changes are blocked while that voter needs a copy. Start a member of the majority that is not responding.")
	}
	o.Line("")
	var rows [][]screen.Cell
	for _, m := range g.Members {
		part := screen.Pick(m.Votes, "votes", "follows") + screen.Pick(m.Witness, " (witness)", "")
		rows = append(rows, screen.Row(m.Name, part, memberState(g, m), heardText(m)))
	}
	o.Table([]string{"NODE", "ROLE", "STATE", "LAST SEEN"}, rows)
	if g.Comparison != nil {
		o.Line("")
		o.Line("The replicas were last compared at %s.", screen.LocalTime(g.Comparison.At))
	}
}

// awaitsCopy reports whether the leader is outvoted and the quorum depends on a voter that is behind.
func awaitsCopy(g placementapi.ODBGroup) bool {
	if g.Comparison == nil {
		return false
	}
	for _, d := range g.Comparison.Differences {
		if d.Outvoted && d.Node == g.Leader {
			return slices.ContainsFunc(g.Members, func(m placementapi.ODBMember) bool { return m.Behind > 0 && slices.Contains(g.Needed, m.Name) })
		}
	}
	return false
}

// differenceText names the tables in which a member's replica differs, or returns "".
func differenceText(g placementapi.ODBGroup, m placementapi.ODBMember) string {
	if g.Comparison == nil {
		return ""
	}
	for _, d := range g.Comparison.Differences {
		if d.Node == m.Name {
			return "differs from " + screen.Pick(d.Outvoted, "the majority", "others") + " in " + strings.Join(d.Tables, ", ")
		}
	}
	return ""
}

func memberState(g placementapi.ODBGroup, m placementapi.ODBMember) screen.Cell {
	switch {
	case !m.Answers:
		return screen.Styled(screen.Red, "not responding")
	case m.Stopped != "":
		return screen.Styled(screen.Red, "stopped: "+m.Error)
	case differenceText(g, m) != "":
		return screen.Styled(screen.Red, differenceText(g, m))
	case m.Leader:
		return screen.Text("leader since " + screen.LocalTime(g.Since))
	case m.Behind > 0:
		return screen.Styled(screen.Yellow, fmt.Sprintf("%s behind", screen.Plural(m.Behind, "entry")))
	}
	return screen.Text("in sync")
}

func heardText(m placementapi.ODBMember) string {
	if m.Answers {
		return "now"
	}
	return screen.Pick(m.Heard.IsZero(), "not since this node started", screen.LocalTime(m.Heard))
}
