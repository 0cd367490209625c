package access

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
)

func newLogin(a *app) *cobra.Command {
	var code string
	cmd := &cobra.Command{
		Use: "login NAME", Short: "Sign in with a password and print a 12-hour token",
		Long: `Signs in with an account name and password, and prints a bearer token that is
valid for 12 hours. Nothing is stored on this host. The password is read from a
prompt, standard input or SIGNALBOX_PASSWORD. If the account has a second
factor, or must set one up, a terminal prompts for that too. While the ODB is
unavailable, the token is valid for one hour and only on the node that issued it.

Signing in is not necessary on a node's host (--dir). To revoke the token before
it expires, run "signalbox logout".`,
		Example: `  export SIGNALBOX_URL=https://node1.example:8183 SIGNALBOX_CA=ca.crt
  export SIGNALBOX_TOKEN=$(signalbox login ann)
  signalbox status
  signalbox logout`,
		Args: command.Args(1, 1, "NAME"), ValidArgsFunction: command.Fixed(),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			password, err := a.password()
			if err != nil {
				return err
			}
			me, err := a.signIn(ctx, c, signinapi.SignIn{Account: given[0], Password: password, Code: code, Token: true})
			if err != nil {
				err = fmt.Errorf("sign in as %s: %w", given[0], err)
				if command.ExitCode(err) == command.ExitNotAllowed && !isFactorError(err) {
					return command.Failf(command.ExitNotAllowed, "%w", err).Trying("check the name and password; an administrator can reset the password with signalbox accounts password NAME")
				}
				return err
			}
			if me.OutageNode != "" {
				a.Note("The ODB is unavailable, so this token works only on node %s, until that node restarts.", screen.Clean(me.OutageNode))
			}
			a.Note("Signed in as %s with role %s until %s. The token is shown only once:", me.Account, me.Role, screen.LocalTime(*me.Expires))
			return a.Show(me, func(o *screen.Screen) { o.Line("%s", me.Bearer) })
		}),
	}
	codeFlag(cmd, &code)
	return cmd
}

func newLogout(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "logout", Short: "Revoke the current token",
		Long: `Revokes the bearer token given in --token or SIGNALBOX_TOKEN, for every client
that uses it. The account's other tokens remain valid.`,
		Example: `  signalbox logout
  signalbox logout --url https://node1.example:8183 --ca ca.crt`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			me, err := c.Call(ctx, signinapi.GetMe, wire.None{})
			if err == nil {
				err = c.Do(ctx, signinapi.SignOut, signinapi.SignOutInput{})
			}
			if err != nil {
				return fmt.Errorf("sign out: %w", err)
			}
			return a.Show(map[string]string{"revoked": me.Token}, func(o *screen.Screen) { o.Line("token %s of %s revoked", me.Token, screen.Clean(me.Account)) })
		}),
	}
}
