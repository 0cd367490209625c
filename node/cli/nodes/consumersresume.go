package nodes

import (
	"context"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
)

func newConsumersResume(a *app) *cobra.Command {
	var from string
	cmd := &cobra.Command{
		Use: "resume CHANNEL ID", Short: "Resume a SQL channel whose table's positions have restarted",
		Long: `A channel that polls by position stops if its table's highest position falls
below the saved one and rises again, as after a truncation or a restore.
"signalbox todo" shows its question with the ID.

--from start delivers all rows of the table, with new message IDs.
--from saved skips the rows up to the saved position.`,
		Example: "  signalbox consumers resume new-orders 01k2m3n4p5q6r7s8t9v0w1x2y3 --from start",
		Args:    command.Args(2, 2, "CHANNEL ID"),
		ValidArgsFunction: func(c *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(given) > 0 {
				return nil, command.NoFiles
			}
			return a.DefinitionNames(c, "channel"), command.NoFiles
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if from != "start" && from != "saved" {
				return command.Usagef("--from must be start or saved")
			}
			decision := wire.WithNameAndBody(given[0], channelapi.PositionDecision{ID: given[1], From: from})
			if _, err := c.Call(ctx, channelapi.ResumeConsumer, decision); err != nil {
				return err
			}
			return a.Show(map[string]string{"resumed": given[0], "from": from}, func(o *screen.Screen) {
				o.Line("%s resumes from the %s", screen.Clean(given[0]), screen.Pick(from == "start", "start", "saved position"))
			})
		}),
	}
	cmd.Flags().StringVar(&from, "from", "", "where to resume: start or saved (required)")
	_ = cmd.RegisterFlagCompletionFunc("from", command.Fixed("start", "saved"))
	return cmd
}
