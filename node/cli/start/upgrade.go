package start

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/upgradeapi"
)

const upgradeLong = `Switches the node running on this host to another binary without dropping
requests. The node first checks that FILE is a signalbox binary for this
platform, accepts the node's settings, and is not older than the database
schema. The new process then starts alongside the old one. If it does not become
ready, the old process continues and the command reports why. The database is
migrated only after the switch is final.

Running work finishes first, or moves to another node. Meanwhile the node serves
requests, but starts no job run, workflow step or queued message. If work remains
after --work-timeout, the upgrade fails and names it. With --interrupt, work that
outlasts drain_timeout is canceled instead, and may run again.

While the new process starts, requests go to other nodes or wait for it, and the node applies no
configuration changes and consumes no messages. If the directory contains several
nodes ("signalbox up --nodes 3"), they are upgraded one at a time.

When the node next restarts, it runs whichever binary is installed at its
original path. The command prints that path and how to install the new binary
there. The simplest approach is to replace the installed binary first and pass
its path as FILE.

Run this command as the node's user or as root. It is not available on Windows,
and a container gets its binary from its image; in both cases, restart the node
instead.

With --cluster, the command upgrades every node and witness of a cluster, one at
a time, from any host. Pass one binary per platform, each with its signature in
FILE.minisig; see upgrade_keys in node.toml. Each binary is uploaded once, and
every member checks it before any member switches. If a member does not become
healthy, or its running work outlasts --timeout, all members return to their previous binary.

The cluster performs that upgrade, so it continues if this command exits.
--status shows its progress, and --abort rolls it back. With --wait, the command
also waits until every node is up and at the latest revision.`

// defaultWorkTimeout is also the default of the admin API.
const defaultWorkTimeout = 5 * time.Minute

// upgradeEvery is how often a node is asked how far it is.
const upgradeEvery = 100 * time.Millisecond

// upgradedNode is what became of a node.
type upgradedNode struct {
	Node string `json:"node"`
	upgradeapi.Upgrade
}

func newUpgrade(a *app) *cobra.Command {
	var given upgradeFlags
	cmd := &cobra.Command{
		Use: "upgrade FILE…", Short: "Upgrade the local node or the whole cluster without downtime",
		Long: upgradeLong,
		Example: `  install -m 0755 signalbox /usr/bin/signalbox
  signalbox upgrade /usr/bin/signalbox --dir /var/lib/signalbox
  signalbox upgrade --cluster signalbox-linux-amd64 signalbox-linux-arm64 --wait
  signalbox upgrade --status
  signalbox upgrade --abort`,
		Args: func(cmd *cobra.Command, files []string) error {
			switch {
			case given.status || given.abort:
				return command.NoArgs(cmd, files)
			case given.cluster:
				return command.Args(1, -1, "FILE")(cmd, files)
			}
			return command.Args(1, 1, "FILE")(cmd, files)
		},
		RunE: func(cmd *cobra.Command, files []string) error {
			if given.cluster || given.status || given.abort {
				if cmd.Flags().Changed("work-timeout") {
					return command.Usagef("--work-timeout applies only to a local upgrade; use --timeout")
				}
				if !cmd.Flags().Changed("timeout") {
					given.timeout = clusterStepTimeout
				}
				return a.upgradeCluster(cmd.Context(), given, files)
			}
			if given.wait {
				return command.Usagef("--wait requires --cluster")
			}
			return a.upgrade(cmd.Context(), files[0], given)
		},
	}
	f := cmd.Flags()
	f.DurationVar(&given.timeout, "timeout", 30*time.Second, "maximum time for the new binary to become ready; with --cluster, for each step of a member, and 5m by default")
	f.DurationVar(&given.workTimeout, "work-timeout", defaultWorkTimeout, "maximum time to wait for running work in a local upgrade")
	f.BoolVar(&given.interrupt, "interrupt", false, "cancel work that outlasts drain_timeout instead of waiting for it")
	f.BoolVar(&given.cluster, "cluster", false, "upgrade all nodes and witnesses to signed binaries")
	f.BoolVar(&given.wait, "wait", false, "after a cluster upgrade, wait until every node is up and at the latest revision")
	f.BoolVar(&given.status, "status", false, "show the members' versions and the progress of the most recent cluster upgrade")
	f.BoolVar(&given.abort, "abort", false, "abort the cluster upgrade in progress and roll it back")
	cmd.MarkFlagsMutuallyExclusive("status", "abort")
	cmd.MarkFlagsMutuallyExclusive("status", "wait")
	cmd.MarkFlagsMutuallyExclusive("status", "abort", "interrupt")
	cmd.MarkFlagsMutuallyExclusive("work-timeout", "interrupt")
	return cmd
}

func (a *app) upgrade(ctx context.Context, file string, given upgradeFlags) error {
	file, err := filepath.Abs(file)
	if err == nil {
		_, err = os.Stat(file)
	}
	switch {
	case err != nil:
		return command.Failf(command.ExitNotFound, "upgrade: %w", err)
	case len(a.Flags.URLs) > 0:
		return command.Usagef("a node can be upgraded only from its own host: use --dir instead of --url").Trying("signalbox upgrade --cluster FILE")
	case given.timeout < time.Second: // the node is told whole seconds
		return command.Usagef("invalid --timeout %s: must be at least 1s", given.timeout)
	case given.workTimeout < time.Second:
		return command.Usagef("invalid --work-timeout %s: must be at least 1s", given.workTimeout)
	}
	out := []upgradedNode{}
	for _, dir := range a.running() {
		u := upgrader{a: a, dir: dir, given: given}
		done, err := u.run(ctx, file)
		if err != nil {
			return errors.Join(err, a.showUpgrades(out))
		}
		out = append(out, done)
	}
	return a.showUpgrades(out)
}

// running are the folders of the nodes that run here; the one that was named when none does.
func (a *app) running() []string {
	box := command.OpenBox(a.NodeDir())
	var out []string
	for _, dir := range box.Folders {
		if _, err := os.Stat(filepath.Join(dir, datadir.Info)); err == nil {
			out = append(out, dir)
		}
	}
	if len(out) == 0 {
		return []string{box.Dir}
	}
	return out
}

// upgrader has one node go on with another program.
type upgrader struct {
	a     *app
	dir   string
	given upgradeFlags
	told  string // what was said last
}

func (u *upgrader) say(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); text != u.told {
		u.told = text
		u.a.Note("%s", text)
	}
}

func (u *upgrader) run(ctx context.Context, file string) (upgradedNode, error) {
	c, err := u.a.ClientOf(func() (command.Target, error) { return u.a.NodeTarget(u.dir) })
	if err != nil {
		return upgradedNode{}, err
	}
	defer c.Close()
	out := upgradedNode{Node: shownName(u.dir, u.a.Env.LookupEnv)}
	u.say("%s: checking %s …", out.Node, file)
	in := upgradeapi.BeginUpgrade{File: file, TimeoutSeconds: int64(u.given.timeout.Seconds()), Interrupt: u.given.interrupt}
	if u.given.workTimeout != defaultWorkTimeout { // the node may have any release, and rejects fields that it does not know
		in.WorkTimeoutSeconds = int64(u.given.workTimeout.Seconds())
	}
	if out.Upgrade, err = c.Call(ctx, upgradeapi.BeginUpgradeOp, wire.WithBody(in)); err != nil {
		return out, err
	}
	u.say("%s: starting version %s alongside %s …", out.Node, out.To, out.From)
	out.Upgrade, err = u.follow(ctx, c, out.Upgrade)
	return out, err
}

// follow tells how far the node is until the change is over. The question waits while the
// node switches, and may be lost with the program that it was put to.
func (u *upgrader) follow(ctx context.Context, c *client.Client, now upgradeapi.Upgrade) (upgradeapi.Upgrade, error) {
	begun, heard := now.Begun, time.Now()
	tick := time.NewTicker(upgradeEvery)
	defer tick.Stop()
	for !now.Over() {
		switch now.State {
		case upgradeapi.UpgradeLeaving:
			if now.Work != nil && now.Work.Count > 0 {
				u.say("Waiting for running work: %s …", screen.Clean(now.Work.Describe()))
			} else if now.Messages > 0 {
				u.say("Waiting for services to finish processing %s …", screen.Plural(now.Messages, "message"))
			}
		case upgradeapi.UpgradeMigrating:
			if now.Error != "" {
				return now, command.Failf(command.ExitFailed, "version %s is serving the previous configuration but cannot migrate the database: %s; it will keep retrying", now.To, now.Error).
					Trying("fix the cause, then check signalbox status")
			}
			u.say("Version %s is serving traffic and migrating the database (%s) …", now.To, screen.Plural(len(now.Migrations), "step"))
		}
		select {
		case <-ctx.Done():
			return now, command.Failf(command.ExitFailed, "the upgrade continues on the node").Trying("signalbox status to check its version")
		case <-tick.C:
		}
		next, err := c.Call(ctx, upgradeapi.GetUpgrade, wire.None{})
		switch {
		case isRefused(err), err == nil && !next.Begun.Equal(begun):
			return now, command.Failf(command.ExitFailed, "the node restarted during the upgrade; see its log for the reason")
		case err == nil:
			now, heard = next, time.Now()
		case time.Since(heard) > u.given.timeout+time.Minute:
			return now, fmt.Errorf("the node has not responded since %s: %w", heard.Format(time.TimeOnly), err)
		}
	}
	if now.State == upgradeapi.UpgradeFailed {
		return now, command.Failf(command.ExitFailed, "%s; version %s is still serving", now.Error, now.From)
	}
	return now, nil
}

// isRefused reports whether a node does not know the token any more: each start makes a new
// one, which a program that takes over keeps.
func isRefused(err error) bool {
	p, ok := errors.AsType[*api.Problem](err)
	return ok && p.Code == api.CodeUnauthorized
}

func (a *app) showUpgrades(all []upgradedNode) error {
	return a.Show(all, func(o *screen.Screen) {
		for _, u := range all {
			o.Line("%s", o.Paint(screen.Green, fmt.Sprintf("%s is now running version %s (previously %s).", screen.Clean(u.Node), u.To, u.From)))
		}
		if len(all) > 0 {
			showNext(o, all[0])
		}
	})
}

// showNext says which program the next start is with.
func showNext(o *screen.Screen, u upgradedNode) {
	by := ""
	switch u.Next.Manager {
	case "systemd":
		by = " by systemd"
	case "supervisor":
		by = " by its supervisor"
	}
	if u.Next.Same {
		o.Line("The next start%s will use %s, which is the same binary.", by, u.Next.Program)
		return
	}
	o.Line("%s", o.Paint(screen.Yellow, fmt.Sprintf("The next start%s will use %s, which is a different binary.", by, u.Next.Program)))
	o.Line("To make the upgrade permanent:  install -m 0755 %s %s", screen.Quote(u.File), screen.Quote(u.Next.Program))
}
