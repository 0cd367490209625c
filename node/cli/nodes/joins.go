package nodes

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/odb"
)

func newJoins(a *app) *cobra.Command {
	return command.Alone(command.Parent(&cobra.Command{
		Use: "joins", Short: "List and approve pending join requests",
		Long: `Lists the hosts that are waiting for approval to join the cluster: those that
ran "signalbox join --discover" or used a token created with --approve.

Each host displays a code. Approve a request only if the host's code matches the
one listed here, which rules out a man-in-the-middle attack. A request expires
after 15 minutes.`,
		Example: `  signalbox joins
  signalbox joins approve node-7 --code K7QX-3MDT
  signalbox joins refuse node-8`,
	}, newJoinsApprove(a), newJoinsRefuse(a)), a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
		all, err := c.List(ctx, joinapi.ListJoinRequests, wire.None{})
		if err != nil {
			return fmt.Errorf("list join requests: %w", err)
		}
		if len(all) == 0 {
			a.Note("No pending join requests.")
		}
		return a.Show(command.NotNil(all), func(o *screen.Screen) {
			if len(all) == 0 {
				return
			}
			var rows [][]screen.Cell
			for _, r := range all {
				rows = append(rows, screen.Row(
					r.Name, screen.Styled(screen.Bold, r.Code), string(r.State), r.Addr, r.Asked, r.Expires, r.By, r.ID,
				))
			}
			o.Table([]string{"NAME", "CODE", "STATE", "FROM", "REQUESTED", "EXPIRES", "DECIDED BY", "ID"}, rows)
		})
	}))
}

func newJoinsApprove(a *app) *cobra.Command {
	var code string
	var yes bool
	cmd := &cobra.Command{
		Use: "approve NAME|ID", Short: "Approve a join request",
		Long: `Approves a pending join request. With --code, the request is approved only if
its code matches. Otherwise the command displays the code and asks you to
confirm that the joining host shows the same one. Without a terminal, --code or
--yes is required.`,
		Example: `  signalbox joins approve node-7
  signalbox joins approve node-7 --code K7QX-3MDT`,
		Args: command.Args(1, 1, "NAME or ID"), ValidArgsFunction: a.completeJoin,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			r, err := findJoin(ctx, c, given[0])
			if err != nil {
				return err
			}
			if code == "" && !yes {
				if err := a.Confirm(fmt.Sprintf("approve %s (from %s), which must show the code %s", screen.Clean(r.Name), screen.Clean(r.Addr), r.Code)); err != nil {
					return err
				}
			}
			if code == "" {
				code = r.Code // the box that was shown, not one that came in its place since
			}
			return a.decide(ctx, c, r, joinapi.DecideJoin{Approve: true, Code: code})
		}),
	}
	cmd.Flags().StringVar(&code, "code", "", "code displayed on the joining host")
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "approve without confirmation and without comparing codes")
	cmd.MarkFlagsMutuallyExclusive("code", "yes")
	return cmd
}

func newJoinsRefuse(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "refuse NAME|ID", Short: "Reject a join request",
		Long: `Rejects a pending join request. The host is notified and stops waiting, but it
can submit a new request.`,
		Example: `  signalbox joins refuse node-8`,
		Args:    command.Args(1, 1, "NAME or ID"), ValidArgsFunction: a.completeJoin,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			r, err := findJoin(ctx, c, given[0])
			if err != nil {
				return err
			}
			return a.decide(ctx, c, r, joinapi.DecideJoin{Code: r.Code})
		}),
	}
}

func (a *app) decide(ctx context.Context, c *client.Client, r joinapi.WaitingBox, d joinapi.DecideJoin) error {
	if err := c.Do(ctx, joinapi.DecideJoinOp, joinapi.DecideJoinInput{ID: r.ID, Body: d}); err != nil {
		return fmt.Errorf("%s %s: %w", screen.Pick(d.Approve, "approve", "refuse"), r.Name, err)
	}
	r.State = odb.JoinRefused
	if d.Approve {
		r.State = odb.JoinApproved
	}
	return a.Show(r, func(o *screen.Screen) { o.Line("%s is %s", screen.Clean(r.Name), r.State) })
}

// findJoin finds a box that waits by its id, or by a name that only one of them has.
func findJoin(ctx context.Context, c *client.Client, name string) (joinapi.WaitingBox, error) {
	all, err := c.List(ctx, joinapi.ListJoinRequests, wire.None{})
	if err != nil {
		return joinapi.WaitingBox{}, fmt.Errorf("list join requests: %w", err)
	}
	var found []joinapi.WaitingBox
	var names []string
	for _, r := range all {
		switch {
		case r.ID == name:
			return r, nil
		case r.State != odb.JoinWaiting:
			continue
		case r.Name == name:
			found = append(found, r)
		}
		names = append(names, r.Name)
	}
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		return joinapi.WaitingBox{}, command.Failf(command.ExitConflict, "%s are waiting with the name %s", screen.Plural(len(found), "host"), name).
			Trying("use the request ID shown by signalbox joins")
	case len(names) == 0:
		return joinapi.WaitingBox{}, command.Failf(command.ExitNotFound, "no pending join requests").Trying("run signalbox join --discover on the joining host")
	}
	return joinapi.WaitingBox{}, command.Failf(command.ExitNotFound, "no pending join request is named %s; pending requests: %s", name, strings.Join(names, ", "))
}

func (a *app) completeJoin(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(given) > 0 {
		return nil, command.NoFiles
	}
	return a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
		all, err := c.List(ctx, joinapi.ListJoinRequests, wire.None{})
		var out []string
		for _, r := range all {
			if r.State == odb.JoinWaiting {
				out = append(out, r.Name+"\t"+r.Code+" from "+r.Addr)
			}
		}
		return out, err
	}), command.NoFiles
}
