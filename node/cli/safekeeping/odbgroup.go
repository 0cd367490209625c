package safekeeping

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
)

func newODBGroup(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "group", Short: "The nodes that keep the database themselves",
		Long: `Shows the nodes of a cluster without a database server (odb = "replicated"): which of
them vote on changes, which one leads, how far each one lags, when it was heard last, and
how many more may fail before changes have to wait. Any node answers, also when there is
no majority.

All of them have a copy. Of up to two nodes one votes, of three or four three, of more
five; another one takes the place of a voter that is silent for ten minutes.`,
		Example: `  signalbox odb group
  signalbox odb group -o json | jq .spare`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			g, err := c.ODBGroup(ctx)
			if err != nil {
				return fmt.Errorf("show the nodes that keep the ODB: %w", err)
			}
			s, err := c.Status(ctx)
			if err != nil {
				return fmt.Errorf("get status: %w", err)
			}
			return a.Show(g, func(o *screen.Screen) { groupTable(o, g, s.Revision) })
		}),
	}
}

func groupTable(o *screen.Screen, g client.ODBGroup, revision int64) {
	o.Line("%s", o.Paint(command.ODBStyle(g), command.ODBPromise(g, revision)))
	if !g.Majority && len(g.Members) > 1 {
		o.Line("Start the others. Only when too many of them are gone for good: signalbox odb rescue")
	}
	o.Line("")
	var rows [][]screen.Cell
	for _, m := range g.Members {
		part := screen.Pick(m.Votes, "votes", "follows") + screen.Pick(m.Witness, " (witness)", "")
		rows = append(rows, screen.Row(m.Name, part, memberState(g, m), heardText(m)))
	}
	o.Table([]string{"NODE", "PART", "STATE", "HEARD"}, rows)
}

func memberState(g client.ODBGroup, m client.ODBMember) screen.Cell {
	switch {
	case !m.Answers:
		return screen.Styled(screen.Red, "does not answer")
	case m.Stopped != "":
		return screen.Styled(screen.Red, "stopped: "+m.Error)
	case m.Leader:
		return screen.Text("leads since " + screen.LocalTime(g.Since))
	case m.Behind > 0:
		return screen.Styled(screen.Yellow, fmt.Sprintf("lacks %s", screen.Plural(m.Behind, "entry")))
	}
	return screen.Text("level")
}

func heardText(m client.ODBMember) string {
	if m.Answers {
		return "now"
	}
	return screen.Pick(m.Heard.IsZero(), "not since this node started", screen.LocalTime(m.Heard))
}
