package safekeeping

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
)

func newODBRepair(a *app) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use: "repair NODE", Short: "Replace a replica that differs with the majority's copy",
		Long: `Replaces the replica of a node or witness that differs from a majority of equal
replicas; "signalbox odb check" names it. The command compares the replicas,
moves that replica's files to a folder next to it, waits until it has received
the leader's copy, and compares again. Data that only that replica had remains
in the folder, and is no longer used.

Any node accepts the command, which requires the admin role. It changes nothing
if the other voters would have no quorum meanwhile. Until the copy has arrived,
the node serves its last good configuration.`,
		Example: `  signalbox odb check
  signalbox odb repair b`,
		Args: command.Args(1, 1, "NODE"), ValidArgsFunction: a.completeOutvoted,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, args []string) error {
			status, err := c.Call(ctx, statusapi.GetStatus, wire.None{})
			if err != nil {
				return fmt.Errorf("get status: %w", err)
			}
			if !yes {
				if err := a.Confirm("replace the replica on " + args[0] + " with the majority's copy"); err != nil {
					return err
				}
			}
			done, err := c.Call(ctx, placementapi.RepairODBOp, wire.WithBody(placementapi.RepairODB{Node: args[0], Cluster: status.Cluster}))
			if err != nil {
				return fmt.Errorf("repair the ODB: %w", err)
			}
			return a.Show(done, func(o *screen.Screen) {
				o.Line("The replica on %s now equals the majority's. It differed in %s.", done.Node, strings.Join(done.Tables, ", "))
				o.Line("Its previous files are on that host in %s.", done.Saved)
			})
		}),
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return cmd
}

// completeOutvoted completes the names of the members that can be repaired.
func (a *app) completeOutvoted(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(given) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return a.Ask(cmd, func(ctx context.Context, c *client.Client) (names []string, err error) {
		g, err := c.Call(ctx, placementapi.ShowODBGroup, wire.None{})
		if err != nil || g.Comparison == nil {
			return nil, err
		}
		for _, d := range g.Comparison.Differences {
			if d.Outvoted {
				names = append(names, d.Node)
			}
		}
		return names, nil
	}), cobra.ShellCompDirectiveNoFileComp
}
