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
	"signalbox.internal/node/wire/definitionapi"
)

func newReferences(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "references KIND NAME", Short: "List the definitions and code that use a definition",
		Long: `Lists the definitions that refer to a definition, and the source lines of services that
name it. Names computed at run time and services written in Go are not detected.`,
		Example: `  signalbox references outgoing erp
  signalbox references security partners -o json`,
		Args: command.Args(2, 2, "KIND and NAME"), ValidArgsFunction: a.CompleteDefinition,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			kind, name := given[0], given[1]
			refs, err := c.List(ctx, definitionapi.ListReferences, definitionapi.Key{Kind: kind, Name: name})
			if err != nil {
				return lookFor(fmt.Errorf("list references to %s/%s: %w", kind, name, err), kind)
			}
			if len(refs) == 0 {
				a.Note("No references to %s/%s were found.", kind, screen.Clean(name))
			}
			return a.Show(command.NotNil(refs), func(o *screen.Screen) {
				var rows [][]screen.Cell
				for _, r := range refs {
					rows = append(rows, screen.Row(r.Kind, r.Name, cmp.Or(r.Code, r.Pointer)))
				}
				o.Table([]string{"KIND", "NAME", "LOCATION"}, rows)
			})
		}),
	}
}

// warnCodeUses reports the code that still names a definition after it was deleted or renamed.
func (a *app) warnCodeUses(refs []api.Reference, kind, name string) {
	for _, r := range refs {
		if r.Code != "" {
			a.Warn("service %s still uses %s/%s at %s; change the code, or undo this with: signalbox rollback", screen.Clean(r.Name), kind, screen.Clean(name), screen.Clean(r.Code))
		}
	}
}
