package services

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrationapi"
)

func decisionOf(given []string) wire.NameAndBody[integrationapi.RemovalDecision] {
	return wire.WithNameAndBody(given[0], integrationapi.RemovalDecision{ID: given[1]})
}

func newIntegrationConfirm(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "confirm NAME ID", Short: "Let a stopped run remove rows from a mirrored table",
		Long: `A run that would remove too many rows stops, and "signalbox todo" shows its
question with the ID. This command resends that run's input, which then removes
the rows. It fails if a later run has ended the question.`,
		Example: "  signalbox integrations confirm stock 5f3a9c21",
		Args:    command.Args(2, 2, "NAME ID"), ValidArgsFunction: a.integrationNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			out, err := c.Call(ctx, integrationapi.ConfirmRemoval, decisionOf(given))
			if err != nil {
				return err
			}
			if out.Outcome == integrationapi.RunFailed {
				return errors.New("the removal is confirmed, but the run has failed: " + screen.Clean(out.Error))
			}
			return a.Show(out, func(o *screen.Screen) {
				o.Line("confirmed; the run %s", screen.Pick(out.Outcome == integrationapi.RunDone, "is done", "continues, see signalbox integrations show"))
			})
		}),
	}
}

func newIntegrationDecline(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "decline NAME ID", Short: "Retain the rows that a stopped run would remove from a mirrored table",
		Long:    "Ends a question in \"signalbox todo\", and discards the run's input. The rows that\nthe run has added or updated remain until the next complete input.\nWith the ID of a withheld removal, it dismisses that item.",
		Example: "  signalbox integrations decline stock 5f3a9c21",
		Args:    command.Args(2, 2, "NAME ID"), ValidArgsFunction: a.integrationNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if _, err := c.Call(ctx, integrationapi.DeclineRemoval, decisionOf(given)); err != nil {
				return err
			}
			return a.Show(map[string]string{"declined": given[1]}, func(o *screen.Screen) { o.Line("declined; no rows were removed") })
		}),
	}
}

// showRunNotes lists what the table of runs has no column for.
func showRunNotes(o *screen.Screen, runs []integrationapi.Run) {
	for _, r := range runs {
		name := screen.Clean(screen.LocalTime(r.Started) + screen.Pick(r.File == "", "", " "+r.File))
		if r.Counts.Removed > 0 {
			o.Line("%s: removed %s", name, screen.Plural(r.Counts.Removed, "row"))
		}
		if r.NotRemoved != nil {
			o.Line("%s: removed no rows: %s", name, screen.Clean(r.NotRemoved.String()))
		}
		if r.Counts.Repeated > 0 {
			o.Line("%s: %s repeated a key with other values; the last one applies", name, screen.Plural(r.Counts.Repeated, "record"))
		}
	}
}
