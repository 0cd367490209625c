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
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/statusapi"
)

func newConnections(a *app) *cobra.Command {
	var everywhere bool
	cmd := &cobra.Command{
		Use: "connections", Short: "Show the health of outgoing connections",
		Long: `Lists the outgoing connections of the responding node, with the state of each
remote system, the time of the last state change and, if it is down, the last
error. A connection that has not been used since the node started is unknown;
test it with "signalbox ping". With --all, a connection is shown as down if it
is down on any node.`,
		Example: `  signalbox connections
  signalbox connections --all
  signalbox connections -o json | jq -r '.[] | select(.state == "down") | .name'`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			all, err := c.List(ctx, statusapi.ListConnections, statusapi.ListConnectionsInput{All: everywhere})
			if err != nil {
				return fmt.Errorf("list connections: %w", err)
			}
			return a.Show(command.NotNil(all), func(o *screen.Screen) {
				var rows [][]screen.Cell
				for _, x := range all {
					state := screen.State(x.State)
					if !x.Enabled {
						state = screen.Styled(screen.Dim, "disabled")
					} else if x.State != "down" && !x.ThrottledUntil.IsZero() {
						state = screen.State("throttled until " + screen.LocalTime(x.ThrottledUntil))
					}
					rows = append(rows, screen.Row(x.Name, x.Type, state, x.Since, screen.OrDash(x.Error)))
				}
				o.Table([]string{"NAME", "TYPE", "STATE", "SINCE", "LAST ERROR"}, rows)
			})
		}),
	}
	cmd.Flags().BoolVar(&everywhere, "all", false, "combine the health reported by all nodes")
	return cmd
}

func newPing(a *app) *cobra.Command {
	var verify bool
	cmd := &cobra.Command{
		Use: "ping NAME", Short: "Test an outgoing connection",
		Long: `Contacts the remote system of an outgoing connection from the responding node,
and reports the latency. If the remote system does not respond, the exit code is
1.

With --verify, an SQL connection is also checked for correct handling of types,
time zones, commit and rollback. The checks use a temporary table and do not
touch your data. If one fails, the exit code is 1.`,
		Example: `  signalbox ping erp
  signalbox ping erp --verify
  signalbox ping erp -o json | jq .took_ms`,
		Args: command.Args(1, 1, "NAME"),
		ValidArgsFunction: func(cmd *cobra.Command, given []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(given) > 0 {
				return nil, command.NoFiles
			}
			return a.DefinitionNames(cmd, "outgoing"), command.NoFiles
		},
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if verify {
				return verifyConnection(ctx, a, c, given[0])
			}
			p, err := c.Call(ctx, connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: given[0]})
			if err != nil {
				return pingFailure(given[0], err)
			}
			if p.OK || a.Flags.Output != command.OutputTable {
				err = a.Show(p, func(o *screen.Screen) {
					o.Line("%s responded in %s", screen.Clean(p.Name), screen.FormatMillis(p.TookMS))
				})
			}
			if err == nil && !p.OK {
				return command.Failf(command.ExitFailed, "ping %s: failed after %s: %s", p.Name, screen.FormatMillis(p.TookMS), p.Error)
			}
			return err
		}),
	}
	cmd.Flags().BoolVar(&verify, "verify", false, "for SQL: check types, time zones and transactions in a temporary table")
	return cmd
}

func pingFailure(name string, err error) error {
	err = fmt.Errorf("ping %s: %w", name, err)
	if command.ExitCode(err) == command.ExitNotFound {
		return command.Failf(command.ExitNotFound, "%w", err).Trying("signalbox connections")
	}
	return err
}

func verifyConnection(ctx context.Context, a *app, c *client.Client, name string) error {
	v, err := c.Call(ctx, connectionapi.VerifyConnection, wire.Name{Name: name})
	if err != nil {
		return pingFailure(name, err)
	}
	var rows [][]screen.Cell
	var failed []string
	for _, check := range v.Checks {
		result := screen.Styled(screen.Green, "ok")
		if !check.OK {
			result, failed = screen.Styled(screen.Red, "failed"), append(failed, check.Name)
		}
		rows = append(rows, screen.Row(check.Name, result, screen.OrDash(check.Error)))
	}
	err = a.Show(v, func(o *screen.Screen) {
		o.Table([]string{"CHECK", "RESULT", "ERROR"}, rows)
		if v.OK {
			o.Line("%s passed all %d checks in %s", screen.Clean(v.Name), len(rows), screen.FormatMillis(v.TookMS))
		}
	})
	if err == nil && !v.OK {
		return command.Failf(command.ExitFailed, "verify %s: failed checks: %s", v.Name, strings.Join(failed, ", "))
	}
	return err
}
