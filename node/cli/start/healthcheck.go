package start

import (
	"context"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
)

func newHealthcheck(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "healthcheck", Short: "Check whether one node is ready to serve requests",
		Long: `Exits with status 0 if the node is ready to serve requests. It fails if the node
is not running, is starting or stopping, or is out of rotation. Unlike "signalbox
status", it ignores the rest of the cluster, so it suits a container's health
check or readiness probe.`,
		Example: `  signalbox healthcheck --dir /var/lib/signalbox`,
		Args:    command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			health, err := c.Health(ctx)
			if err != nil {
				return err
			}
			if !health.Ready {
				return command.Failf(command.ExitFailed, "the node is running, but is not ready to serve requests").
					Trying("signalbox nodes to see whether it is out of rotation")
			}
			return a.Show(health, func(o *screen.Screen) { o.Line("The node is ready.") })
		}),
	}
}
