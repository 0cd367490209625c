package access

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/odb/shellword"
)

func newAccountsShow(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "show NAME", Short: "List what an account holds or has created",
		Long: `Lists an account's browser sessions, sign-ins, tokens and join tokens, and the
tokens that it created for other accounts, with all tokens derived from them. It
also lists the accounts that it created or whose password it set. This still
works after the account is deleted. The last use can lag by 10 minutes.`,
		Example: `  signalbox accounts show ann`,
		Args:    command.Args(1, 1, "NAME"), ValidArgsFunction: a.completeAccount(),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			access, err := c.Call(ctx, accessapi.ShowAccountAccess, wire.Name{Name: given[0]})
			if err != nil {
				return fmt.Errorf("list credentials of %s: %w", given[0], err)
			}
			return a.Show(access, func(o *screen.Screen) {
				credentialTable(o, slices.Concat(access.Held, access.Created))
				showProvisioned(o.Line, access.Accounts)
			})
		}),
	}
}

func newAccountsSignOut(a *app) *cobra.Command {
	var in accessapi.SignOutAccount
	cmd := &cobra.Command{
		Use: "sign-out NAME", Short: "Revoke all sessions and tokens of an account",
		Long: `Permanently revokes an account's browser sessions, sign-ins, tokens and join
tokens on every node. Without --disable, its user can sign in again.

Tokens that it created for other accounts are listed but remain valid, because
automation may use them. Replace them, or add --created. The same applies to
all tokens and join tokens derived from them.`,
		Example: `  signalbox accounts sign-out ann
  signalbox accounts sign-out ann --disable --created`,
		Args: command.Args(1, 1, "NAME"), ValidArgsFunction: a.completeAccount(),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			done, err := c.Call(ctx, accessapi.SignOutAccountOp, wire.WithNameAndBody(given[0], in))
			if err != nil {
				return fmt.Errorf("sign out %s: %w", given[0], err)
			}
			return a.Show(done, func(o *screen.Screen) {
				o.Line("account %s signed out%s; credentials revoked: %d", screen.Clean(given[0]), screen.Pick(in.Disable, " and disabled", ""), len(done.Revoked))
				if len(done.Remaining) > 0 {
					o.Line("It created these tokens for other accounts, directly or through another token. To revoke them too, add --created.")
					credentialTable(o, done.Remaining)
				}
				showProvisioned(o.Line, done.Accounts)
			})
		}),
	}
	cmd.Flags().BoolVar(&in.Created, "created", false, "also revoke the tokens that the account created for other accounts, and those derived from them")
	cmd.Flags().BoolVar(&in.Disable, "disable", false, "also disable the account")
	return cmd
}

func credentialTable(o *screen.Screen, tokens []accessapi.Token) {
	var rows [][]screen.Cell
	for _, t := range tokens {
		rows = append(rows, screen.Row(t.ID, t.Kind, t.Account, string(t.Role), expiryCell(t), lastUseCell(t), t.Note))
	}
	o.Table([]string{"ID", "KIND", "ACCOUNT", "ROLE", "EXPIRES", "LAST USE", "NOTE"}, rows)
}

func lastUseCell(t accessapi.Token) screen.Cell {
	if t.LastUsed == nil {
		return screen.Text("-")
	}
	return screen.Text(screen.LocalTime(*t.LastUsed) + " from " + cmp.Or(t.LastAddress, "-"))
}

// noteRemaining reports the tokens that a change of an account did not revoke.
func (a *app) noteRemaining(ctx context.Context, c *client.Client, name string) {
	access, err := c.Call(ctx, accessapi.ShowAccountAccess, wire.Name{Name: name})
	if err != nil { // nothing remains, or the caller has lost access
		return
	}
	quoted := screen.Clean(shellword.Quote(name))
	if len(access.Held) > 0 {
		a.Note("Tokens that remain and work while the account is enabled: %d. To revoke them: signalbox accounts sign-out %s", len(access.Held), quoted)
	}
	if len(access.Created) > 0 {
		a.Note("It created these tokens for other accounts, directly or through another token. To revoke them: signalbox accounts sign-out %s --created", quoted)
	}
	for _, t := range access.Created {
		a.Note("  %s  %s (%s)  %s", t.ID, screen.Clean(t.Account), t.Role, screen.Clean(t.Note))
	}
	showProvisioned(a.Note, access.Accounts)
}

func showProvisioned(line func(string, ...any), accounts []accessapi.ProvisionedAccount) {
	if len(accounts) > 0 {
		line("Its user may know the passwords of these accounts. Review each with: signalbox accounts show NAME")
	}
	for _, x := range accounts {
		line("  %s (%s%s)  %s", screen.Clean(x.Name), x.Role, screen.Pick(x.Disabled, ", disabled", ""), screen.Pick(x.Created, "created the account", "set the password"))
	}
}
