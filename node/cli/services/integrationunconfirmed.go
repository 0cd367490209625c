package services

import (
	"context"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/integrations"
)

const unconfirmedKeysHelp = `After a restore, or a change of what its targets receive, the keys that an
integration remembers are unconfirmed. "signalbox todo" shows the ID.

`

func newIntegrationRedeliver(a *app) *cobra.Command {
	cmd := a.decideUnconfirmedKeys(integrations.KeysRedeliver, "the next input delivers the records of %s of integration %s again")
	cmd.Short = "Deliver the records of unconfirmed keys again"
	cmd.Long = unconfirmedKeysHelp + `All targets get the next record of each of these keys, even if it is unchanged.
That includes mails and requests. The command does not start a run.`
	return cmd
}

func newIntegrationAccept(a *app) *cobra.Command {
	cmd := a.decideUnconfirmedKeys(integrations.KeysAccept, "accepted %s of integration %s")
	cmd.Short = "Accept unconfirmed keys without delivering their records again"
	cmd.Long = unconfirmedKeysHelp + `The targets that the item names retain what they have until a record changes.`
	return cmd
}

// decideUnconfirmedKeys returns the command of an action. done is a format with the keys and the integration.
func (a *app) decideUnconfirmedKeys(action, done string) *cobra.Command {
	return &cobra.Command{
		Use:     action + " NAME ID",
		Example: "  signalbox integrations " + action + " prices 4f1c2a9be07d",
		Args:    command.Args(2, 2, "NAME and ID"), ValidArgsFunction: a.integrationNames,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			in := wire.NameAndBody[integrations.KeysDecision]{Name: given[0], Body: integrations.KeysDecision{ID: given[1], Action: action}}
			out, err := client.Call(ctx, c, integrations.DecideUnconfirmedKeys, in)
			if err != nil {
				return err
			}
			return a.Show(out, func(o *screen.Screen) { o.Line(done, screen.Plural(out.Keys, "key"), screen.Clean(in.Name)) })
		}),
	}
}
