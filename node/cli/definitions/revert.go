package definitions

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/promotionapi"
)

func newRevert(a *app) *cobra.Command {
	var flags undoFlags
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
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			revision, err := parseRevision(given[0])
			if err != nil {
				return err
			}
			return a.undo(fmt.Sprintf("revert revision %d", revision), flags, func(request promotionapi.RevertRequest) (promotionapi.Merge, error) {
				request.Revision = revision
				return c.Call(ctx, promotionapi.Revert, wire.WithBody(request))
			})
		}),
	}
	flags.add(cmd, "the earlier")
	return cmd
}

// undoFlags are the flags of the commands that undo changes in a new revision.
type undoFlags struct {
	request     promotionapi.RevertRequest
	yes, dryRun bool
}

func (f *undoFlags) add(cmd *cobra.Command, taken string) {
	addAnswerFlags(cmd, &f.request.Answers, taken)
	cmd.Flags().BoolVarP(&f.yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&f.dryRun, "dry-run", false, "show the changes without applying them")
	cmd.Flags().StringVarP(&f.request.Reason, "reason", "m", "", "reason to record in the history")
}

// undo shows the plan that send returns, and sends the request again once the user has confirmed it.
func (a *app) undo(op string, f undoFlags, send func(promotionapi.RevertRequest) (promotionapi.Merge, error)) error {
	request := f.request
	request.DryRun = f.dryRun || !f.yes
	result, err := send(request)
	if confirm := !f.dryRun && !f.yes && result.Conflicts+len(result.Errors) == 0; err == nil && confirm {
		a.warnOfMerge(input{}, result)
		mergeChanges(a.Err, result)
		if err := a.Confirm(op); err != nil {
			return err
		}
		request.DryRun, request.Digest = false, result.Digest
		result, err = send(request)
	}
	if err != nil {
		return a.mergeFailed(input{}, op, err)
	}
	return a.showMerge(input{}, mergeOutput{Merge: result})
}
