//go:build linux

package drill_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// switchRedis moves the cluster from the embedded Redis to a server.
func (c *cluster) switchRedis(definition string) {
	c.apply(definition)
	for _, n := range c.nodes {
		await(c.t, n.Name+" to use the Redis server", func() error {
			s, err := n.admin.Call(c.t.Context(), statusapi.GetStatus, wire.None{})
			if err == nil && (s.Redis == nil || s.Redis.State != "up" || !strings.Contains(s.Redis.Where, c.net.ODB())) {
				err = fmt.Errorf("state of Redis: %+v", s.Redis)
			}
			return err
		})
	}
}

// minRevisions is the shortest history that retention allows.
const minRevisions = 100

// createObsoleteData creates a package version that retention may remove, together with the
// revisions that refer to it. It returns the last of those revisions.
func (c *cluster) createObsoleteData() (revision int64) {
	for version := range 2 {
		c.deploy(newPackage("retention", fmt.Sprintf(`export const v = service({ name: "retention.version", handle: () => %d });`, version)))
	}
	revision = c.apply(dictionary("filler", 0))
	for i := range int64(minRevisions) {
		c.apply(dictionary("filler", i+1))
	}
	return revision
}

// applyRetention requires that retention removes the obsolete data on every node.
func (c *cluster) applyRetention(obsolete int64) {
	ctx, admin := c.t.Context(), c.nodes[0].admin
	var before odb.Storage
	await(c.t, "the storage report", func() (err error) { before, err = admin.Call(ctx, placementapi.ShowStorage, wire.None{}); return err })
	keep := before.Retention
	keep.HistoryRevisions, keep.PackageVersions = minRevisions, 1
	await(c.t, "the retention to be set", func() error { return admin.SetRetention(ctx, keep) })
	c.pruned = true
	await(c.t, "retention to remove old data", func() error {
		if err := c.command(c.nodes[2], "storage", "free"); err != nil {
			return err
		}
		for _, n := range c.nodes {
			history, historyErr := readHistory(ctx, n)
			after, storageErr := n.admin.Call(ctx, placementapi.ShowStorage, wire.None{})
			switch err := errors.Join(historyErr, storageErr); {
			case err != nil:
				return err
			case len(history) < minRevisions:
				c.t.Fatalf("%s has only %d revisions left", n.Name, len(history))
			case history[len(history)-1].Revision <= obsolete:
				return fmt.Errorf("%s still has revision %d", n.Name, history[len(history)-1].Revision)
			case after.Stored[0].Kept != before.Stored[0].Kept-1:
				return fmt.Errorf("%s has %+v, want one fewer than %+v", n.Name, after.Stored[0], before.Stored[0])
			}
		}
		return nil
	})
}

// upgrade replaces the process of a node with `signalbox upgrade`.
func (c *cluster) upgrade(n *node) {
	c.t.Helper()
	before, err := n.pid()
	must(c.t, err)
	upgradeErr := c.command(n, "upgrade", c.binary, "--timeout", patience.String())
	after, err := n.pid()
	if err == nil && after != before {
		// The new process survives a kill of its parent, which is all that the fleet knows.
		successor, err := os.FindProcess(after)
		must(c.t, err)
		c.t.Cleanup(func() { successor.Kill() })
	}
	must(c.t, errors.Join(upgradeErr, err))
	if after == before {
		c.t.Fatalf("process %d still serves %s after the upgrade", before, n.Name)
	}
}

// exitRestart is the exit status by which a node asks its supervisor to start it again.
const exitRestart = 75

// rollingRestart runs `signalbox restart --rolling` and acts as the nodes' supervisor.
func (c *cluster) rollingRestart() {
	result := make(chan error, 1)
	go func() { result <- c.command(c.nodes[0], "restart", "--rolling", "--wait") }()
	var restarted []string
	for len(result) == 0 {
		for _, n := range c.nodes {
			exit, exited := errors.AsType[*exec.ExitError](n.Ended(20 * time.Millisecond))
			if !exited {
				continue
			}
			if exit.ExitCode() != exitRestart {
				c.t.Fatalf("%s: %v, want status %d", n.Name, exit, exitRestart)
			}
			n.Kill() // it has exited; this only marks it as down
			c.start(n)
			restarted = append(restarted, n.Name)
		}
	}
	must(c.t, <-result)
	if slices.Sort(restarted); !slices.Equal(restarted, []string{"box1", "box2", "box3"}) {
		c.t.Fatalf("restarted %v, want each node once", restarted)
	}
}

// restore deletes all nodes, which must be down, restores the first from a backup and joins the others to it.
func (c *cluster) restore(file string, flags ...string) {
	for _, n := range c.nodes {
		must(c.t, os.RemoveAll(n.Dir))
	}
	first, host := c.nodes[0], c.net.Address(0)
	args := []string{"restore", file, "--node", first.Name, "--traffic", host + ":11223", "--control", host + ":8183"}
	must(c.t, c.command(first, append(args, flags...)...))
	// A backup does not contain the settings of a host.
	first.Env = []string{"SIGNALBOX_GOSSIP=" + host + ":7946", "SIGNALBOX_ANNOUNCE=false", "SIGNALBOX_FILE_ROOTS=" + c.files}
	c.start(first)
	must(c.t, c.command(first, "restored", "deliver", "--all"))
	c.fleet.Join(c.fleet.Token(joinapi.CreateJoinToken{Uses: 2}), c.fleet.Boxes[1:]...)
	c.start(c.others(first)...)
	await(c.t, "the restored cluster to form", c.healthy)
}
