package access

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
)

func newSecondFactor(a *app) *cobra.Command {
	return command.Alone(command.Parent(&cobra.Command{
		Use: "second-factor", Short: "Show and manage second factors (TOTP)",
		Long: `Shows the status of your own second factor. With one, signing in with your
password also requires a code from an authenticator app, or a recovery code.
Bearer tokens from "signalbox access create" do not need a code.

"signalbox accounts" shows the status of every account.`,
		Example: `  signalbox accounts second-factor
  signalbox accounts second-factor enable
  signalbox accounts second-factor require ann`,
	}, newFactorEnable(a), newFactorDisable(a), newFactorPolicy(a, "require", true), newFactorPolicy(a, "optional", false), newFactorReset(a)),
		a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			status, err := c.Call(ctx, signinapi.ShowSecondFactor, wire.None{})
			if err != nil {
				return fmt.Errorf("read second factor: %w", err)
			}
			return a.showFactor(status)
		}))
}

func describeFactor(f accessapi.SecondFactor) string {
	switch {
	case f.Enrolled:
		return fmt.Sprintf("enabled%s, recovery codes: %d", screen.Pick(f.Required, ", required", ""), f.RecoveryCodes)
	case f.Required:
		return "required, not set up"
	}
	return "none"
}

func (a *app) showFactor(f accessapi.SecondFactor) error {
	return a.Show(f, func(o *screen.Screen) { o.Line("second factor: %s", describeFactor(f)) })
}

func newFactorEnable(a *app) *cobra.Command {
	var in signinapi.EnableSecondFactor
	cmd := &cobra.Command{
		Use: "enable", Short: "Set up or replace your own second factor",
		Long: `Asks for your password, shows a QR code, its key and ten recovery codes on
standard error, and then asks for the first code from your authenticator app.
Your other sign-ins end.

If you already have a second factor, this replaces it and its recovery codes,
and also requires a code of the current one.

Without a terminal, set SIGNALBOX_PASSWORD and write the first code to standard
input.`,
		Example: `  signalbox accounts second-factor enable
  signalbox accounts second-factor enable --code 7KQX-R3MD-9TBA`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			offer, err := c.Call(ctx, signinapi.StartEnrollment, wire.None{})
			if err != nil {
				return fmt.Errorf("enable second factor: %w", err)
			}
			if in.Password, err = a.password(); err != nil {
				return err
			}
			in.Ticket = offer.Ticket
			if in.Code, err = a.enroll(offer); err != nil {
				return err
			}
			var status accessapi.SecondFactor
			err = a.withCode(&in.CurrentCode, "/current_code", func() (err error) {
				status, err = c.Call(ctx, signinapi.EnableSecondFactorOp, wire.WithBody(in))
				return err
			})
			if err != nil {
				return fmt.Errorf("enable second factor: %w", err)
			}
			return a.showFactor(status)
		}),
	}
	codeFlag(cmd, &in.CurrentCode)
	return cmd
}

func newFactorDisable(a *app) *cobra.Command {
	var in signinapi.DisableSecondFactor
	cmd := &cobra.Command{
		Use: "disable", Short: "Remove your own second factor",
		Long: `Removes your second factor after asking for your password and a code. This is
not possible while an administrator requires one (exit code 4).`,
		Example: `  signalbox accounts second-factor disable`,
		Args:    command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) (err error) {
			if in.Password, err = a.password(); err != nil {
				return err
			}
			var status accessapi.SecondFactor
			err = a.withCode(&in.Code, "/code", func() (err error) {
				status, err = c.Call(ctx, signinapi.DisableSecondFactorOp, wire.WithBody(in))
				return err
			})
			if err != nil {
				return fmt.Errorf("disable second factor: %w", err)
			}
			return a.showFactor(status)
		}),
	}
	codeFlag(cmd, &in.Code)
	return cmd
}

func newFactorPolicy(a *app, verb string, required bool) *cobra.Command {
	return &cobra.Command{
		Use: verb + " NAME", Short: screen.Pick(required, "Require a second factor for an account", "Make an account's second factor optional"),
		Long: screen.Pick(required, `Requires a second factor for an account. If it has none, its sign-ins end, and
it must set one up at the next sign-in.`,
			`Lets an account sign in without a second factor. One that is already set up
remains active until its owner disables it.`),
		Example: `  signalbox accounts second-factor ` + verb + ` ann`,
		Args:    command.Args(1, 1, "NAME"), ValidArgsFunction: a.completeAccount(),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			x, err := c.Call(ctx, accessapi.RequireSecondFactorOp, wire.WithNameAndBody(given[0], accessapi.RequireSecondFactor{Required: required}))
			if err != nil {
				return fmt.Errorf("update account %s: %w", given[0], err)
			}
			return a.accountIs(x, screen.Pick(required, "requires a second factor", "no longer requires a second factor"))
		}),
	}
}

func newFactorReset(a *app) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use: "reset NAME", Short: "Remove an account's second factor after it was lost",
		Long: `Removes an account's second factor and recovery codes, ends its sign-ins and
unlocks it. If a second factor is required, the account sets up a new one at its
next sign-in.

If no administrator can sign in, run this on a node's host with --dir.

The command asks for confirmation; without a terminal, --yes is required.`,
		Example: `  signalbox accounts second-factor reset ann
  signalbox accounts second-factor reset admin --dir /var/lib/signalbox --yes`,
		Args: command.Args(1, 1, "NAME"), ValidArgsFunction: a.completeAccount(),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if !yes {
				if err := a.Confirm("remove the second factor of " + screen.Clean(given[0])); err != nil {
					return err
				}
			}
			x, err := c.Call(ctx, accessapi.ResetSecondFactor, wire.Name{Name: given[0]})
			if err != nil {
				return fmt.Errorf("reset second factor of %s: %w", given[0], err)
			}
			return a.accountIs(x, "has no second factor now")
		}),
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return cmd
}
