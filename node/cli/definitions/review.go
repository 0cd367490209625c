package definitions

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/definitionapi"
)

func newReview(a *app) *cobra.Command {
	var adopt, keep bool
	cmd := &cobra.Command{
		Use: "review KIND NAME", Short: "Decide a definition's setting in the to-do list",
		Long: `An upgrade pins a former default where the new one could lock out a partner or
lose data, and signalbox todo lists the definition. --adopt stores the safe
value. --keep retains the pinned value, and removes the item from the list.

For an item about integrations, name the service of any of them. --keep then
removes the item for all.

The command exits with 4 if the setting is already decided.`,
		Example: `  signalbox review channel invoices.mail --adopt
  signalbox review security partner-tokens --keep`,
		Args: command.Args(2, 2, "KIND and NAME"), ValidArgsFunction: a.CompleteDefinition,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if adopt == keep {
				return command.Failf(command.ExitUsage, "choose either --adopt or --keep").Trying("signalbox todo")
			}
			kind, name := given[0], given[1]
			in := definitionapi.ReviewSettingInput{Kind: kind, Name: name, Body: definitionapi.SettingDecision{Adopt: adopt}}
			w, err := c.Call(ctx, definitionapi.ReviewSetting, in)
			if err != nil {
				return fmt.Errorf("review %s/%s: %w", kind, name, err)
			}
			a.warnProblems(w.Problems)
			return a.Show(w, func(o *screen.Screen) {
				o.Line("%s %s %s", kind, screen.Clean(name), screen.Pick(adopt, "now has the safe value", "keeps its value"))
			})
		}),
	}
	cmd.Flags().BoolVar(&adopt, "adopt", false, "store the safe value")
	cmd.Flags().BoolVar(&keep, "keep", false, "retain the pinned value")
	return cmd
}
