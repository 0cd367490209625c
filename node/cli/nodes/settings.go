package nodes

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/supportapi"
)

func newSettings(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "settings NAME", Short: "Show the effective settings of a running node",
		Long: `Shows the settings that a node was started with, and the source of each: the
default, a line in its node.toml, an environment variable or a flag. It works
for any running node of the cluster and requires the admin role. Credentials
are hidden.

"signalbox config print" shows what the next start on this host would use.`,
		Example: `  signalbox nodes settings node-2
  signalbox nodes settings node-2 -o json | jq '.[] | select(.source != "default")'`,
		Args: command.Args(1, 1, "NAME"), ValidArgsFunction: a.nodeNames(1),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			settings, err := c.List(ctx, supportapi.ListNodeSettings, wire.Name{Name: given[0]})
			if err != nil {
				return fmt.Errorf("read the settings of node %s: %w", screen.Clean(given[0]), err)
			}
			return a.Show(command.NotNil(settings), func(o *screen.Screen) { settingsTable(o, settings) })
		}),
	}
}

func settingsTable(o *screen.Screen, settings []supportapi.NodeSetting) {
	var rows [][]screen.Cell
	for _, s := range settings {
		source := s.Source
		if s.Location != "" {
			source += " (" + s.Location + ")"
		}
		rows = append(rows, screen.Row(s.Key, s.Value, screen.Styled(screen.StyleIf(s.Source == "default", screen.Dim), source)))
	}
	o.Table([]string{"SETTING", "VALUE", "SOURCE"}, rows)
}
