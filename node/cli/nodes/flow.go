package nodes

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/flowapi"
)

func newFlow(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "flow", Short: "List the paths between channels, jobs, services, topics and connections",
		Long: `Lists the edges of the flow map with their traffic on all nodes. RATE covers the
last minute; CALLS, FAILED and REJECTED cover the last five minutes.

ORIGIN shows whether an edge comes from a definition, from code, or only from
observed traffic, as with a name that a service computes at run time.`,
		Example: `  signalbox flow
  signalbox flow -o json | jq '.edges[] | select(.failed > 0)'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			flow, err := c.Call(ctx, flowapi.GetFlow, wire.None{})
			if err != nil {
				return fmt.Errorf("get the flow map: %w", err)
			}
			return a.Show(flow, func(o *screen.Screen) {
				flowTable(o, flow)
				lineOfMissing(o, flow.Coverage)
			})
		}),
	}
}

func flowTable(o *screen.Screen, flow flowapi.Flow) {
	if len(flow.Edges) == 0 {
		o.Line("No channel, job or service calls anything yet.")
		return
	}
	notes := map[string]string{}
	for _, n := range flow.Nodes {
		if n.Undefined {
			notes[n.Kind+"/"+n.Name] = screen.Pick(n.Kind == "topic", " (no subscription)", " (undefined)")
		}
	}
	var rows [][]screen.Cell
	for _, e := range flow.Edges {
		backlog := "-"
		if e.Backlog != nil {
			backlog = fmt.Sprint(*e.Backlog)
		}
		rows = append(rows, screen.Row(e.From, e.To+notes[e.To], e.Origin, fmt.Sprintf("%.2f/s", e.PerSecond), e.Count, e.Failed, e.Refused, backlog))
	}
	o.Table([]string{"FROM", "TO", "ORIGIN", "RATE", "CALLS", "FAILED", "REJECTED", "BACKLOG"}, rows)
	if flow.Uncounted > 0 {
		o.Line("%d calls are not included because a node reached its limit of edges.", flow.Uncounted)
	}
}
