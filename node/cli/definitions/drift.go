package definitions

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	projects "signalbox.internal/node/internal/ops/project"
)

func newDrift(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "drift", Short: "Show what has changed since it was promoted",
		Long: `Shows the latest promotion from each source, and the promoted code and definitions
that were changed on this cluster, with the author and the reason. Fields that
belong to the cluster, such as addresses and credentials, are not compared. The
exit code is 0 whether or not there are changes.`,
		Example: `  signalbox drift
  signalbox drift -o json | jq '.items | length'`,
		Args: command.Args(0, 0, ""),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			drift, err := c.Drift(ctx)
			if err != nil {
				return fmt.Errorf("read drift: %w", err)
			}
			return a.Show(drift, func(o *screen.Screen) { driftText(o, drift) })
		}),
	}
}

func driftText(o *screen.Screen, drift api.Drift) {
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
