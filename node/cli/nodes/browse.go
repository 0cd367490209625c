package nodes

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/deviceapi"
	"signalbox.internal/odb/textlimit"
)

func newBrowse(a *app) *cobra.Command {
	var q base.BrowseRequest
	cmd := &cobra.Command{
		Use: "browse CONNECTION [NODE]", Short: "List the objects and variables of an OPC UA server",
		Long: `Lists the children of NODE, an OPC UA node ID, with the data type and current
value of each variable. The default is the server's Objects folder. Use the
listed IDs to browse further, in services, and in a channel's opcua.nodes.

If the server fails or its list is incomplete, the exit code is 1.`,
		Example: `  signalbox browse plant
  signalbox browse plant 'nsu=urn:plant;s=Line1' --search temp
  signalbox browse plant --node edge-1 -o json | jq -r '.items[].id'`,
		Args: command.Args(1, 2, "CONNECTION"),
		ValidArgsFunction: func(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(given) > 0 {
				return nil, command.NoFiles
			}
			return a.DefinitionNames(cmd, "outgoing"), command.NoFiles
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if len(given) > 1 {
				q.Parent = given[1]
			}
			page, err := c.Call(ctx, deviceapi.BrowseConnection, wire.WithNameAndBody(given[0], q))
			if err != nil {
				return fmt.Errorf("browse %s: %w", given[0], err)
			}
			if err = a.Show(page, func(o *screen.Screen) { browseTable(o, page) }); err == nil && page.Error != "" {
				return command.Failf(command.ExitFailed, "browse %s from node %s: %s", given[0], page.Node, screen.Clean(page.Error))
			}
			return err
		}),
	}
	cmd.Flags().StringVar(&q.Node, "node", "", "cluster node that contacts the server (default: the responding node)")
	cmd.Flags().StringVar(&q.Search, "search", "", "list only children whose name or node ID contains this text")
	cmd.Flags().IntVar(&q.Limit, "limit", 200, "maximum number of children, at most 1000")
	cmd.Flags().IntVar(&q.Offset, "offset", 0, "number of children to skip")
	return cmd
}

func browseTable(o *screen.Screen, page base.BrowseResult) {
	var rows [][]screen.Cell
	for _, item := range page.Items {
		access, value := "-", textlimit.Runes(cmp.Or(string(item.Value), item.Note, "-"), 60)
		if item.Quality != "" {
			access = screen.Pick(item.Writable, "read/write", "read")
		}
		if item.Quality != "" && item.Quality != "good" {
			value += " (" + item.Status + ")"
		}
		rows = append(rows, screen.Row(item.Name, item.ID, cmp.Or(item.Type, item.Class), access, value))
	}
	if len(rows) > 0 {
		o.Table([]string{"NAME", "NODE ID", "TYPE", "ACCESS", "VALUE"}, rows)
	} else if page.Error == "" {
		o.Line("No children found.")
	}
	if page.Next > 0 {
		o.Line("There are more children; continue with --offset %d, or use --search.", page.Next)
	}
}
