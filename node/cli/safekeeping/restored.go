package safekeeping

import (
	"context"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/pauseapi"
)

func newRestored(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "restored deliver|discard|dismiss [CHANNEL...]", Short: "Decide on the backlogs and sources that a restore holds",
		Long: `The original cluster may have delivered a backlog after its backup. A second
delivery could repeat an effect, or overwrite a newer value. After a restore, a
channel with a backlog therefore stores new messages, but delivers none until
you decide. "signalbox todo" lists these channels. Check the receiver first.

A channel or job with a stored position waits too, because it would process
again what the original has completed. So does the source of an integration with
the step changed and a target without a key. CHANNEL can be the name of a job.

deliver releases the backlog, or continues at the restored position.
discard permanently deletes the restored messages,
and delivers those that have arrived since. dismiss removes the item about the
request IDs that an MCP channel has lost.

Requires the admin role and cannot be undone. It exits with 4 if another
operator has decided first.`,
		Example: `  signalbox restored discard adt.queue.lab
  signalbox restored deliver --all`,
		Args: cobra.ArbitraryArgs, ValidArgs: []string{pauseapi.Deliver, pauseapi.Discard, pauseapi.Dismiss},
	}
	all := cmd.Flags().Bool("all", false, "decide for all channels and jobs that wait for this decision")
	cmd.RunE = a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
		if len(given) == 0 || *all == (len(given) > 1) {
			return command.Usagef("give deliver, discard or dismiss, and either CHANNEL or --all")
		}
		in := pauseapi.RestoreDecision{Decision: given[0], Channels: given[1:], All: *all}
		out, err := c.Call(ctx, pauseapi.DecideRestored, wire.WithBody(in))
		if err != nil {
			return err
		}
		return a.Show(out, func(o *screen.Screen) {
			channels := screen.Plural(len(out.Channels), "channel")
			if in.Decision == pauseapi.Dismiss {
				o.Line("dismissed the item of %s", channels)
				return
			}
			if in.Decision == pauseapi.Deliver && out.Messages == 0 {
				o.Line("released %s", screen.Plural(len(out.Channels), "source"))
				return
			}
			o.Line("%s %s of %s", screen.Pick(in.Decision == pauseapi.Discard, "deleted", "released"), screen.Plural(out.Messages, "restored message"), channels)
		})
	})
	return cmd
}
