package safekeeping

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
)

func newODBAccept(a *app) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use: "accept", Short: "Accept a database that is older than the node's configuration",
		Long: `A node never falls back from its last known good configuration automatically.
The database can be older than that configuration if it was restored from an old
copy or emptied, its file was lost, or node.toml points to a different database.
The node then keeps serving traffic but rejects changes, and "signalbox status"
reports the database as behind.

If you restore the correct database, the node recovers automatically. Otherwise,
use this command to accept the database as it is: its configuration and accounts
replace those of all running nodes. The command also acknowledges the findings
of nodes that rejoined a rescued cluster with changes of their own.

Accepting an older database pauses its unfinished workflow runs. Check whether
their next steps have already run, then use "signalbox workflow resume". Its
backlogs and sources wait for a decision; "signalbox todo" lists them.

To keep the node's configuration, run "signalbox export" before and "signalbox
apply" afterwards; nodes restore the service code that they hold. Accounts
cannot be recovered. The command lists the lost accounts, and "signalbox claim"
creates a new first administrator.`,
		Example: `  signalbox status
  signalbox export > before.yaml
  signalbox odb accept --dir /var/lib/signalbox --yes`,
		Args: command.NoArgs,
		RunE: a.Remote(func(ctx context.Context, c *client.Client, _ []string) error {
			s, err := c.Call(ctx, statusapi.GetStatus, wire.None{})
			if err != nil {
				return fmt.Errorf("accept database: %w", err)
			}
			if s.ODB.State == "behind" && !yes {
				a.Note("%s", s.ODB.Error)
				if err := a.Confirm(fmt.Sprintf("discard this node's revision %d and use the database's configuration", s.Revision)); err != nil {
					return err
				}
			} else if !yes && noteODBFindings(a, s.Health) {
				if err := a.Confirm("accept the database as it is on all nodes"); err != nil {
					return err
				}
			}
			out, err := c.Call(ctx, placementapi.AcceptODB, wire.None{})
			if err != nil {
				return fmt.Errorf("accept database: %w", err)
			}
			return a.Show(out, func(o *screen.Screen) {
				if out.Revision == out.Was {
					o.Line("accepted: revision %d is active", out.Revision)
				} else {
					o.Line("accepted: revision %d is active (previously %d)", out.Revision, out.Was)
				}
				if len(out.LostAccounts) > 0 {
					o.Line("These accounts do not exist in the database: %s.", screen.Clean(strings.Join(out.LostAccounts, ", ")))
					o.Line("Run \"signalbox claim\" on a node's host to create an administrator, who can recreate the others.")
				}
			})
		}),
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return cmd
}

// noteODBFindings prints the findings about the ODB and reports whether there are any.
func noteODBFindings(a *app, health *healthapi.ClusterHealth) (found bool) {
	if health == nil {
		return false
	}
	for _, f := range health.Findings {
		if f.Condition == healthapi.ConditionODB {
			a.Note("%s", screen.Clean(f.Message+" "+f.Detail))
			found = true
		}
	}
	return found
}
