package access

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/signinapi"
)

func newClaim(a *app) *cobra.Command {
	var (
		code, name string
		newCode    bool
	)
	cmd := &cobra.Command{
		Use: "claim", Short: "Create the first administrator of a new cluster",
		Long: `Creates the first administrator of a cluster in which no account has a password
yet, and prints a bearer token that is valid for 12 hours. The password is read
from a prompt, standard input or SIGNALBOX_PASSWORD.

From another host, pass the one-time code that the node printed at startup. The
code expires after an hour and can be used once. On the node's host (--dir), no
code is required.

With --new-code, the node generates a new code and invalidates its previous one.
Enter the code in the desktop app, or pass it to this command on another host.
Codes issued by other nodes are not affected.`,
		Example: `  signalbox claim --dir /var/lib/signalbox
  signalbox claim --dir /var/lib/signalbox --new-code
  signalbox claim --url https://node1.example:8183 --ca ca.crt --code 7KQX-R3MD-9TBA --name ann`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			if newCode {
				return a.newClaimCode(ctx, c)
			}
			return a.claim(ctx, c, signinapi.Claim{Code: code, Name: name})
		}),
	}
	f := cmd.Flags()
	f.StringVar(&code, "code", "", "one-time code (generated automatically on the node's host)")
	f.StringVar(&name, "name", bootstrap.FirstAdmin, "name of the administrator account, which is created if it does not exist")
	f.BoolVar(&newCode, "new-code", false, "print a new one-time code and exit (on the node's host only)")
	cmd.MarkFlagsMutuallyExclusive("code", "new-code")
	cmd.MarkFlagsMutuallyExclusive("name", "new-code")
	return cmd
}

func (a *app) newClaimCode(ctx context.Context, c *client.Client) error {
	code, err := c.Call(ctx, signinapi.NewClaimCode, wire.None{})
	if err != nil {
		return fmt.Errorf("generate one-time code: %w", err)
	}
	a.Note("New one-time code, valid until %s. This node's earlier codes are no longer valid:", screen.LocalTime(code.Expires))
	return a.Show(code, func(o *screen.Screen) { o.Line("%s", code.Code) })
}

func (a *app) claim(ctx context.Context, c *client.Client, in signinapi.Claim) error {
	if in.Code == "" {
		if t, err := a.Target(); err != nil || t.Token == "" { //nolint:contextcheck // it looks for two seconds at most
			return command.Usagef("--code is required: the node prints the one-time code at startup").Trying("on the node's host: signalbox claim --dir DIR --new-code")
		}
		code, err := c.Call(ctx, signinapi.NewClaimCode, wire.None{}) // before the password is asked for: it may all be in vain
		if err != nil {
			return claimed(fmt.Errorf("claim the cluster: %w", err))
		}
		in.Code = code.Code
	}
	var err error
	if in.Password, err = a.newPassword(); err != nil {
		return err
	}
	got, err := c.Call(ctx, signinapi.ClaimOp, wire.WithBody(in))
	if err != nil {
		return claimed(fmt.Errorf("claim the cluster: %w", err))
	}
	a.Note("Cluster claimed. %s is its administrator and can now sign in with the password.", got.Account)
	if got.Token != "" {
		a.Note("Bearer token for this account, valid until %s. It is shown only once:", screen.LocalTime(*got.Expires))
	}
	return a.Show(got, func(o *screen.Screen) {
		if got.Token != "" {
			o.Line("%s", got.Token)
		}
	})
}

// claimed adds what to do to a refused claim.
func claimed(err error) error {
	switch command.ExitCode(err) {
	case command.ExitConflict:
		return command.Failf(command.ExitConflict, "%w", err).Trying("sign in, or run signalbox accounts on the node's host")
	case command.ExitNotAllowed:
		return command.Failf(command.ExitNotAllowed, "%w", err).Trying("use the code printed by that same node, or run on its host: signalbox claim --dir DIR --new-code")
	}
	return err
}
