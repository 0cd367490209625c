package access

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/odb"
)

func newAccess(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "access", Short: "Manage bearer tokens for users and API clients",
		Long: `Creates, lists and revokes bearer tokens, which authenticate users and API
clients to the admin API from other hosts. To add a node to the cluster, use a
join token instead ("signalbox token").

A token has the permissions of its own role or of its account's role, whichever
is lower:

  viewer      read status, statistics, definitions and history, but no secrets
  support     as viewer, plus read messages, traces and logs
  operator    as support, plus invoke services, resend messages, run jobs, and
              drain and restart nodes
  developer   as operator, plus deploy services and change definitions
  admin       as developer, plus manage accounts and tokens`,
		Example: `  signalbox access create --role developer --ttl 720h --note "shop CI pipeline"
  signalbox access list
  signalbox access revoke 01jd6x…`,
	}, newAccessCreate(a), newAccessList(a), newAccessRevoke(a))
}

func newAccessCreate(a *app) *cobra.Command {
	var (
		in   accessapi.CreateToken
		role string
		ttl  time.Duration
	)
	cmd := &cobra.Command{
		Use: "create", Short: "Create a bearer token",
		Long: `Creates a bearer token and prints it to stdout. The token is shown only once,
because only its hash is stored.

By default the token belongs to your own account. With local access (--dir),
where no account is signed in, it belongs to admin.`,
		Example: `  signalbox access create --role viewer --ttl 24h --note "dashboard"
  export SIGNALBOX_TOKEN=$(signalbox access create --ttl 8h -o json | jq -r .token)
  signalbox access create --account ci --role developer --no-expiry`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			in.Role = odb.Role(role)
			if role != "" && in.Role.Level() == 0 {
				return command.Usagef("invalid --role %q: must be viewer, support, operator, developer or admin", role)
			}
			if !in.NoExpiry {
				if ttl < time.Second {
					return command.Usagef("invalid --ttl %s: must be at least 1s", ttl)
				}
				in.TTLSeconds = int64(ttl / time.Second)
			}
			if in.Account == "" {
				me, err := c.Call(ctx, signinapi.GetMe, wire.None{})
				if err != nil {
					return fmt.Errorf("look up current account: %w", err)
				}
				in.Account = me.Account
				if me.Account == boxAccount {
					in.Account = bootstrap.FirstAdmin
				}
			}
			t, err := c.Call(ctx, accessapi.CreateTokenOp, wire.WithBody(in))
			if err != nil {
				return fmt.Errorf("create token: %w", err)
			}
			a.Note("Created token %s for account %s with role %s, %s. It is shown only once:", t.ID, t.Account, t.Role, expiry(t.Token))
			return a.Show(t, func(o *screen.Screen) { o.Line("%s", t.Secret) })
		}),
	}
	f := cmd.Flags()
	f.StringVar(&in.Account, "account", "", "account that owns the token (default: your account, or admin with local access)")
	f.StringVar(&role, "role", "", "role of the token: viewer, support, operator, developer or admin (default: the account's role)")
	f.DurationVar(&ttl, "ttl", 24*time.Hour, "lifetime of the token")
	f.BoolVar(&in.NoExpiry, "no-expiry", false, "create a token that is valid until revoked")
	f.StringVar(&in.Note, "note", "", "description of the token's purpose")
	cmd.MarkFlagsMutuallyExclusive("ttl", "no-expiry")
	_ = cmd.RegisterFlagCompletionFunc("role", command.Fixed("viewer", "support", "operator", "developer", "admin"))
	return cmd
}

// boxAccount is who the API takes a node's own box for. It has no tokens.
const boxAccount = "local"

func expiry(t accessapi.Token) string {
	if t.Expires == nil {
		return "valid until revoked"
	}
	return "valid until " + screen.LocalTime(*t.Expires)
}

func newAccessList(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List bearer tokens",
		Long: `Lists bearer tokens and browser sessions with their account, role, expiry time,
creator and last use. The token values are not stored and cannot be shown.`,
		Example: `  signalbox access list
  signalbox access list -o json | jq -r '.[] | select(.expires == null) | .id'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			tokens, err := c.List(ctx, accessapi.ListTokens, wire.None{})
			if err != nil {
				return fmt.Errorf("list tokens: %w", err)
			}
			return a.Show(command.NotNil(tokens), func(o *screen.Screen) {
				var rows [][]screen.Cell
				for _, t := range tokens {
					rows = append(rows, screen.Row(t.ID, t.Account, string(t.Role), t.Created, expiryCell(t), t.Note, cmp.Or(t.CreatedBy, "-"), lastUseCell(t)))
				}
				o.Table([]string{"ID", "ACCOUNT", "ROLE", "CREATED", "EXPIRES", "NOTE", "CREATOR", "LAST USE"}, rows)
			})
		}),
	}
}

func expiryCell(t accessapi.Token) screen.Cell {
	switch {
	case t.Expires == nil:
		return screen.Text("never")
	case t.Expires.Before(time.Now()):
		return screen.Styled(screen.Yellow, screen.LocalTime(*t.Expires)+" (expired)")
	}
	return screen.When(*t.Expires)
}

func newAccessRevoke(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "revoke ID", Short: "Revoke a bearer token",
		Long: `Revokes a bearer token, with effect from the next request. ID is the ID shown by
"signalbox access list", not the token itself.`,
		Example: `  signalbox access revoke 01jd6x3q8w4hv0m5b2c7t9ykna`,
		Args:    command.Args(1, 1, "ID"),
		ValidArgsFunction: func(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(given) > 0 {
				return nil, command.NoFiles
			}
			return a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
				tokens, err := c.List(ctx, accessapi.ListTokens, wire.None{})
				var out []string
				for _, t := range tokens {
					out = append(out, t.ID+"\t"+t.Account+" "+t.Note)
				}
				return out, err
			}), command.NoFiles
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if err := c.Do(ctx, accessapi.DeleteToken, wire.ID{ID: given[0]}); err != nil {
				return fmt.Errorf("revoke token %s: %w", given[0], err)
			}
			return a.Show(map[string]string{"revoked": given[0]}, func(o *screen.Screen) { o.Line("token %s revoked", screen.Clean(given[0])) })
		}),
	}
}
