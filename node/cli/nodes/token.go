package nodes

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/odb"
)

func newToken(a *app) *cobra.Command {
	return command.Parent(&cobra.Command{
		Use: "token", Aliases: []string{"join-token", "join-tokens"}, Short: "Join tokens: they let a box into the cluster",
		Long: `Makes, lists and revokes join tokens. A join token says where the cluster is and
how to know it, and has a secret that lets so many boxes in for so long. It is of no
use to sign in with; for that there is "signalbox access". This command is also called
join-token.

A box sends nothing of the token before the cluster has proved itself.`,
		Example: `  signalbox token create
  signalbox token list
  signalbox token revoke 3f9c2a77d01b6e54`,
	}, newTokenCreate(a), newTokenList(a), newTokenRevoke(a))
}

// createdToken is what token create tells scripts.
type createdToken struct {
	client.NewJoinToken
	Command string `json:"command"` // to be typed on the new box
}

func newTokenCreate(a *app) *cobra.Command {
	var in client.CreateJoinToken
	var ttl time.Duration
	cmd := &cobra.Command{
		Use: "create", Short: "Make a join token",
		Long: `Makes a join token and writes it to stdout: this once, since only a hash of its
secret is kept. The command for the new box stands below it. With --approve each box
waits besides until an administrator has compared a code ("signalbox joins").

The new box must reach the control port of a node that is up now, and the ODB: a
cluster with SQLite takes only nodes of its own box.`,
		Example: `  signalbox token create
  signalbox token create --uses 3 --ttl 15m --note "boxes of depot 4"
  signalbox token create --approve
  signalbox join "$(ssh node1 signalbox token create)" --dir /var/lib/signalbox`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			if ttl < time.Minute {
				return command.Usagef("--ttl is %s; at least 1m is needed", ttl)
			}
			if in.Uses < 1 {
				return command.Usagef("--uses is %d; at least 1 is needed", in.Uses)
			}
			in.TTLSeconds = int64(ttl / time.Second)
			p, err := c.CreateJoinToken(ctx, in)
			if err != nil {
				return err
			}
			t := createdToken{NewJoinToken: p, Command: "signalbox join " + p.Token + " --dir " + command.PackagedDir}
			if in.Witness {
				t.Command = "signalbox witness " + p.Token + " --dir witness"
			}
			a.Note("Join token %s for %s, good until %s. It is shown this once:", p.ID, screen.Plural(p.Uses, "box"), screen.LocalTime(p.Expires))
			return a.Show(t, func(o *screen.Screen) {
				o.Line("%s", t.Token)
				a.Note("\nOn the new box:\n  %s", t.Command)
				if p.Approve {
					a.Note("It waits there until you have compared its code:  signalbox joins")
				}
			})
		}),
	}
	f := cmd.Flags()
	f.DurationVar(&ttl, "ttl", time.Hour, "how long it is good, up to 720h")
	f.IntVar(&in.Uses, "uses", 1, "how many boxes it lets in")
	f.BoolVar(&in.Approve, "approve", false, "an administrator has to approve each box besides")
	f.BoolVar(&in.Witness, "witness", false, "it lets a witness in, the third voter of two nodes, and no node")
	f.StringVar(&in.Note, "note", "", "what it is for")
	return cmd
}

func newTokenList(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the join tokens",
		Long: `Lists the join tokens, newest first: who made each, how many boxes it still lets
in and until when. The tokens themselves are not kept and cannot be shown. Those that
expired more than a week ago are forgotten.`,
		Example: `  signalbox token list
  signalbox token list -o json | jq -r '.[] | select(.left > 0) | .id'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			tokens, err := c.JoinTokens(ctx)
			if err != nil {
				return fmt.Errorf("list join tokens: %w", err)
			}
			if len(tokens) == 0 {
				a.Note("There is no join token; signalbox token create makes one.")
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
		return screen.Styled(screen.Yellow, screen.LocalTime(t.Expires)+" (over)")
	}
	return screen.When(t.Expires)
}

func newTokenRevoke(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "revoke ID", Short: "Revoke a join token",
		Long: `Revokes a join token: from now on it lets no box in. Nodes that came in with it
stay ("signalbox nodes remove" removes one). The id is that of "signalbox token list",
not the token.`,
		Example: `  signalbox token revoke 3f9c2a77d01b6e54`,
		Args:    command.Args(1, 1, "ID"),
		ValidArgsFunction: func(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(given) > 0 {
				return nil, command.NoFiles
			}
			return a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
				tokens, err := c.JoinTokens(ctx)
				var out []string
				for _, t := range tokens {
					out = append(out, t.ID+"\t"+t.Note)
				}
				return out, err
			}), command.NoFiles
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if err := c.DeleteJoinToken(ctx, given[0]); err != nil {
				return err
			}
			return a.Show(map[string]string{"revoked": given[0]}, func(o *screen.Screen) { o.Line("join token %s revoked", screen.Clean(given[0])) })
		}),
	}
}
