package services

import (
	"context"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

func newIntegrationForget(a *app) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use: "forget NAME [KEY...]", Short: "Forget the keys that an integration has delivered",
		Long: `The step "changed" skips a record that equals the last delivered one with its key.
After this command, the next record of each forgotten key is delivered again.

Without KEY, all keys are forgotten. A key of several fields takes one value for
each. The command waits up to 15 seconds for a run in progress.`,
		Example: "  signalbox integrations forget stock A-100\n  signalbox integrations forget stock --yes",
		Args:    command.Args(1, -1, "NAME"), ValidArgsFunction: a.integrationNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			name, request := given[0], integrationapi.ForgetRequest{All: len(given) == 1, Key: given[1:]}
			if request.All && !yes {
				memory, err := c.Call(ctx, integrationapi.ShowIntegrationMemory, wire.Name{Name: name})
				if err != nil {
					return err
				}
				if err := a.Confirm("forget " + screen.Plural(memory.Keys, "key") + " of integration " + screen.Clean(name) + ", so that every record is delivered again"); err != nil {
					return err
				}
			}
			out, err := c.Call(ctx, integrationapi.ForgetIntegrationKeys, wire.WithNameAndBody(name, request))
			if err != nil {
				return err
			}
			return a.Show(out, func(o *screen.Screen) {
				if out.Keys == 0 && !request.All {
					o.Line("integration %s does not remember this key; check its spelling and case", screen.Clean(name))
					return
				}
				o.Line("forgot %s of integration %s", screen.Plural(out.Keys, "key"), screen.Clean(name))
			})
		}),
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return cmd
}
