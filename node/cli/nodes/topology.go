package nodes

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
)

func newTopology(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "topology", Short: "Show network connectivity between the nodes",
		Long: `Shows each node's links to the others: round-trip time, packet loss, clock skew,
and whether gossip has fallen back to TCP because UDP is blocked. It also
reports whether the responding nodes are fully connected or partitioned.

A node that is unreachable and did not announce a shutdown may be either down or
partitioned. The cluster is reported as split until that node returns or is
removed.

Each link is measured from the FROM node, and the reverse direction may differ.
A node that does not respond appears only in the links measured by the other
nodes.`,
		Example: `  signalbox topology
  signalbox topology -o json | jq .split
  signalbox topology -o json | jq -r '.links[] | select(.loss > 0.05) | "\(.from) \(.to)"'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			t, err := c.Call(ctx, nodeapi.GetTopology, wire.None{})
			if err != nil {
				return fmt.Errorf("get topology: %w", err)
			}
			return a.Show(t, func(o *screen.Screen) { topologyTables(o, t) })
		}),
	}
}

func topologyTables(o *screen.Screen, t nodeapi.Topology) {
	var nodes, links [][]screen.Cell
	for _, n := range t.Nodes {
		nodes = append(nodes, screen.Row(n.Name, nodeState(n), screen.State(n.Rotation), n.Gossip, n.Control, n.Why))
	}
	o.Table([]string{"NODE", "STATE", "ROTATION", "GOSSIP", "CONTROL", "REASON"}, nodes)
	for _, l := range t.Links {
		row := screen.Row(l.From, l.To, "-", "-", "-", screen.Styled(screen.Yellow, "no response yet"))
		if l.Answer != nil {
			row = screen.Row(
				l.From, l.To, screen.Millis(l.RTTMS),
				screen.Styled(screen.StyleIf(l.Loss > 0, screen.Yellow), fmt.Sprintf("%.0f %%", 100*l.Loss)),
				fmt.Sprintf("%+.0f ms", l.SkewMS), screen.Styled(screen.Yellow, screen.Pick(l.TCPOnly, "UDP is blocked: TCP only", "")),
			)
		}
		links = append(links, row)
	}
	if len(links) > 0 {
		o.Line("")
		o.Table([]string{"FROM", "TO", "ROUND TRIP", "LOSS", "CLOCK", "NOTE"}, links)
	}
	o.Line("")
	var mute []string
	for _, n := range t.Nodes {
		if n.Started.IsZero() {
			mute = append(mute, n.Name)
		}
	}
	if len(mute) > 0 {
		o.Line("%s", o.Paint(screen.Yellow, screen.Clean("No response from "+strings.Join(mute, ", ")+".")))
	}
	if !t.Split && len(mute) > 0 {
		o.Line("The responding nodes can reach each other.")
		return
	}
	if !t.Split {
		o.Line("%s", o.Paint(screen.Green, "The cluster is fully connected: all nodes can reach each other."))
		return
	}
	if len(t.Missing) > 0 {
		o.Line("%s", o.Paint(screen.Red, screen.Clean(strings.Join(t.Missing, ", ")+": either down or partitioned; this node cannot tell which.")))
	}
	if len(t.Parts) < 2 {
		return
	}
	o.Line("%s", o.Paint(screen.Red, "The cluster is partitioned into these groups:"))
	for _, part := range t.Parts {
		o.Line("  %s", screen.Clean(strings.Join(part, ", ")))
	}
}
