package nodes

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/odb"
)

func newToken(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "token", Aliases: []string{"join-token", "join-tokens"}, Short: "Manage join tokens for adding nodes",
		Long: `Creates, lists and revokes join tokens. A join token contains the cluster's
address, its identity, and a secret that admits a limited number of nodes for a
limited time. A joining host verifies the cluster's identity before it sends any
part of the token.

Join tokens cannot be used to sign in; see "signalbox access" for bearer tokens.
This command is also available as join-token.`,
		Example: `  signalbox token create
  signalbox token list
  signalbox token revoke 3f9c2a77d01b6e54`,
	}, newTokenCreate(a), newTokenList(a), newTokenRevoke(a))
}

// createdToken is what token create tells scripts.
type createdToken struct {
	joinapi.NewJoinToken
	Command string `json:"command"` // to be typed on the new box
}

func newTokenCreate(a *app) *cobra.Command {
	var in joinapi.CreateJoinToken
	var ttl time.Duration
	cmd := &cobra.Command{
		Use: "create", Short: "Create a join token",
		Long: `Creates a join token and prints it to stdout, followed by the command to run on
the new host. The token is shown only once, because only a hash of its secret is
stored. With --approve, each host must also wait for an administrator to verify
its code ("signalbox joins").

The new host must be able to reach the ODB and the control port of a node that
is currently up. A cluster that uses SQLite accepts only nodes on the same host.`,
		Example: `  signalbox token create
  signalbox token create --uses 3 --ttl 15m --note "depot 4 hosts"
  signalbox token create --approve
  signalbox join "$(ssh node1 signalbox token create)" --dir /var/lib/signalbox`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			if ttl < time.Minute {
				return command.Usagef("invalid --ttl %s: must be at least 1m", ttl)
			}
			if in.Uses < 1 {
				return command.Usagef("invalid --uses %d: must be at least 1", in.Uses)
			}
			in.TTLSeconds = int64(ttl / time.Second)
			p, err := c.Call(ctx, joinapi.CreateJoinTokenOp, wire.WithBody(in))
			if err != nil {
				return err
			}
			t := createdToken{NewJoinToken: p, Command: "signalbox join " + p.Token + " --dir " + command.PackagedDir}
			if in.Witness {
				t.Command = "signalbox witness " + p.Token + " --dir witness"
			}
			a.Note("Created join token %s for %s, valid until %s. It is shown only once:", p.ID, screen.Plural(p.Uses, "node"), screen.LocalTime(p.Expires))
			return a.Show(t, func(o *screen.Screen) {
				o.Line("%s", t.Token)
				a.Note("\nRun on the new host:\n  %s", t.Command)
				if p.Approve {
					a.Note("The host will wait until you verify its code:  signalbox joins")
				}
			})
		}),
	}
	f := cmd.Flags()
	f.DurationVar(&ttl, "ttl", time.Hour, "lifetime of the token, up to 720h")
	f.IntVar(&in.Uses, "uses", 1, "number of nodes that can join with the token")
	f.BoolVar(&in.Approve, "approve", false, "also require an administrator to approve each node")
	f.BoolVar(&in.Witness, "witness", false, "admit a witness (the third voter of a two-node cluster) instead of a node")
	f.StringVar(&in.Note, "note", "", "description of the token's purpose")
	return cmd
}

func newTokenList(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List join tokens",
		Long: `Lists join tokens, newest first, with their creator, remaining uses and expiry
time. The token values are not stored and cannot be shown. Tokens are removed
from the list a week after they expire.`,
		Example: `  signalbox token list
  signalbox token list -o json | jq -r '.[] | select(.left > 0) | .id'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			tokens, err := c.List(ctx, joinapi.ListJoinTokens, wire.None{})
			if err != nil {
				return fmt.Errorf("list join tokens: %w", err)
			}
			if len(tokens) == 0 {
				a.Note("No join tokens. Create one with signalbox token create.")
			}
			return a.Show(command.NotNil(tokens), func(o *screen.Screen) {
				if len(tokens) == 0 {
					return
				}
				var rows [][]screen.Cell
				for _, t := range tokens {
					rows = append(rows, screen.Row(
						t.ID, fmt.Sprintf("%d of %d", t.Left, t.Uses), screen.Pick(t.Approve, "yes", "no"),
						t.By, t.Created, joinTokenEnd(t), t.Note,
					))
				}
				o.Table([]string{"ID", "USES LEFT", "APPROVAL", "BY", "CREATED", "EXPIRES", "NOTE"}, rows)
			})
		}),
	}
}

func joinTokenEnd(t odb.JoinToken) screen.Cell {
	if t.Expires.Before(time.Now()) {
		return screen.Styled(screen.Yellow, screen.LocalTime(t.Expires)+" (expired)")
	}
	return screen.When(t.Expires)
}

func newTokenRevoke(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "revoke ID", Short: "Revoke a join token",
		Long: `Revokes a join token so that no more nodes can join with it. Nodes that have
already joined are not affected; remove them with "signalbox nodes remove". ID
is the ID shown by "signalbox token list", not the token itself.`,
		Example: `  signalbox token revoke 3f9c2a77d01b6e54`,
		Args:    command.Args(1, 1, "ID"),
		ValidArgsFunction: func(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(given) > 0 {
				return nil, command.NoFiles
			}
			return a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
				tokens, err := c.List(ctx, joinapi.ListJoinTokens, wire.None{})
				var out []string
				for _, t := range tokens {
					out = append(out, t.ID+"\t"+t.Note)
				}
				return out, err
			}), command.NoFiles
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if err := c.Do(ctx, joinapi.DeleteJoinToken, wire.ID{ID: given[0]}); err != nil {
				return err
			}
			return a.Show(map[string]string{"revoked": given[0]}, func(o *screen.Screen) { o.Line("join token %s revoked", screen.Clean(given[0])) })
		}),
	}
}
