//go:build linux

package drill_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/statusapi"
)

// cluster is three node processes, each in its own network namespace, and their workloads.
type cluster struct {
	t      *testing.T
	binary string
	net    *nodetest.Net
	fleet  *nodetest.Fleet
	nodes  []*node
	files  string // a directory that all nodes may use

	replicated bool // the kind of its ODB

	// external is the systems that the nodes call. No fault affects it.
	external    *http.ServeMux
	externalURL string

	workloads    map[string]workload
	stopTraffic  func()
	burstEnd     atomic.Int64              // Unix time in nanoseconds
	waitingSince atomic.Pointer[time.Time] // nil unless the test waits for progress

	kvLoss  windows // writes to ctx.kv that a power cut or a restore may have lost
	odbLoss windows // writes to the ODB that a restore has lost
	kills   windows // when processes were killed
	pruned  bool    // retention has removed old revisions

	available windows // every node must have served every stateless request
	draining  windows // nodes may have rejected requests, but not aborted them

	processes map[string][]*nodetest.Process // by node, for their logs
}

// newCluster starts three nodes that the binary itself has initialised and joined.
func newCluster(t *testing.T, network *nodetest.Net, binary, odb string) *cluster {
	t.Helper()
	c := &cluster{t: t, binary: binary, net: network, files: t.TempDir(), replicated: odb == "replicated", processes: map[string][]*nodetest.Process{}}
	c.serveExternal()
	t.Cleanup(c.checkLogs)
	c.fleet = nodetest.NewFleet(t, nodetest.FleetConfig{
		Binary: binary, Older: true, Dir: dirFor(t, binary), Nodes: 3, Net: network, ODB: odb, Fixed: true, TestClocks: true,
		Settings: map[string]string{"file_roots": c.files, "log_level": "info", "network": "wired", "drain_timeout": "30s"},
	})
	token, err := os.ReadFile(filepath.Join(c.fleet.Boxes[0].Dir, "keys", "admin.token"))
	must(t, err)
	for _, b := range c.fleet.Boxes {
		n := &node{Box: b, address: network.Address(b.Index), traffic: b.Traffic, admin: nodetest.NewClient(t, b.Control, b.CA, string(token))}
		c.nodes = append(c.nodes, n)
		c.processes[n.Name] = append(c.processes[n.Name], n.Process)
	}
	await(t, "the cluster to form", c.healthy)
	return c
}

func (c *cluster) serveExternal() {
	l, err := net.Listen("tcp", c.net.Test()+":0")
	must(c.t, err)
	c.external, c.externalURL = http.NewServeMux(), "http://"+l.Addr().String()
	server := &http.Server{Handler: c.external, ReadHeaderTimeout: patience}
	go server.Serve(l)
	c.t.Cleanup(func() { server.Close() })
}

// logf logs with the time of day, which findings and the nodes' logs also use.
func (c *cluster) logf(format string, args ...any) {
	c.t.Helper()
	c.t.Logf("%s %s", time.Now().Format(clock), fmt.Sprintf(format, args...))
}

// checkLogs fails the test if a node has crashed, and saves the logs of a failed test.
func (c *cluster) checkLogs() {
	logs := map[string]string{}
	for name, processes := range c.processes {
		for _, p := range processes {
			logs[name] += "=== process started\n" + p.Stderr()
		}
		for _, marker := range []string{"\npanic: ", "\nfatal error: "} {
			if _, trace, found := strings.Cut(logs[name], marker); found {
				c.t.Errorf("%s crashed:%s%.4000s", name, marker, trace)
			}
		}
	}
	if !c.t.Failed() || len(logs) == 0 {
		return
	}
	c.fleet.TellLogs()
	dir, err := os.MkdirTemp("", "signalbox-drill-")
	for name, text := range logs {
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name+".log"), []byte(text), 0o600)
		}
	}
	if err != nil {
		c.t.Errorf("save the logs: %v", err)
		return
	}
	c.t.Logf("the complete logs are in %s", dir)
}

// start starts the nodes together and waits until they are ready.
func (c *cluster) start(nodes ...*node) {
	c.t.Helper()
	for _, n := range nodes {
		c.launch(n)
	}
	c.awaitReady(nodes...)
}

func (c *cluster) launch(n *node) {
	c.t.Helper()
	n.Launch()
	c.processes[n.Name] = append(c.processes[n.Name], n.Process)
}

func (c *cluster) awaitReady(nodes ...*node) {
	c.t.Helper()
	for _, n := range nodes {
		if err := n.Await(); err != nil {
			c.t.Fatalf("start %s: %v", n.Name, err)
		}
	}
}

// stop sends SIGTERM to the nodes together and requires a clean exit.
func (c *cluster) stop(nodes ...*node) {
	c.t.Helper()
	for _, n := range nodes {
		must(c.t, n.Signal(syscall.SIGTERM))
	}
	for _, n := range nodes {
		if err := n.Ended(patience); err != nil {
			n.Signal(syscall.SIGQUIT) // if it hangs, its log gets the stacks of all goroutines
			n.Ended(patience)
			c.t.Fatalf("%s after SIGTERM: %v", n.Name, err)
		}
		n.Kill() // it has exited; this only marks it as down
	}
}

// kill sends SIGKILL to the nodes together.
func (c *cluster) kill(nodes ...*node) {
	c.t.Helper()
	from := time.Now()
	for _, n := range nodes {
		must(c.t, n.Signal(syscall.SIGKILL))
	}
	for _, n := range nodes {
		n.Kill()
	}
	c.kills = append(c.kills, window{from, time.Now()})
}

// command runs the binary on a node's host, with the node's data directory.
func (c *cluster) command(n *node, args ...string) error {
	ctx, cancel := context.WithTimeout(c.t.Context(), 3*patience)
	defer cancel()
	all := slices.Concat(c.net.In(n.Index), []string{c.binary}, args, []string{"--dir", n.Dir})
	cmd := exec.CommandContext(ctx, all[0], all[1:]...)
	cmd.Env = append(os.Environ(), "SIGNALBOX_PASSPHRASE=only for this test cluster")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("signalbox %s on %s: %w\n%s", strings.Join(args, " "), n.Name, err, out)
	}
	return nil
}

// apply applies YAML definitions, with retries, and returns the revision.
func (c *cluster) apply(yaml string) (revision int64) {
	c.t.Helper()
	await(c.t, "the definitions to be applied", func() (err error) {
		revision, err = c.nodes[0].apply(c.t.Context(), yaml, "")
		return err
	})
	return revision
}

// healthy succeeds if every node reports that the cluster can tolerate the loss of one.
func (c *cluster) healthy() error {
	for _, n := range c.nodes {
		s, err := n.admin.Call(c.t.Context(), statusapi.GetStatus, wire.None{})
		switch {
		case err != nil:
		case s.Nodes.Up != len(c.nodes):
			err = fmt.Errorf("nodes: %+v", s.Nodes)
		case s.ODB.State != "up":
			err = fmt.Errorf("ODB: %+v", s.ODB)
		case s.ODBGroup != nil && s.ODBGroup.Spare < 1:
			err = fmt.Errorf("ODB group: %+v", *s.ODBGroup)
		case s.Redis == nil || s.Redis.State != "up":
			err = fmt.Errorf("state of Redis: %+v", s.Redis)
		}
		if err != nil {
			return fmt.Errorf("status of %s: %w", n.Name, err)
		}
	}
	return nil
}

// slowRecovery is the duration above which a recovery is logged with its cause.
const slowRecovery = 5 * time.Second

// awaitRecovery waits until the cluster is healthy and every workload succeeds on every node.
func (c *cluster) awaitRecovery() {
	c.t.Helper()
	since, stop := c.startWaiting()
	defer stop()
	var last error
	await(c.t, "recovery", func() error {
		err := c.progress(since, c.nodes...)
		if err == nil {
			err = c.healthy()
		}
		last = cmp.Or(err, last)
		return err
	})
	if took := time.Since(since); took > slowRecovery {
		c.logf("  recovery took %s; it last waited for %v", took.Round(time.Millisecond), last)
	}
}

// holder returns the node that holds the data of the embedded Redis.
func (c *cluster) holder() *node {
	c.t.Helper()
	return c.find("the Redis holder", func(ctx context.Context) (string, error) {
		s, err := c.nodes[0].admin.Call(ctx, statusapi.GetStatus, wire.None{})
		if err != nil || s.Redis == nil {
			return "", err
		}
		return s.Redis.Where, nil
	})
}

// leader returns the leader of the replicated ODB.
func (c *cluster) leader() *node {
	c.t.Helper()
	return c.find("the ODB leader", func(ctx context.Context) (string, error) {
		g, err := c.nodes[0].admin.Call(ctx, placementapi.ShowODBGroup, wire.None{})
		return g.Leader, err
	})
}

func (c *cluster) find(role string, nameOf func(context.Context) (string, error)) (found *node) {
	c.t.Helper()
	await(c.t, role, func() error {
		name, err := nameOf(c.t.Context())
		for _, n := range c.nodes {
			if n.Name == name {
				found = n
				return nil
			}
		}
		return errors.Join(err, fmt.Errorf("no node is named %q", name))
	})
	return found
}

func (c *cluster) others(n *node) []*node {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(o *node) bool { return o == n })
}

// dirFor returns the parent of a fleet's data directories. Earlier releases need a plain name.
func dirFor(t *testing.T, binary string) string {
	t.Helper()
	if binary != builder.Binary(t) {
		return t.TempDir()
	}
	return testkit.DataDir(t)
}
