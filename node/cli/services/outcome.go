package services

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/invocationapi"
)

func newOutcome(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "outcome ID", Short: "Show the outcome of a call started with invoke --async",
		Long: `Prints the response of a call started with "signalbox invoke --async". Only the
node that ran the call has its outcome, and keeps it for 15 minutes after the
call finishes.

The exit code is 1 if the call is still running or has failed. For a failed
call, the error code and message are printed; developers also see the cause.`,
		Example: `  signalbox outcome 06h0kecgx392e9npjre32mbsh0
  signalbox outcome 06h0kecgx392e9npjre32mbsh0 -o json | jq .state`,
		Args: command.Args(1, 1, "ID"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			seen, err := c.Call(ctx, invocationapi.ShowInvocation, wire.ID{ID: given[0]})
			if err != nil {
				return fmt.Errorf("show outcome of %s: %w", given[0], err)
			}
			if a.Flags.Output != command.OutputTable {
				return a.Show(seen, nil)
			}
			switch {
			case seen.State == "running":
				return command.Failf(command.ExitFailed, "call %s to %s is still running (started at %s)", seen.CID, seen.Service, screen.LocalTime(seen.Started))
			case seen.Problem != nil:
				return a.invokeFailed(seen.Service, seen.Problem)
			case seen.Cut:
				return command.Failf(command.ExitFailed, "the response from %s was too large to store", seen.Service)
			case seen.Body != nil:
				return a.WriteAnswer(seen.Body.Bytes())
			}
			return a.WriteAnswer(seen.Answer)
		}),
	}
}
