package nodes

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
)

func newNodes(a *app) *cobra.Command {
	return command.Alone(command.Parent(&cobra.Command{
		Use: "nodes", Short: "The nodes of the cluster; take them out of rotation, remove them",
		Long: `Lists the nodes of the cluster as the node that answers sees them.

  STATE     up: it is heard or answers; down: it said that it stops, or nothing
            listens at its address; unknown: nobody can tell, since a broken link
            and a dead box look the same
  HEARD     its last sign of life
  ROTATION  what it is given to do: online, draining or maintenance
  WEIGHT    its share of the requests beside that of the others; 100 is usual
  READY     it takes requests now
  ROLES     what it does for the cluster; the leader is the node that schedules jobs now,
            and one node has the floating address, if there is any
  REVISION  of the configuration that it runs
  WHY       why it is not up or not ready

Nodes at different revisions are on their way; "signalbox status" says whether all are
level.`,
		Example: `  signalbox nodes
  signalbox nodes drain box-2 --wait
  signalbox nodes online box-2 --wait
  signalbox nodes weight box-2 200
  signalbox nodes -o json | jq -r '.[] | select(.state != "up") | .name'`,
	}, newRotation(a, drainUse()), newRotation(a, maintenanceUse()), newRotation(a, onlineUse()), newWeight(a), newNodesRemove(a)),
		a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			nodes, err := c.Nodes(ctx)
			if err != nil {
				return fmt.Errorf("list nodes: %w", err)
			}
			return a.Show(command.NotNil(nodes), func(o *screen.Screen) { nodeTable(o, nodes) })
		}))
}

func nodeTable(o *screen.Screen, nodes []client.Node) {
	var rows [][]screen.Cell
	for _, n := range nodes {
		rows = append(rows, screen.Row(
			n.Name, screen.State(n.State), n.Since, n.Heard, screen.State(n.Rotation), n.Weight, screen.YesNo(n.Ready, screen.Yellow),
			rolesText(n), n.Revision, n.InFlight, n.Traffic, n.Control, n.Version, n.Why,
		))
	}
	o.Table([]string{"NAME", "STATE", "SINCE", "HEARD", "ROTATION", "WEIGHT", "READY", "ROLES", "REVISION", "IN FLIGHT", "TRAFFIC", "CONTROL", "VERSION", "WHY"}, rows)
}

// rolesText leaves out what every node does.
func rolesText(n client.Node) string {
	var roles []string
	for _, role := range n.Roles {
		switch {
		case role == "scheduler" && n.Leader:
			roles = append(roles, "leader")
		case role != "balancer":
			roles = append(roles, role)
		}
	}
	if f := n.Floating; f != nil && f.Node == n.Name {
		roles = append(roles, "has "+f.Address)
	}
	return strings.Join(roles, ", ")
}

// nodeNames completes names of nodes, as many as may be given.
func (a *app) nodeNames(most int) command.Completer {
	return func(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(given) >= most {
			return nil, command.NoFiles
		}
		return a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
			nodes, err := c.Nodes(ctx)
			var out []string
			for _, n := range nodes {
				out = append(out, n.Name+"\t"+n.State+", "+n.Rotation)
			}
			return out, err
		}), command.NoFiles
	}
}

func newNodesRemove(a *app) *cobra.Command {
	var yes, stolen, keepTokens bool
	cmd := &cobra.Command{
		Use: "remove NAME", Short: "Shut a node out of the cluster for ever",
		Long: `Shuts a node out of the cluster for ever: no other node speaks to it any more, and
it stops by itself when it hears of it (exit code 5). Requests in flight on it are cut
off at the end of its drain time-out: drain it first. Its name is free for another
box; to use the box again, give it a new folder and let it join.

Files that it was processing stay in work/NODE/CHANNEL of the channel's folder. The
command lists those that other nodes can see; move them back to have them processed.

What the box has learned it still knows. When it is in strange hands, say --stolen: then
"signalbox keys replace" replaces the authority and all keys on the nodes that remain.

A node cannot remove itself: ask another one (--url, or --dir of another node). You
are asked before; without a terminal --yes is needed.`,
		Example: `  signalbox nodes drain box-3 --wait
  signalbox nodes remove box-3
  signalbox nodes remove box-3 --stolen
  signalbox nodes remove box-3 --yes --url https://box-1:8183`,
		Args: command.Args(1, 1, "NAME"), ValidArgsFunction: a.nodeNames(1),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			n, err := findNode(ctx, c, given[0])
			if err != nil {
				return err
			}
			if !yes {
				a.Note("%s is %s, %s, with %s in flight.", screen.Clean(n.Name), n.State, n.Rotation, screen.Plural(n.InFlight, "request"))
				a.Note("It is shut out for ever: no other node speaks to it any more, and it stops.")
				if err := a.Confirm("remove the node " + screen.Clean(n.Name)); err != nil {
					return err
				}
			}
			if err := c.RemoveNode(ctx, n.ID); err != nil {
				return err
			}
			a.warnLeftFiles(ctx, c, n.Name)
			if stolen {
				a.Note("node %s is removed", screen.Clean(n.Name))
				a.noteDatabase(ctx)
				return a.replaceKeys(ctx, client.ReplaceKeys{KeepTokens: keepTokens})
			}
			return a.Show(map[string]string{"removed": n.Name, "id": n.ID}, func(o *screen.Screen) { o.Line("node %s is removed", screen.Clean(n.Name)) })
		}),
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask")
	cmd.Flags().BoolVar(&stolen, "stolen", false, "it is in strange hands: replace the authority and all keys, too")
	cmd.Flags().BoolVar(&keepTokens, "keep-tokens", false, "with --stolen: access tokens stay good")
	return cmd
}

// findNode finds a node by name or id.
func findNode(ctx context.Context, c *client.Client, name string) (client.Node, error) {
	nodes, err := c.Nodes(ctx)
	if err != nil {
		return client.Node{}, fmt.Errorf("list nodes: %w", err)
	}
	for _, n := range nodes {
		if n.Name == name || n.ID == name {
			return n, nil
		}
	}
	return client.Node{}, command.Failf(command.ExitNotFound, "there is no node %s", name).Trying("signalbox nodes")
}
