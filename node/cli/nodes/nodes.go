package nodes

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
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
)

func newNodes(a *app) *cobra.Command {
	return command.Alone(command.Parent(&cobra.Command{
		Use: "nodes", Short: "List, drain and remove nodes",
		Long: `Lists the cluster's nodes as seen by the responding node.

  STATE      up: the node is reachable; down: it announced a shutdown, or nothing
             listens on its address; unknown: it is unreachable, which can mean
             either a network partition or a failed host
  LAST SEEN  when the node was last seen
  ROTATION   online, draining or maintenance
  WEIGHT     relative share of requests; the default is 100
  READY      whether the node is accepting requests
  ROLES      the node's roles; the leader currently schedules jobs, and one node
             holds the floating address, if one is configured
  REVISION   the configuration revision that the node is running
  WORK       running work of every kind, which -o json names; unknown for a node
             that does not respond
  REASON     why the node is not up or not ready

Revisions differ while a change is propagating. "signalbox status" shows whether
all nodes are in sync.`,
		Example: `  signalbox nodes
  signalbox nodes drain node-2 --wait
  signalbox nodes online node-2 --wait
  signalbox nodes weight node-2 200
  signalbox nodes settings node-2
  signalbox nodes -o json | jq -r '.[] | select(.state != "up") | .name'`,
	}, newRotation(a, drainUse()), newRotation(a, maintenanceUse()), newRotation(a, onlineUse()), newWeight(a), newSettings(a), newNodesRemove(a)),
		a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			nodes, err := c.List(ctx, statusapi.ListNodes, wire.None{})
			if err != nil {
				return fmt.Errorf("list nodes: %w", err)
			}
			return a.Show(command.NotNil(nodes), func(o *screen.Screen) { nodeTable(o, nodes) })
		}))
}

func nodeTable(o *screen.Screen, nodes []nodeapi.Node) {
	var rows [][]screen.Cell
	for _, n := range nodes {
		rows = append(rows, screen.Row(
			n.Name, nodeState(n), n.Since, n.Heard, screen.State(n.Rotation), n.Weight, screen.YesNo(n.Ready, screen.Yellow),
			rolesText(n), n.Revision, n.InFlight, workCount(n), n.Traffic, n.Control, n.Version, n.Why,
		))
	}
	o.Table([]string{"NAME", "STATE", "SINCE", "LAST SEEN", "ROTATION", "WEIGHT", "READY", "ROLES", "REVISION", "IN FLIGHT", "WORK", "TRAFFIC", "CONTROL", "VERSION", "REASON"}, rows)
}

// nodeState shows a node that has never started as joining instead of unknown.
func nodeState(n nodeapi.Node) screen.Cell {
	if n.Joining {
		return screen.State("joining")
	}
	return screen.State(n.State)
}

// rolesText leaves out what every node does.
func rolesText(n nodeapi.Node) string {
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
		roles = append(roles, "holds "+f.Address)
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
			nodes, err := c.List(ctx, statusapi.ListNodes, wire.None{})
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
		Use: "remove NAME", Short: "Permanently remove a node from the cluster",
		Long: `Permanently removes a node. The other nodes stop communicating with it, and it
exits with code 5 when it learns of its removal. Drain the node first: requests
still in flight after its drain timeout are aborted. Its name can then be
reused. To reuse the host, join it again with a new data directory.

Removal discards the node's message log, including its unresolved failures;
dead letters remain. List them first with "signalbox messages --unresolved".
Device readings that the node has not delivered are lost, and reported as a gap.

Other nodes take over the files that the node was processing, if they watch the
same folder. Files in a folder on the node's own disk stay in work/NODE/CHANNEL.

A removed node still holds the cluster's keys. If the host is compromised, pass
--stolen to run "signalbox keys replace" on the remaining nodes as well.

A node cannot remove itself, so send the command to another node with --url or
--dir. The command asks for confirmation; without a terminal, --yes is required.`,
		Example: `  signalbox nodes drain node-3 --wait
  signalbox nodes remove node-3
  signalbox nodes remove node-3 --stolen
  signalbox nodes remove node-3 --yes --url https://node-1:8183`,
		Args: command.Args(1, 1, "NAME"), ValidArgsFunction: a.nodeNames(1),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			n, err := findNode(ctx, c, given[0])
			if err != nil {
				return err
			}
			a.Note("Removing %s discards its stored messages, including unresolved failures other than dead letters.", screen.Clean(n.Name))
			a.noteReadings(ctx, c, n.Name)
			if !yes {
				a.Note("%s is %s, %s, with %s.", screen.Clean(n.Name), n.State, n.Rotation, describeWork(n.Work, n.InFlight))
				a.Note("Removal is permanent: the other nodes will stop communicating with it, and it will shut down.")
				if err := a.Confirm("remove node " + screen.Clean(n.Name)); err != nil {
					return err
				}
			}
			if err := c.Do(ctx, nodeapi.RemoveNode, wire.Name{Name: n.ID}); err != nil {
				return err
			}
			if stolen {
				a.Note("node %s removed", screen.Clean(n.Name))
				a.noteDatabase(ctx)
				return a.replaceKeys(ctx, keyapi.ReplaceKeys{KeepTokens: keepTokens})
			}
			return a.Show(map[string]string{"removed": n.Name, "id": n.ID}, func(o *screen.Screen) { o.Line("node %s removed", screen.Clean(n.Name)) })
		}),
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&stolen, "stolen", false, "the host is compromised: also replace the CA and all keys")
	cmd.Flags().BoolVar(&keepTokens, "keep-tokens", false, "with --stolen, do not revoke access tokens")
	return cmd
}

// findNode finds a node by name or id.
func findNode(ctx context.Context, c *client.Client, name string) (nodeapi.Node, error) {
	nodes, err := c.List(ctx, statusapi.ListNodes, wire.None{})
	if err != nil {
		return nodeapi.Node{}, fmt.Errorf("list nodes: %w", err)
	}
	for _, n := range nodes {
		if n.Name == name || n.ID == name {
			return n, nil
		}
	}
	return nodeapi.Node{}, command.Failf(command.ExitNotFound, "node %s not found", name).Trying("signalbox nodes")
}

// noteReadings lists the backlogs of readings that the removal of a node would lose.
func (a *app) noteReadings(ctx context.Context, c *client.Client, node string) {
	all, err := c.Call(ctx, channelapi.ListConsumers, wire.None{})
	if err != nil {
		return // the cluster still reports the loss
	}
	for _, channel := range all.Channels {
		buffered := channel.Buffered || channel.Transport == "modbus" || channel.Transport == "opcua"
		if buffered && !slices.ContainsFunc(channel.Nodes, func(s channelapi.ChannelStatus) bool { return s.Node == node }) {
			a.Note("%s does not report its backlog of readings. Removing it loses any that it has.", screen.Clean(node))
			return
		}
		for _, s := range channel.Nodes {
			if buffered && s.Node == node && s.Backlog != nil && s.Backlog.Messages > 0 {
				a.Note("%s has %s of channel %s. It delivers only while it is online, and removing it loses its backlog.",
					screen.Clean(node), screen.Plural(s.Backlog.Messages, "undelivered reading"), screen.Clean(s.Channel))
			}
		}
	}
}
