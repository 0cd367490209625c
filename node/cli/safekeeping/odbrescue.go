package safekeeping

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/storage/placement"
)

func newODBRescue(a *app) *cobra.Command {
	var yes, dry bool
	cmd := &cobra.Command{
		Use: "rescue", Short: "Recover a replicated database after permanent loss of quorum",
		Long: `Recovers a replicated ODB that has permanently lost its quorum. Without a
quorum, traffic continues but changes are blocked. The cluster recovers
automatically when enough voters return, so restart them if you can.

If they are permanently lost, run this command on the host of one surviving
node. The database continues from that node's replica, and changes that only the
lost nodes had are discarded. Other surviving nodes follow automatically. So
does a lost node that returns later; it saves its discarded changes in a file
next to its replica.

Do not run this command on more than one node: that would split the cluster in
two.

Run it while the node is running, so that the node can check whether another one
has newer changes. A copy of the replica is saved next to the original.`,
		Example: `  signalbox odb group
  signalbox odb rescue --dry-run --dir /var/lib/signalbox
  signalbox odb rescue --dir /var/lib/signalbox --yes`,
		Args: command.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			plan, err := a.rescue(ctx, true)
			if err != nil {
				return err
			}
			if dry {
				return a.Show(plan, func(o *screen.Screen) { rescuePlan(o, plan) })
			}
			if !yes {
				rescuePlan(a.Err, plan)
				if err := a.Confirm("continue from the replica on " + plan.Node + " has"); err != nil {
					return err
				}
			}
			done, err := a.rescue(ctx, false)
			if err != nil {
				return err
			}
			return a.Show(done, func(o *screen.Screen) {
				o.Line("The database now continues from the replica on %s.", done.Node)
				o.Line("A copy of the previous state is saved in %s.", done.Saved)
				if len(done.Lost) > 0 {
					o.Line("Remove the nodes that are permanently lost: signalbox nodes remove %s", screen.Quote(done.Lost[0]))
				}
			})
		},
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "show what would be lost without changing anything")
	return cmd
}

// rescue asks the node of this box, or does it in its folder when it is stopped.
func (a *app) rescue(ctx context.Context, dry bool) (done client.RescuedODB, err error) {
	err = a.onODB(func(c *client.Client) error {
		g, err := c.ODBGroup(ctx)
		if err != nil {
			return err
		}
		for _, m := range g.Members {
			if m.Local {
				done, err = c.RescueODB(ctx, client.RescueODB{Node: m.ID, DryRun: dry})
			}
		}
		return err
	}, func(s *placement.Stopped) (err error) {
		done, err = s.ForceRecovery(ctx, dry)
		return err
	})
	if err != nil {
		return done, fmt.Errorf("rescue the database: %w", err)
	}
	return done, nil
}

// rescuePlan says what is given up.
func rescuePlan(o *screen.Screen, p client.RescuedODB) {
	o.Line("The database would continue from the replica on %s%s.", p.Node, screen.Pick(p.Newest.IsZero(), "", ", with changes up to "+screen.LocalTime(p.Newest)))
	if len(p.Lost) > 0 {
		o.Line("These nodes are not responding, and changes that only they have would be lost: %s.", strings.Join(p.Lost, ", "))
	}
	if len(p.Follow) > 0 {
		o.Line("These nodes are responding and would follow automatically: %s.", strings.Join(p.Follow, ", "))
	}
	o.Line("If you can restart enough nodes to restore the quorum, do that instead: no data is lost that way.")
}
