package definitions

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/definitionapi"
)

type deleteFlags struct {
	reason string
	yes    bool
}

func newDelete(a *app) *cobra.Command {
	var flags deleteFlags
	cmd := &cobra.Command{
		Use: "delete KIND NAME", Short: "Delete a definition",
		Long: `Deletes a definition. If other definitions refer to it, the command lists them
and fails with exit code 4. To restore a deleted definition, use "signalbox
rollback".

A definition that is used only by service code is deleted with a warning. Check
for such uses first with "signalbox references KIND NAME".

If messages may wait in a channel's buffer, the command asks for confirmation.
Without a terminal, such an MQTT channel requires --yes.`,
		Example: `  signalbox delete channel hello
  signalbox delete security partners --reason "contract ended"`,
		Args: command.Args(2, 2, "KIND and NAME"), ValidArgsFunction: a.CompleteDefinition,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			return a.delete(ctx, c, given[0], given[1], flags)
		}),
	}
	cmd.Flags().StringVarP(&flags.reason, "reason", "m", "", "reason to record in the history")
	cmd.Flags().BoolVarP(&flags.yes, "yes", "y", false, "do not ask for confirmation")
	return cmd
}

func (a *app) delete(ctx context.Context, c *client.Client, kind, name string, flags deleteFlags) error {
	d, err := c.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: kind, Name: name})
	if err != nil {
		return lookFor(fmt.Errorf("delete %s/%s: %w", kind, name, err), kind)
	}
	if err := a.confirmBufferLoss(ctx, c, d, flags.yes); err != nil {
		return err
	}
	refs, _ := c.List(ctx, definitionapi.ListReferences, definitionapi.Key{Kind: kind, Name: name}) // only for messages, so a failure must not block the deletion
	applied, err := c.DeleteDefinition(ctx, d, flags.reason)
	if err != nil {
		err = fmt.Errorf("delete %s: %w", d.Key(), err)
		if command.ExitCode(err) == command.ExitConflict {
			return withReferrers(refs, kind, name, err)
		}
		return err
	}
	a.warnCodeUses(refs, kind, name)
	a.warnAll(applied.Warnings)
	a.StateConsequences(applied.Consequences, applied.Warnings...)
	return a.Show(applied, func(o *screen.Screen) {
		o.Line("%s %s deleted (revision %d)", kind, screen.Clean(name), applied.Revision)
	})
}

// withReferrers adds to a conflict who refers to the definition, when that is why.
func withReferrers(refs []api.Reference, kind, name string, conflict error) error {
	refs = slices.DeleteFunc(refs, func(r api.Reference) bool { return r.Code != "" }) // code does not block a deletion
	if len(refs) == 0 {
		return conflict
	}
	var b strings.Builder
	for _, r := range refs {
		fmt.Fprintf(&b, "\n%s/%s refers to it in %s", r.Kind, r.Name, r.Pointer)
	}
	return command.Failf(command.ExitConflict, "delete %s/%s: %s it%s", kind, name, screen.Pick(len(refs) == 1, "another definition depends on", screen.Plural(len(refs), "definition")+" depend on"), b.String()).
		Trying("delete those definitions first, or remove their references to %s/%s", kind, name)
}
