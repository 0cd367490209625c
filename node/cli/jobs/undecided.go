package jobs

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
)

func newRetry(a *app) *cobra.Command {
	return a.deciding(jobapi.RetryRun, "is queued again", &cobra.Command{
		Use: "retry RUN", Short: "Repeat a job run whose outcome is unknown",
		Long: `Starts another attempt of a run whose node failed, with the same idempotency key
(ctx.job.run) and planned time. First check in the remote system that its work
is missing. "signalbox todo" lists such runs.

The command does not wait for the run. It exits with 4 if another operator was
first, or if the node has reported the outcome meanwhile.`,
		Example: `  signalbox job retry 06h0kecgx392e9npjre32mbsh0 --attempt 1`,
	})
}

func newDismiss(a *app) *cobra.Command {
	return a.deciding(jobapi.DismissRun, "is dismissed", &cobra.Command{
		Use: "dismiss RUN", Short: "Close a job run whose outcome is unknown, without repeating it",
		Long: `Records that a run whose node failed needs no further attempt, because its work
was done or is no longer needed. It triggers no follow-up job. "signalbox todo"
lists such runs.

The command exits with 4 if another operator was first, or if the node has
reported the outcome meanwhile.`,
		Example: `  signalbox job dismiss 06h0kecgx392e9npjre32mbsh0 --attempt 1`,
	})
}

// deciding completes a command that decides a run with op. result ends the sentence that it prints.
func (a *app) deciding(op wire.Op[jobapi.DecideRunInput, jobapi.Run], result string, cmd *cobra.Command) *cobra.Command {
	var decision jobapi.RunDecision
	cmd.Args = command.Args(1, 1, "RUN")
	cmd.RunE = a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
		r, err := c.Call(ctx, op, jobapi.DecideRunInput{ID: given[0], Body: decision})
		if err != nil {
			return fmt.Errorf("job %s: %w", cmd.Name(), err)
		}
		return a.Show(r, func(o *screen.Screen) { o.Line("the run of job %s %s", screen.Clean(r.Job), result) })
	})
	cmd.Flags().IntVar(&decision.Attempt, "attempt", 0, "the attempt that you have checked; fail if the run has had another since")
	return cmd
}
