// Package localnode runs a one-node cluster on loopback as a child process of the app.
// It uses only the command line of the node binary and imports no node code.
package localnode

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"signalbox.internal/app/private"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
)

const anyPort = "127.0.0.1:0"

// Config locates the node binary and the cluster's files.
type Config struct {
	Binary  string
	Dir     string // owned by the Node; Reset deletes it
	Environ func() []string
}

// Settings is what the app retains about the cluster between runs.
type Settings struct {
	Demo    bool   `json:"demo"`
	Cluster string `json:"cluster,omitempty"` // ID in the app's list
	Traffic string `json:"traffic,omitempty"` // URL in the last run
	Control string `json:"control,omitempty"` // URL in the last run
}

// Status is a snapshot of a Node.
type Status struct {
	Settings
	Exists  bool
	Running bool
	Problem string // why the node exited without being stopped
}

// Node is the local cluster. Status may be called at any time; the caller serializes all
// other calls.
type Node struct {
	cfg Config

	mu      sync.Mutex
	process *process // nil until it is ready, and after Stop
}

// New performs no I/O.
func New(cfg Config) *Node { return &Node{cfg: cfg} }

// DataDir returns the node's data directory.
func (n *Node) DataDir() string { return filepath.Join(n.cfg.Dir, "node") }

func (n *Node) settingsFile() string { return filepath.Join(n.cfg.Dir, "local.json") }

// Status never waits for a start or a stop.
func (n *Node) Status() Status {
	var s Status
	err := private.Load(n.settingsFile(), &s.Settings)
	s.Exists = !errors.Is(err, fs.ErrNotExist)
	if err != nil {
		s.Settings = Settings{} // the next start rewrites the file and retains the node's data
	}
	if p := n.current(); p != nil {
		s.Problem = p.failure()
		s.Running = s.Problem == ""
	}
	return s
}

func (n *Node) current() *process {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.process
}

func (n *Node) replace(p *process) (previous *process) {
	n.mu.Lock()
	defer n.mu.Unlock()
	previous, n.process = n.process, p
	return previous
}

// Start blocks until the node is ready, and does nothing if it is already running. It creates
// the cluster if necessary; demo applies only then. ctx limits the start, not the process.
func (n *Node) Start(ctx context.Context, demo bool) (Ready, error) {
	s := n.Status()
	if s.Running {
		return n.current().ready, nil
	}
	n.Stop()
	if !s.Exists {
		s.Demo = demo
	}
	if err := n.create(ctx, s.Settings); err != nil {
		return Ready{}, err
	}
	// With --child the node exits when its standard input closes, even if the app is killed.
	args := []string{"up", "--child", "-o", "json", "--traffic", freeAddress(ctx, s.Traffic), "--control", freeAddress(ctx, s.Control)}
	if s.Demo {
		args = append(args, "--demo")
	}
	p, err := startProcess(ctx, n.command(context.WithoutCancel(ctx), args...), filepath.Join(n.cfg.Dir, "node.log"))
	if err != nil {
		return Ready{}, err
	}
	s.Traffic, s.Control = p.ready.Traffic, p.ready.Control
	if err := private.Store(n.settingsFile(), s.Settings); err != nil {
		p.stop()
		return Ready{}, err
	}
	n.replace(p)
	return p.ready, nil
}

// create initializes the data directory unless it already contains a node.
func (n *Node) create(ctx context.Context, s Settings) error {
	if _, err := os.Stat(filepath.Join(n.DataDir(), "node.toml")); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := atomicfile.MkdirAll(n.cfg.Dir); err != nil {
		return err
	}
	if err := private.Store(n.settingsFile(), s); err != nil {
		return err
	}
	out, err := n.command(ctx, "init", "--cluster", "local", "--node", "local", "--advertise", "127.0.0.1",
		"--traffic", anyPort, "--control", anyPort, "--gossip", anyPort).CombinedOutput()
	if err != nil {
		return fmt.Errorf("create the node in %s: %w\n%s", n.DataDir(), err, lastLines(out))
	}
	return nil
}

// SetCluster records the cluster's ID in the app's list.
func (n *Node) SetCluster(id string) error {
	s := n.Status().Settings
	s.Cluster = id
	return private.Store(n.settingsFile(), s)
}

// Stop returns when the process has exited.
func (n *Node) Stop() {
	if p := n.replace(nil); p != nil {
		p.stop()
	}
}

// Reset stops the node and deletes all its files.
func (n *Node) Reset() error {
	n.Stop()
	// The settings go last, so that a failed reset remains visible and can be repeated.
	if err := hostfs.RemoveAll(n.DataDir()); err != nil {
		return err
	}
	return hostfs.RemoveAll(n.cfg.Dir)
}

// freeAddress returns the loopback address with the port of lastURL if that port is free, so
// that channel URLs survive a restart. Otherwise the node selects a port.
func freeAddress(ctx context.Context, lastURL string) string {
	_, port, ok := strings.Cut(lastURL, "://127.0.0.1:")
	if !ok {
		return anyPort
	}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:"+port)
	if err != nil {
		return anyPort
	}
	defer func() { _ = l.Close() }()
	return l.Addr().String()
}
