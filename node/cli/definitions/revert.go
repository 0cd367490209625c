package definitions

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
)

func newRevert(a *app) *cobra.Command {
	var (
		request     api.RevertRequest
		yes, dryRun bool
	)
	cmd := &cobra.Command{
		Use: "revert REV", Short: "Undo one promotion and retain later changes",
		Long: `Undoes the changes of one revision, including its code, in a new revision. Later
changes are retained. If a value was changed again since, nothing is applied and
the exit code is 4; decide with --take or --keep. The next merge offers the
reverted changes again.

The command shows the changes and asks for confirmation. Without a terminal,
--yes is required.`,
		Example: `  signalbox revert 812 --dry-run
  signalbox revert 812 --yes --reason "release 12 broke orders"
  signalbox revert 812 --keep channel/orders/timeout`,
		Args: command.Args(1, 1, "REV"), ValidArgsFunction: a.completeRevision,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) (err error) {
			if request.Revision, err = parseRevision(given[0]); err != nil {
				return err
			}
			op := fmt.Sprintf("revert revision %d", request.Revision)
			request.DryRun = dryRun || !yes
			result, err := c.Revert(ctx, request)
			if confirm := !dryRun && !yes && result.Conflicts+len(result.Errors) == 0; err == nil && confirm {
				a.warnOfMerge(input{}, result)
				mergeChanges(a.Err, result)
				if err := a.Confirm(op); err != nil {
					return err
				}
				request.DryRun, request.Digest = false, result.Digest
				result, err = c.Revert(ctx, request)
			}
			if err != nil {
				return a.mergeFailed(input{}, op, err)
			}
			return a.showMerge(input{}, mergeOutput{Merge: result})
		}),
	}
	addAnswerFlags(cmd, &request.Answers, "the earlier")
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show the changes without applying them")
	cmd.Flags().StringVarP(&request.Reason, "reason", "m", "", "reason to record in the history")
	return cmd
}
