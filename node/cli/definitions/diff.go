package definitions

import (
	"context"
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/revisionapi"
)

func newDiff(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "diff REV [REV]", Short: "Show the differences between two revisions",
		Long: `Compares two revisions field by field. With one argument, compares that revision
with the latest. Secrets are masked: the output shows that a secret changed, but
not its value.`,
		Example: `  signalbox diff 811
  signalbox diff 800 812
  signalbox diff 800 812 -o json | jq '.changes[].name'`,
		Args: command.Args(1, 2, "one or two revisions"), ValidArgsFunction: a.completeRevision,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			var revs [2]int64
			for i, g := range given {
				var err error
				if revs[i], err = parseRevision(g); err != nil {
					return err
				}
			}
			d, err := c.Diff(ctx, revs[0], revs[1])
			if err != nil {
				return fmt.Errorf("compare revisions: %w", err)
			}
			d.Changes = command.NotNil(d.Changes)
			return a.Show(d, func(o *screen.Screen) {
				if len(d.Changes) == 0 {
					o.Line("revisions %d and %d are identical", d.From, d.To)
					return
				}
				changeTable(o, d.Changes)
				o.Line("from revision %d to %d: %s", d.From, d.To, countChanges(d.Changes))
			})
		}),
	}
}

func parseRevision(s string) (int64, error) {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || n < 1 {
		return 0, command.Usagef("invalid revision %q: must be a number such as 12", s).Trying("signalbox history")
	}
	return n, nil
}

// completeRevision completes the newest revisions with their reasons.
func (a *app) completeRevision(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
	words := a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
		l, err := c.Call(ctx, revisionapi.History, revisionapi.HistoryInput{Limit: 20})
		var out []string
		for _, r := range l.Items {
			out = append(out, strconv.FormatInt(r.Revision, 10)+"\t"+r.Reason)
		}
		return out, err
	})
	return words, command.NoFiles | cobra.ShellCompDirectiveKeepOrder
}
