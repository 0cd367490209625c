package definitions

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/odb"
)

func newGet(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "get KIND NAME", Short: "Show a definition",
		Long: `Shows a definition. Fields with default values are omitted; "signalbox kinds
KIND" lists all fields. Secrets appear as references, never in plain text.

-o yaml prints the file format that "set -f" and "apply -f" accept. -o json
prints the admin API representation, including the ID and version.`,
		Example: `  signalbox get channel orders.create
  signalbox get channel orders.create -o yaml > orders.yaml
  signalbox get outgoing erp -o json | jq .spec.url`,
		Args: command.Args(2, 2, "KIND and NAME"), ValidArgsFunction: a.CompleteDefinition,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			d, err := c.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: given[0], Name: given[1]})
			if err != nil {
				return lookFor(fmt.Errorf("get %s/%s: %w", given[0], given[1], err), given[0])
			}
			if a.Flags.Output == command.OutputYAML {
				return a.writeDocuments([]odb.Definition{d})
			}
			var shown []byte
			if a.Flags.Output == command.OutputTable {
				if shown, err = command.JSONToYAML(d.Spec); err != nil {
					return err
				}
			}
			return a.Show(d, func(o *screen.Screen) {
				o.Line("%s", o.Paint(screen.Dim, fmt.Sprintf("# %s %s: version %d, revision %d, %s", d.Kind, screen.Clean(d.Name), d.Version, d.Revision, screen.LocalTime(d.Updated))))
				o.Write(screen.CleanText(string(shown)))
			})
		}),
	}
}

// writeDocuments writes definitions in the form of files.
func (a *app) writeDocuments(defs []odb.Definition) error {
	text, err := odb.FormatDocuments(defs)
	if err != nil {
		return err
	}
	a.Out.Write(string(text))
	return a.Out.Err
}

// lookFor adds to a "not found" the command that lists what there is.
func lookFor(err error, kind string) error {
	if command.ExitCode(err) != command.ExitNotFound {
		return err
	}
	if _, known := odb.KindNamed(kind); !known {
		return command.Failf(command.ExitNotFound, "%w", err).Trying("signalbox kinds")
	}
	return command.Failf(command.ExitNotFound, "%w", err).Trying("signalbox list %s", kind)
}
