package messages

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
)

func newTools(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "tools CHANNEL", Short: "List the tools that an MCP channel offers to AI agents",
		Long: `With -o json, each tool also has the JSON Schemas of its arguments and its result.
To call a tool, use signalbox send CHANNEL --tool NAME.`,
		Example: `  signalbox tools agents
  signalbox tools agents -o json`,
		Args: command.Args(1, 1, "CHANNEL"),
		ValidArgsFunction: func(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return a.DefinitionNames(cmd, "channel"), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, args []string) error {
			tools, err := c.Call(ctx, channelapi.ListTools, wire.Name{Name: args[0]})
			if err != nil {
				return fmt.Errorf("list tools: %w", err)
			}
			return a.Show(tools, func(o *screen.Screen) { toolsTable(o, tools) })
		}),
	}
}

func toolsTable(o *screen.Screen, tools channelapi.ChannelTools) {
	var rows [][]screen.Cell
	for _, tool := range tools.Items {
		access := "writes"
		if tool.ReadOnly {
			access = "read-only"
		}
		rows = append(rows, screen.Row(tool.Name, access, screen.OrDash(tool.Description)))
	}
	if len(rows) > 0 {
		o.Table([]string{"TOOL", "ACCESS", "DESCRIPTION"}, rows)
	}
	for _, tool := range tools.Items {
		if tool.Undocumented {
			o.Line("warning: %s has no description, so an agent cannot tell when to use it; add doc to its code", screen.Clean(tool.Service))
		}
	}
	for _, tool := range tools.Unavailable {
		o.Line("warning: %s", screen.Clean(cmp.Or(tool.Problem, tool.Service+" is disabled or not running, so agents cannot use it")))
	}
}
