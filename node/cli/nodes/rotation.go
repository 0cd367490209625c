package nodes

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// lookEvery is how often a command that waits for a node looks at it.
const lookEvery = 200 * time.Millisecond

// rotationUse is what tells the three commands of rotation apart.
type rotationUse struct {
	to                             odb.Rotation
	use, short, long, example, end string
}

func drainUse() rotationUse {
	return rotationUse{
		to: odb.Draining, use: "drain", short: "Stop giving new work to a node",
		long: `Stops a node from starting requests, messages, files, job runs and workflow
steps. Running work continues on another node from its next checkpoint, if it
has one, and otherwise finishes. Requests that still arrive are forwarded to
other nodes or, if none is available, rejected with 503 and Retry-After.
/signalbox/ping returns 503, so that external load balancers stop using the
node. The node stays drained, even across restarts, until you run
"signalbox nodes online".

With --wait, the command names the running work and returns when all of it has
finished and its results are stored. Stopping the node then repeats nothing.
Requests that the node forwards to other nodes are not counted.`,
		example: `  signalbox nodes drain node-2 --wait
  signalbox nodes drain node-2 --wait --timeout 30s -o json`,
		end: "maximum time to wait for running work",
	}
}

func maintenanceUse() rotationUse {
	return rotationUse{
		to: odb.Maintenance, use: "maintenance", short: "Take a node out of rotation for maintenance",
		long: `Drains a node, like "signalbox nodes drain", and marks it as under maintenance
so that other operators know not to put it back online.

With --wait, the command returns when the node has no running work.`,
		example: `  signalbox nodes maintenance node-2 --wait`,
		end:     "maximum time to wait for running work",
	}
}

func onlineUse() rotationUse {
	return rotationUse{
		to: odb.Online, use: "online", short: "Put a node back into rotation",
		long: `Puts a node back into rotation. With --wait, the command returns when the node
is accepting requests.`,
		example: `  signalbox nodes online node-2 --wait`,
		end:     "maximum time to wait for the node to accept requests",
	}
}

func newRotation(a *app, u rotationUse) *cobra.Command {
	var wait bool
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: u.use + " NAME", Short: u.short, Long: u.long, Example: u.example,
		Args: command.Args(1, 1, "NAME"), ValidArgsFunction: a.nodeNames(1),
		RunE: a.Remote(func(ctx context.Context, c *client.Client, given []string) error {
			if timeout < time.Second {
				return command.Usagef("invalid --timeout %s: must be at least 1s", timeout)
			}
			n, err := c.Call(ctx, nodeapi.SetRotationOp, wire.WithNameAndBody(given[0], nodeapi.SetRotation{Rotation: u.to}))
			if err != nil {
				return err
			}
			if wait {
				ctx, cancel := context.WithTimeout(ctx, timeout)
				defer cancel()
				nodes := func(ctx context.Context) ([]nodeapi.Node, error) {
					return c.List(ctx, statusapi.ListNodes, wire.None{})
				}
				if n, err = a.awaitRotation(ctx, nodes, n, u.to); err != nil {
					return err
				}
			}
			if wait && u.to != odb.Online {
				a.noteReadings(ctx, c, n.Name)
			}
			return a.Show(n, func(o *screen.Screen) {
				o.Line("%s is %s, %s, with %s", screen.Clean(n.Name), n.Rotation, screen.Pick(n.Ready, "accepting requests", "not accepting requests"), describeWork(n.Work, n.InFlight))
			})
		}),
	}
	cmd.Flags().BoolVar(&wait, "wait", false, "wait until the change has taken effect")
	cmd.Flags().DurationVar(&timeout, "timeout", 5*time.Minute, u.end)
	return cmd
}

// awaitRotation waits until a node does what it is given to do: online, it takes
// requests; otherwise it has no running work. It reports each change of that work.
func (a *app) awaitRotation(ctx context.Context, nodes lister, n nodeapi.Node, to odb.Rotation) (nodeapi.Node, error) {
	told := ""
	last, err := await(ctx, nodes, n.ID, func(now nodeapi.Node) bool {
		if now.Started.IsZero() { // it does not answer: its figures are old
			return to != odb.Online && now.State == "down"
		}
		if to == odb.Online {
			return now.Ready
		}
		if work := describeWork(now.Work, now.InFlight); work != told && !now.Ready {
			told = work
			a.Note("%s: %s", screen.Clean(now.Name), work)
		}
		return isIdle(now)
	})
	switch {
	case err == nil:
		return last, nil
	case ctx.Err() == nil:
		return last, err
	case last.ID == "":
		return last, command.Failf(command.ExitUnreachable, "wait for %s: %w", n.Name, err)
	case last.Started.IsZero():
		return last, command.Failf(command.ExitFailed, "%s is not responding, so its state is unknown: %s", n.Name, last.Why)
	case to == odb.Online:
		return last, command.Failf(command.ExitFailed, "%s is not accepting requests yet: %s", n.Name, screen.Pick(last.Why == "", "no reason reported; check its log", last.Why))
	}
	return last, command.Failf(command.ExitFailed, "%s still has %s; its rotation state remains %s", n.Name, describeWork(last.Work, last.InFlight), last.Rotation).
		Trying("signalbox nodes %s %s --wait to keep waiting", map[odb.Rotation]string{odb.Draining: "drain", odb.Maintenance: "maintenance"}[to], screen.Quote(n.Name))
}

// lister lists the nodes.
type lister func(context.Context) ([]nodeapi.Node, error)

// await looks at a node again and again until done says yes, and returns how it is.
// A look that fails is no end: the node that is asked may be the one that restarts.
// When ctx ends it returns the last look and why there is no better one.
func await(ctx context.Context, nodes lister, id string, done func(nodeapi.Node) bool) (nodeapi.Node, error) {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	var last nodeapi.Node
	var failed error
	for {
		all, err := nodes(ctx)
		if ctx.Err() == nil {
			failed = err
		}
		found := false
		for _, n := range all {
			if n.ID == id {
				last, found = n, true
			}
		}
		switch {
		case err == nil && !found:
			return last, command.Failf(command.ExitNotFound, "the node is no longer a member of the cluster")
		case found && done(last):
			return last, nil
		}
		select {
		case <-ctx.Done():
			if failed == nil {
				failed = ctx.Err()
			}
			return last, failed
		case <-tick.C:
		}
	}
}
