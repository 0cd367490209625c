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
	"signalbox.internal/node/wire/keyapi"
)

func newGossipKeys(a *app) *cobra.Command {
	return command.Alone(command.Parent(&cobra.Command{
		Use: "gossip-keys", Short: "List and rotate gossip encryption keys",
		Long: `Lists the IDs of each node's gossip keys. A node encrypts with its first key and
can decrypt with any of them. An ID reveals nothing about the key. Normally all
nodes have the same single key.`,
		Example: `  signalbox gossip-keys
  signalbox gossip-keys rotate`,
	}, newGossipKeysRotate(a)), a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
		nodes, err := c.List(ctx, keyapi.ListGossipKeys, wire.None{})
		if err != nil {
			return fmt.Errorf("list gossip keys: %w", err)
		}
		return a.Show(command.NotNil(nodes), func(o *screen.Screen) { keyTable(o, nodes) })
	}))
}

func newGossipKeysRotate(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "rotate", Short: "Rotate the gossip encryption key",
		Long: `Generates a new gossip key, installs it on all nodes, switches to it once every
node has it, and removes the old keys. Gossip is not interrupted.

If a node is unreachable, the rotation stops before changing anything; start or
remove that node. A node that was shut down cleanly receives the new key when it
restarts.

If the rotation stops partway (exit code 1), the nodes can still communicate.
Run the command again to complete it.`,
		Example: `  signalbox gossip-keys rotate
  signalbox gossip-keys rotate -o json | jq .complete`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			r, err := c.Call(ctx, keyapi.RotateGossipKeys, wire.None{})
			if err != nil {
				return err
			}
			r.Nodes = command.NotNil(r.Nodes)
			err = a.Show(r, func(o *screen.Screen) {
				keyTable(o, r.Nodes)
				if r.Complete {
					o.Line("")
					o.Line("gossip is encrypted with key %s", r.Key)
				}
			})
			if err == nil && !r.Complete {
				err = command.Failf(command.ExitFailed, "the rotation to key %s is not complete on all nodes", r.Key).Trying("run signalbox gossip-keys rotate again")
			}
			return err
		}),
	}
}

func keyTable(o *screen.Screen, nodes []keyapi.KeyedNode) {
	var rows [][]screen.Cell
	for _, n := range nodes {
		rows = append(rows, screen.Row(n.Name, strings.Join(n.Keys, ", "), screen.Styled(screen.Yellow, n.Error)))
	}
	o.Table([]string{"NODE", "KEYS", "NOTE"}, rows)
}
