package safekeeping

import (
	"bufio"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/storage/placement"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
)

func newODBRescue(a *app) *cobra.Command {
	var yes, dry bool
	cmd := &cobra.Command{
		Use: "rescue", Short: "Recover a replicated database after permanent loss of quorum",
		Long: `Recovers a replicated ODB that has permanently lost its quorum. Without a
quorum, traffic continues but changes are blocked. The cluster recovers
automatically when enough voters return, so restart them if you can.

If they are permanently lost, keep them switched off and run this command
against one surviving node, on its host or with --url. It lists what may be lost
and asks for the cluster's name. The database continues from the newest reachable
replica, and changes that only the lost nodes had, including revocations, are
discarded. Other surviving nodes follow automatically.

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
			plan, err := a.rescue(ctx, true, "")
			if err != nil {
				return err
			}
			if dry {
				return a.Show(plan, func(o *screen.Screen) { rescuePlan(o, plan) })
			}
			if !yes {
				rescuePlan(a.Err, plan)
				if err := a.confirmRescue(plan); err != nil {
					return err
				}
			}
			done, err := a.rescue(ctx, false, plan.Cluster)
			if err != nil {
				return err
			}
			return a.Show(done, func(o *screen.Screen) {
				o.Line("The database now continues from the replica on %s.", done.Node)
				o.Line("A copy of the previous state is saved in %s.", done.Saved)
				o.Line("Check the accounts and tokens, and repeat any recent revocation.")
				showPausedRuns(o, done)
				if len(done.Lost) > 0 {
					o.Line("Replace each lost node: signalbox setup LINK %s --replace %s", screen.Pick(done.Cluster == "", "--join TOKEN", "--forward"), screen.Quote(done.Lost[0]))
					o.Line("Or remove the nodes that are permanently lost: signalbox nodes remove %s", screen.Quote(done.Lost[0]))
				}
			})
		},
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "show what would be lost without changing anything")
	return cmd
}

func showPausedRuns(o *screen.Screen, done placementapi.RescuedODB) {
	for _, risk := range done.Risks {
		if risk.Code == raftgroup.RiskWorkflows {
			o.Line("%s", screen.Clean(risk.Detail))
		}
	}
}

// confirmRescue asks for the cluster's name. A stopped node reports none.
func (a *app) confirmRescue(plan placementapi.RescuedODB) error {
	if plan.Cluster == "" || !command.IsTerminal(a.Env.Stdin) {
		return a.Confirm("continue from the replica on " + plan.Node)
	}
	a.Err.Write("To confirm, enter the cluster's name (" + screen.Clean(plan.Cluster) + "): ")
	name, err := bufio.NewReader(a.Env.Stdin).ReadString('\n')
	if err != nil || strings.TrimSpace(name) != plan.Cluster {
		return command.Failf(command.ExitFailed, "the name does not match; nothing was changed")
	}
	return nil
}

// rescue plans or performs a rescue through a running node, or in the data directory of a stopped
// one. cluster is the name from the plan.
func (a *app) rescue(ctx context.Context, dry bool, cluster string) (done placementapi.RescuedODB, err error) {
	err = a.onODB(func(c *client.Client) (err error) {
		if dry {
			done, err = c.Call(ctx, placementapi.PlanRescue, wire.None{})
			return err
		}
		done, err = c.Call(ctx, placementapi.RescueODBOp, wire.WithBody(placementapi.RescueODB{Cluster: cluster}))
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
func rescuePlan(o *screen.Screen, p placementapi.RescuedODB) {
	o.Line("The database would continue from the replica on %s%s.", p.Node, screen.Pick(p.Newest.IsZero(), "", ", with changes up to "+screen.LocalTime(p.Newest)))
	if len(p.Lost) > 0 {
		o.Line("These nodes are not responding, and changes that only they have would be lost: %s.", strings.Join(p.Lost, ", "))
	}
	if len(p.Follow) > 0 {
		o.Line("These nodes are responding and would follow automatically: %s.", strings.Join(p.Follow, ", "))
	}
	for _, risk := range p.Risks {
		o.Line("- %s", screen.Clean(risk.Detail))
	}
	o.Line("If you can restart enough nodes to restore the quorum, do that instead: no data is lost that way.")
}
