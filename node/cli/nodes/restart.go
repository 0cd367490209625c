package nodes

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/restartapi"
)

// restartedNode is what became of a node.
type restartedNode struct {
	Name    string    `json:"name"`
	OK      bool      `json:"ok"`
	Error   string    `json:"error,omitempty"` // why not; of those after the first failure, that they were left alone
	TookMS  int64     `json:"took_ms,omitempty"`
	Started time.Time `json:"started"` // start of its process, as last seen
}

// restartFlags are what restart is given.
type restartFlags struct {
	rolling, wait, status, abort, interrupt bool
	timeout                                 time.Duration
}

func newRestart(a *app) *cobra.Command {
	var given restartFlags
	cmd := &cobra.Command{
		Use: "restart [NAME…]", Short: "Restart nodes one at a time, without downtime",
		Long: `Restarts the named nodes, or all nodes with --rolling, one at a time. Each node
is drained, exits, and is restarted by its supervisor (systemd or "signalbox
up"). It loads the latest configuration and returns to its previous rotation
state before the next node starts draining. The node that serves this command is
restarted last. If a node has no supervisor, the restart is rejected before
anything changes. A cluster of one node is not drained: where the platform allows
it, the node hands its ports over to a new process with the same environment.

The cluster performs the restart, so it continues if this command exits.
--status shows its progress from any host. --abort stops it after returning the
current node to rotation; the remaining nodes are not restarted.

A node restarts only when its running work has finished or moved to another
node: requests, messages, files, job runs and workflow steps. With --interrupt,
the restart waits only for requests. Other work that outlasts the node's
drain_timeout is then canceled, and may run again.

The restart stops at the first node that fails. A node that does not drain in
time is put back online without being restarted, and its work is named. A node
that does not recover properly stays drained.

With --wait, the command also waits until every node in the cluster, restarted
or not, is up and at the latest revision.`,
		Example: `  signalbox restart --rolling --wait
  signalbox restart node-2
  signalbox restart --status
  signalbox restart --abort
  signalbox restart --rolling --timeout 10m -o json | jq '.[] | select(.ok | not)'`,
		Args: command.Args(0, -1, "NAME"), ValidArgsFunction: a.nodeNames(100),
	}
	f := cmd.Flags()
	f.BoolVar(&given.rolling, "rolling", false, "restart all nodes")
	f.BoolVar(&given.wait, "wait", false, "afterwards, wait until every node is up and at the latest revision")
	f.BoolVar(&given.status, "status", false, "show the progress of the most recent restart")
	f.BoolVar(&given.abort, "abort", false, "abort the restart in progress")
	f.BoolVar(&given.interrupt, "interrupt", false, "cancel work that outlasts drain_timeout instead of waiting for it")
	f.DurationVar(&given.timeout, "timeout", 5*time.Minute, "time allowed for a node to drain, and again for it to recover")
	cmd.MarkFlagsMutuallyExclusive("status", "abort", "rolling")
	cmd.MarkFlagsMutuallyExclusive("status", "wait")
	cmd.MarkFlagsMutuallyExclusive("status", "abort", "interrupt")
	cmd.RunE = func(cmd *cobra.Command, names []string) error { return a.restart(cmd.Context(), given, names) }
	return cmd
}

func (a *app) restart(ctx context.Context, given restartFlags, names []string) error {
	r := &restarter{line: line{a: a}, given: given}
	defer r.hangUp()
	switch {
	case (given.status || given.abort) && len(names) > 0:
		return command.Usagef("--status and --abort do not accept node names: only one restart runs at a time")
	case given.status:
		return r.status(ctx)
	case given.abort:
		return r.abort(ctx)
	case given.rolling == (len(names) > 0):
		return command.Usagef("specify either node names or --rolling")
	case given.timeout < time.Second:
		return command.Usagef("invalid --timeout %s: must be at least 1s", given.timeout)
	}
	return r.run(ctx, names)
}

// restarter follows a restart.
type restarter struct {
	line
	given restartFlags
	told  map[string]string // of each node, what was said last
}

func (r *restarter) run(ctx context.Context, names []string) error {
	var now restartapi.RollingRestart
	err := r.call(func(c *client.Client) (err error) {
		in := restartapi.BeginRestart{Nodes: names, TimeoutSeconds: int64(r.given.timeout / time.Second), Interrupt: r.given.interrupt}
		now, err = c.Call(ctx, restartapi.BeginRestartOp, wire.WithBody(in))
		return err
	})
	if err != nil {
		return err
	}
	now, failed := r.follow(ctx, now)
	if failed == nil && now.State != restartapi.RestartDone {
		failed = ended(now)
	}
	if failed == nil && r.given.wait {
		failed = r.awaitLevel(ctx)
	}
	out := results(now)
	return errors.Join(failed, r.a.Show(out, func(o *screen.Screen) { restartTable(o, out) }))
}

// ended says why a restart did not come to its end.
func ended(now restartapi.RollingRestart) error {
	if now.State == restartapi.RestartAborted {
		return command.Failf(command.ExitFailed, "the restart was aborted by %s; every node is back in its previous rotation state", now.AbortedBy)
	}
	hint := "signalbox nodes"
	for _, s := range now.Nodes {
		if s.State == restartapi.StepFailed && s.Work != nil && s.Work.Count > 0 && !now.Interrupt {
			hint = "a longer --timeout, or --interrupt to cancel that work"
		}
	}
	return command.Failf(command.ExitFailed, "restart stopped at %s", now.Error).Trying("%s", hint)
}

func results(now restartapi.RollingRestart) []restartedNode {
	out := []restartedNode{}
	for _, s := range now.Nodes {
		x := restartedNode{Name: s.Name, OK: s.State == restartapi.StepDone, Error: s.Error, Started: s.Started}
		if x.OK && s.Begun != nil && s.Ended != nil {
			x.TookMS = s.Ended.Sub(*s.Begun).Milliseconds()
		}
		out = append(out, x)
	}
	return out
}

func restartTable(o *screen.Screen, out []restartedNode) {
	var rows [][]screen.Cell
	for _, x := range out {
		rows = append(rows, screen.Row(x.Name, screen.YesNo(x.OK, screen.Red), x.Started, x.Error))
	}
	o.Table([]string{"NODE", "RESTARTED", "STARTED", "REASON"}, rows)
}

// follow tells how far a restart is until it is over. A look that fails is no end:
// the node that is asked may be the one that restarts.
func (r *restarter) follow(ctx context.Context, now restartapi.RollingRestart) (restartapi.RollingRestart, error) {
	id, heard := now.ID, time.Now()
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for !now.Over() {
		select {
		case <-ctx.Done():
			return now, command.Failf(command.ExitFailed, "the restart continues in the cluster").Trying("signalbox restart --status, or --abort to stop it")
		case <-tick.C:
		}
		var next restartapi.RollingRestart
		err := r.call(func(c *client.Client) (err error) {
			next, err = c.Call(ctx, restartapi.GetRestart, wire.None{})
			return err
		})
		switch {
		case err != nil && time.Since(heard) > r.given.timeout+time.Minute:
			return now, fmt.Errorf("no node has reported restart progress since %s: %w", heard.Format(time.TimeOnly), err)
		case err != nil:
			continue
		case next.ID != id:
			return now, command.Failf(command.ExitFailed, "another restart has been started in the meantime").Trying("signalbox restart --status")
		}
		now, heard = next, time.Now()
		r.tell(now)
	}
	return now, nil
}

// tell says what is new of each node.
func (r *restarter) tell(now restartapi.RollingRestart) {
	if r.told == nil {
		r.told = map[string]string{}
	}
	for _, s := range now.Nodes {
		line := ""
		switch s.State {
		case restartapi.StepDraining:
			line = "draining, " + drainingText(s, now.Interrupt)
		case restartapi.StepRestarting:
			line = "restarting"
		case restartapi.StepReturning:
			line = "started, waiting until in sync and ready"
		case restartapi.StepDone:
			line = "restarted"
			if s.Begun != nil && s.Ended != nil {
				line += " in " + s.Ended.Sub(*s.Begun).Round(10*time.Millisecond).String()
			}
		case restartapi.StepFailed:
			line = "failed: " + s.Error
		}
		if line != "" && r.told[s.ID] != line {
			r.told[s.ID] = line
			r.a.Note("%s: %s", screen.Clean(s.Name), screen.Clean(line))
		}
	}
}

// status shows the last restart.
func (r *restarter) status(ctx context.Context) error {
	var now restartapi.RollingRestart
	err := r.call(func(c *client.Client) (err error) {
		now, err = c.Call(ctx, restartapi.GetRestart, wire.None{})
		return err
	})
	if err != nil {
		return err
	}
	return r.a.Show(now, func(o *screen.Screen) { rollingTable(o, now) })
}

func rollingTable(o *screen.Screen, now restartapi.RollingRestart) {
	if now.State == restartapi.RestartNone {
		o.Line("No rolling restart has been run yet.")
		return
	}
	var rows [][]screen.Cell
	for _, s := range now.Nodes {
		reason := s.Error
		if s.State == restartapi.StepDraining {
			reason = drainingText(s, now.Interrupt)
		}
		rows = append(rows, screen.Row(
			s.Name, screen.Styled(screen.StyleIf(s.State == restartapi.StepFailed, screen.Red), s.State), s.Since, s.InFlight, s.Rotation, s.Started, reason,
		))
	}
	o.Table([]string{"NODE", "STEP", "SINCE", "IN FLIGHT", "ROTATION", "STARTED", "REASON"}, rows)
	o.Line("")
	line := "The restart started at " + screen.LocalTime(now.Begun) + " by " + now.By + screen.Pick(now.State == restartapi.RestartFailed, " has ", " is ") + now.State
	if now.AbortedBy != "" {
		line += " by " + now.AbortedBy
	}
	if now.Error != "" {
		line += ": " + now.Error
	}
	if !now.Over() {
		line += "; " + now.Driver + " is coordinating it"
	}
	o.Line("%s.", screen.Clean(strings.TrimSuffix(line, ".")))
}

// abort ends the restart that is under way and returns when it has ended.
func (r *restarter) abort(ctx context.Context) error {
	var now restartapi.RollingRestart
	err := r.call(func(c *client.Client) (err error) {
		now, err = c.Call(ctx, restartapi.AbortRestart, wire.None{})
		return err
	})
	if err != nil {
		return err
	}
	if now, err = r.follow(ctx, now); err != nil {
		return err
	}
	return r.a.Show(now, func(o *screen.Screen) { rollingTable(o, now) })
}

// awaitLevel waits until every node is up and at the newest revision.
func (r *restarter) awaitLevel(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, r.given.timeout)
	defer cancel()
	if synced, err := command.AwaitSync(ctx, r.call); !synced {
		return errors.Join(command.Failf(command.ExitFailed, "the nodes were restarted, but after %s some nodes are still not up or not at the latest revision", r.given.timeout).
			Trying("signalbox nodes"), err)
	}
	return nil
}
