package services

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
)

func newVersions(a *app) *cobra.Command {
	return &cobra.Command{
		Use: "versions NAME", Short: "List the versions of a service's package",
		Long: `Lists the versions of the package that contains a service, newest first, with
the content hash and who deployed it and when. The active version is marked with
*.`,
		Example: `  signalbox versions orders.create
  signalbox versions orders.create -o json | jq -r '.[1].hash'`,
		Args: command.Args(1, 1, "NAME"), ValidArgsFunction: a.CompleteService,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			versions, err := c.List(ctx, serviceapi.ListVersions, wire.Name{Name: given[0]})
			if err != nil {
				return noService(fmt.Errorf("list versions of %s: %w", given[0], err))
			}
			return a.Show(command.NotNil(versions), func(o *screen.Screen) {
				var rows [][]screen.Cell
				for _, v := range versions {
					rows = append(rows, screen.Row(
						screen.Styled(screen.StyleIf(v.Current, screen.Green), screen.Pick(v.Current, "*", " ")+" "+screen.ShortHash(v.Hash)),
						v.Package, v.Uploaded, screen.OrDash(v.By), screen.FormatBytes(v.Size), strings.Join(v.Services, ", "),
					))
				}
				o.Table([]string{"  VERSION", "PACKAGE", "DEPLOYED", "BY", "SIZE", "SERVICES"}, rows)
			})
		}),
	}
}

func newRollbackService(a *app) *cobra.Command {
	in := serviceapi.RollbackService{}
	cmd := &cobra.Command{
		Use: "rollback-service NAME [HASH]", Short: "Roll back a service to an earlier version",
		Long: `Rolls back a service, and all other services in its package, to the version with
the given HASH (a unique prefix is enough) or, by default, to the previous
version. The switch is atomic and creates a new revision.`,
		Example: `  signalbox rollback-service orders.create
  signalbox versions orders.create
  signalbox rollback-service orders.create 3f2a9c --reason "wrong prices since noon"`,
		Args: command.Args(1, 2, "NAME and an optional HASH"), ValidArgsFunction: a.completeVersion,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			name := given[0]
			if len(given) == 2 {
				var err error
				if in.Hash, err = findVersion(ctx, c, name, given[1]); err != nil {
					return noService(fmt.Errorf("roll back service %s: %w", name, err))
				}
			}
			res, err := c.Call(ctx, serviceapi.RollbackServiceOp, wire.WithNameAndBody(name, in))
			if err != nil {
				return noService(fmt.Errorf("roll back service %s: %w", name, err))
			}
			a.StateConsequences(res.Consequences)
			if err := a.Show(res, func(o *screen.Screen) { deployTable(o, nil, res) }); err != nil {
				return err
			}
			return notRunning(res)
		}),
	}
	cmd.Flags().StringVarP(&in.Reason, "reason", "m", "", "reason to record in the history")
	return cmd
}

// findVersion finds the version whose hash begins with prefix.
func findVersion(ctx context.Context, c *client.Client, service, prefix string) (string, error) {
	versions, err := c.List(ctx, serviceapi.ListVersions, wire.Name{Name: service})
	if err != nil {
		return "", err
	}
	var found []string
	for _, v := range versions {
		if strings.HasPrefix(v.Hash, strings.ToLower(prefix)) {
			found = append(found, v.Hash)
		}
	}
	switch len(found) {
	case 1:
		return found[0], nil
	case 0:
		return "", command.Failf(command.ExitNotFound, "no version starts with %s", prefix).Trying("signalbox versions %s", screen.Quote(service))
	}
	return "", command.Usagef("%s versions start with %s; use a longer prefix", fmt.Sprint(len(found)), prefix)
}

// completeVersion completes NAME and HASH.
func (a *app) completeVersion(cmd *cobra.Command, given []string, typed string) ([]string, cobra.ShellCompDirective) {
	if len(given) == 0 {
		return a.CompleteService(cmd, given, typed)
	}
	if len(given) > 1 {
		return nil, command.NoFiles
	}
	words := a.Ask(cmd, func(ctx context.Context, c *client.Client) ([]string, error) {
		versions, err := c.List(ctx, serviceapi.ListVersions, wire.Name{Name: given[0]})
		var out []string
		for _, v := range versions {
			if !v.Current {
				out = append(out, v.Hash+"\t"+screen.LocalTime(v.Uploaded))
			}
		}
		return out, err
	})
	return words, command.NoFiles | cobra.ShellCompDirectiveKeepOrder
}
