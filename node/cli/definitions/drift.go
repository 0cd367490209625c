package definitions

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	projects "signalbox.internal/node/internal/ops/project"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

func newDrift(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use: "drift", Short: "Show what has changed since it was promoted",
		Long: `Shows the latest promotion from each source, and the promoted code and definitions
that were changed on this cluster, with the author and the reason. Fields that
belong to the cluster, such as addresses and credentials, are not compared. The
exit code is 0 whether or not there are changes.`,
		Example: `  signalbox drift
  signalbox drift -o json | jq '.items | length'`,
		Args: command.Args(0, 0, ""), Annotations: map[string]string{command.NeedsNoChild: "yes"},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			drift, err := c.Call(ctx, promotionapi.GetDrift, wire.None{})
			if err != nil {
				return fmt.Errorf("read drift: %w", err)
			}
			return a.Show(drift.Drift, func(o *screen.Screen) { driftText(o, drift.Drift) })
		}),
	}
	cmd.AddCommand(newDiscardDrift(a))
	return cmd
}

func newDiscardDrift(a *app) *cobra.Command {
	var flags undoFlags
	cmd := &cobra.Command{
		Use: "discard KIND/NAME", Short: "Return a definition or package to its promoted state",
		Long: `Undoes the local changes of one item that signalbox drift lists, in a new revision.
Its site fields and all other items are retained.

The command shows the changes and asks for confirmation. Without a terminal,
--yes is required.`,
		Example: `  signalbox drift discard channel/orders --dry-run
  signalbox drift discard package/billing --yes`,
		Args: command.Args(1, 1, "KIND/NAME"),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			const op = "discard the local changes of"
			drift, err := c.Call(ctx, promotionapi.GetDrift, wire.None{})
			if err != nil {
				return fmt.Errorf("read drift: %w", err)
			}
			i := slices.IndexFunc(drift.Items, func(item promotionapi.DriftItem) bool { return item.Kind+"/"+item.Name == given[0] })
			if i < 0 {
				return odb.Errorf(odb.NotFound, op, given[0], "it has none; signalbox drift lists the changed items")
			}
			return a.undo(op+" "+given[0], flags, func(r promotionapi.RevertRequest) (promotionapi.Merge, error) {
				request := promotionapi.DiscardRequest{TargetID: drift.Items[i].TargetID, Answers: r.Answers, DryRun: r.DryRun, Digest: r.Digest, Reason: r.Reason}
				return c.Call(ctx, promotionapi.DiscardDrift, wire.WithBody(request))
			})
		}),
	}
	flags.add(cmd, "the promoted")
	return cmd
}

func driftText(o *screen.Screen, drift promotionapi.Drift) {
	for _, p := range drift.Promotions {
		text := "promoted from " + cmp.Or(p.SourceName, p.Source, "a project without an ID")
		if p.SourceRevision != 0 {
			text += fmt.Sprintf(" at its revision %d", p.SourceRevision)
		}
		if p.Applied.Revision != 0 {
			text += projects.Author(&p.Applied)
		}
		o.Line("%s", screen.Clean(text))
	}
	for _, item := range drift.Items {
		sign, style := opSign(item.Op)
		o.Line("%s%s", o.Paint(style, screen.Clean(fmt.Sprintf("%s %sd %s/%s", sign, item.Op, item.Kind, item.Name))), screen.Clean(projects.Author(item.Changed)))
		if item.Field != "" {
			o.Line("    %s  %s → %s", screen.Clean(item.Field), valueText(item.Promoted), valueText(item.Current))
		}
	}
	if len(drift.Promotions) == 0 {
		o.Line("no promotion to this cluster is recorded")
	} else {
		o.Line("%s", screen.Plural(len(drift.Items), "local change"))
	}
}
