package nodes

import (
	"context"
	"strconv"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
)

func newWeight(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "weight NAME WEIGHT", Short: "Set a node's load balancing weight",
		Long: `Sets a node's share of the requests that nodes forward to each other. The
default weight is 100: a node with 200 receives twice as many requests, and a
node with 50 half as many. A node with weight 0 is used only when no other node
is available.`,
		Example: `  signalbox nodes weight node-2 200`,
		Args:    command.Args(2, 2, "NAME and WEIGHT"), ValidArgsFunction: a.nodeNames(1),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			weight, err := strconv.Atoi(given[1])
			if err != nil || weight < 0 || weight > odb.MaxWeight {
				return command.Usagef("invalid weight %q: must be between 0 and %d (default %d)", given[1], odb.MaxWeight, odb.UsualWeight)
			}
			n, err := c.Call(ctx, nodeapi.SetWeightOp, wire.WithNameAndBody(given[0], nodeapi.SetWeight{Weight: new(weight)}))
			if err != nil {
				return err
			}
			return a.Show(n, func(o *screen.Screen) { o.Line("%s now has weight %d", screen.Clean(n.Name), n.Weight) })
		}),
	}
}
