package definitions

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/revisionapi"
)

func newRollback(a *app) *cobra.Command {
	var (
		yes, dryRun bool
		reason      string
	)
	cmd := &cobra.Command{
		Use: "rollback REV", Short: "Restore the configuration of an earlier revision",
		Long: `Restores the configuration of an earlier revision, including service code. A
rollback creates a new revision, so no history is lost and the rollback itself
can be undone. Pub/sub clients retain their own subscriptions, and a client
that has any is not deleted. To undo one revision and retain the later ones, use
"signalbox revert".

The command shows the changes, including deletions, and asks for confirmation.
Without a terminal, --yes is required.`,
		Example: `  signalbox history
  signalbox rollback 811
  signalbox rollback 811 --dry-run
  signalbox rollback 811 --yes --reason "revision 812 broke orders"`,
		Args: command.Args(1, 1, "REV"), ValidArgsFunction: a.completeRevision,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			rev, err := parseRevision(given[0])
			if err != nil {
				return err
			}
			plan, err := c.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: rev, DryRun: true}))
			if err != nil {
				return fmt.Errorf("roll back to revision %d: %w", rev, err)
			}
			plan.Changes = command.NotNil(plan.Changes)
			if dryRun || len(plan.Changes) == 0 {
				return a.changedTo(plan, "dry run")
			}
			if !yes {
				a.warnAll(plan.Warnings)
				a.StateConsequences(plan.Consequences, plan.Warnings...)
				changeTable(a.Err, plan.Changes)
				if err := a.Confirm(fmt.Sprintf("roll back to revision %d (%s)", rev, countChanges(plan.Changes))); err != nil {
					return err
				}
			}
			applied, err := c.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: rev, Reason: reason}))
			if err != nil {
				return fmt.Errorf("roll back to revision %d: %w", rev, err)
			}
			applied.Changes = command.NotNil(applied.Changes)
			return a.changedTo(applied, fmt.Sprintf("rolled back to revision %d", rev))
		}),
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show the changes without applying them")
	cmd.Flags().StringVarP(&reason, "reason", "m", "", "reason to record in the history")
	return cmd
}
