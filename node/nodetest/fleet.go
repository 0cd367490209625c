package nodetest

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/ops/bootstrap"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

// FleetConfig says what a fleet is made of.
type FleetConfig struct {
	Binary   string
	Older    bool // Binary is an older program: it makes the nodes itself
	Nodes    int
	Dir      string            // parent of the data directories; empty: a temporary one
	Net      *Net              // nil: all on loopback
	ODB      string            // DSN; empty: a file that all share
	Fixed    bool              // ports survive a restart: the usual ones with Net, otherwise reserved ones
	Disk     string            // size of the disk that each box has for itself, such as "64m"; empty: none
	Metered  bool              // with Disk: the disks are ext4 on loop devices, for [Box.BytesWritten]
	Settings map[string]string // of node.toml, by key

	TestClocks bool // enables [Box.SetClock]
}

// Fleet is a cluster of nodes, each a process of its own. One goroutine uses it.
type Fleet struct {
	T     testing.TB
	Boxes []*Box
	cfg   FleetConfig
	Code  atomic.Int64 // the last version of package hello that was deployed or tried
	paths int

	lastKill atomic.Pointer[time.Time] // when [Box.Kill] was last called
}

// Box is a node of a fleet, running or not.
type Box struct {
	*Process        // of the last start
	Name     string // of the node
	Dir      string
	Index    int
	Env      []string // NAME=VALUE, for its next starts
	fleet    *Fleet
	age      atomic.Int64 // counts starts and ends; odd: it serves
	address  atomic.Pointer[string]
}

// NewFleet makes and starts a cluster: the first node founds it, the others join
// it by a token and start all at once.
func NewFleet(t testing.TB, cfg FleetConfig) *Fleet {
	t.Helper()
	f := &Fleet{T: t, cfg: cfg}
	if cfg.Dir == "" && cfg.Older {
		f.cfg.Dir = t.TempDir() // earlier releases fail on spaces and brackets
	} else if cfg.Dir == "" {
		f.cfg.Dir = testkit.DataDir(t)
	}
	dir := f.cfg.Dir
	if f.cfg.ODB == "" {
		f.cfg.ODB = "sqlite:" + filepath.Join(dir, "odb.sqlite")
	}
	for i := range cfg.Nodes {
		name := fmt.Sprintf("box%d", i+1)
		f.Boxes = append(f.Boxes, &Box{Name: name, Dir: filepath.Join(dir, name), Index: i, fleet: f})
		f.mount(f.Boxes[i])
	}
	if cfg.Nodes > 1 {
		testkit.AllowRerun(t, "several node processes")
	}
	first := f.Boxes[0]
	f.found(first)
	first.Start()
	f.Join(f.Token(joinapi.CreateJoinToken{Uses: max(1, cfg.Nodes-1)}), f.Boxes[1:]...)
	f.Start(f.Boxes[1:]...)
	return f
}

// found makes the cluster's first node.
func (f *Fleet) found(b *Box) {
	f.T.Helper()
	if f.cfg.Older {
		f.make(b, "init", "--odb", f.cfg.ODB)
		return
	}
	values := f.values(b)
	values["odb"] = f.cfg.ODB
	log := slog.New(slog.DiscardHandler)
	if err := bootstrap.Init(f.T.Context(), bootstrap.Config{Dir: b.Dir, Values: values, Env: noEnv, Log: log}); err != nil {
		f.T.Fatalf("make the first node: %v", err)
	}
}

// make has the binary itself make a node, by init or join, and adds the settings that it
// did not write.
func (f *Fleet) make(b *Box, command string, args ...string) {
	f.T.Helper()
	values := f.values(b)
	own := []string{command, "--dir", b.Dir, "--node", b.Name}
	for _, key := range []string{"traffic", "control", "gossip"} {
		own = append(own, "--"+key, values[key])
	}
	p, err := f.Run(b.Index, append(own, args...)...)
	if err == nil {
		err = p.Ended(startTimeout)
	}
	if err != nil {
		f.T.Fatalf("%s %s: %v", command, b.Name, err)
	}
	path := filepath.Join(b.Dir, config.FileName)
	text, err := os.ReadFile(path)
	if err != nil {
		f.T.Fatal(err)
	}
	for key, value := range values {
		if strings.Contains(string(text), "\n"+key+" = ") {
			continue
		}
		if value != "true" && value != "false" {
			value = strconv.Quote(value)
		}
		text = fmt.Appendf(text, "%s = %s\n", key, value)
	}
	if err := os.WriteFile(path, text, 0o600); err != nil {
		f.T.Fatal(err)
	}
}

// Upgrade has boxes start with another program from now on.
func (f *Fleet) Upgrade(binary string) { f.cfg.Binary, f.cfg.Older = binary, false }

// Token makes a join token by the first node.
func (f *Fleet) Token(in joinapi.CreateJoinToken) string {
	f.T.Helper()
	p, err := f.Boxes[0].API.Call(f.T.Context(), joinapi.CreateJoinTokenOp, wire.WithBody(in))
	if err != nil {
		f.T.Fatalf("make a join token: %v", err)
	}
	return p.Token
}

// Join makes nodes of boxes by a token; they do not run yet.
func (f *Fleet) Join(token string, boxes ...*Box) {
	f.T.Helper()
	for _, b := range boxes {
		if f.cfg.Older {
			f.make(b, "join", token)
			continue
		}
		if _, err := joining.Join(f.T.Context(), joining.Config{Dir: b.Dir, Values: f.values(b), Env: noEnv, Token: token}); err != nil {
			f.T.Fatalf("%s joins: %v", b.Name, err)
		}
	}
}

func (f *Fleet) values(b *Box) map[string]string {
	any0 := f.Host(b) + ":0"
	v := map[string]string{
		"name": b.Name, "traffic": any0, "control": any0, "gossip": any0, "announce": "false", "network": "bench",
		"drain_timeout": "2s", "log_level": "debug",
	}
	if f.cfg.Fixed && f.cfg.Net == nil {
		v["traffic"], v["control"], v["gossip"] = testkit.Address(f.T), testkit.Address(f.T), testkit.Address(f.T)
	} else if f.cfg.Fixed {
		v["traffic"], v["control"], v["gossip"] = f.Host(b)+":11223", f.Host(b)+":8183", f.Host(b)+":7946"
	}
	maps.Copy(v, f.cfg.Settings)
	return v
}

// Host is the IP address of a box.
func (f *Fleet) Host(b *Box) string {
	if f.cfg.Net == nil {
		return "127.0.0.1"
	}
	return f.cfg.Net.Address(b.Index)
}

// Add makes one more box, which is no node yet.
func (f *Fleet) Add() *Box {
	b := &Box{Name: fmt.Sprintf("box%d", len(f.Boxes)+1), Index: len(f.Boxes), fleet: f}
	parent, err := os.MkdirTemp(f.cfg.Dir, "") // a removed node may have had the same name
	if err != nil {
		f.T.Fatal(err)
	}
	b.Dir = filepath.Join(parent, b.Name)
	f.Boxes = append(f.Boxes, b)
	return b
}

// Start starts boxes, all at once, and waits until they are ready.
func (f *Fleet) Start(boxes ...*Box) {
	f.T.Helper()
	for _, b := range boxes {
		b.Launch()
	}
	for _, b := range boxes {
		if err := b.Await(); err != nil {
			f.T.Fatalf("start %s: %v", b.Name, err)
		}
	}
}

// Start starts the box and waits until it is ready.
func (b *Box) Start() { b.fleet.T.Helper(); b.fleet.Start(b) }

// Launch starts the box and does not wait.
func (b *Box) Launch() {
	b.fleet.T.Helper()
	var err error
	if b.Process, err = b.fleet.Run(b.Index, "run", "--dir", b.Dir, "-o", "json"); err != nil {
		b.fleet.T.Fatalf("start %s: %v", b.Name, err)
	}
}

// Run starts the binary where box i is.
func (f *Fleet) Run(i int, args ...string) (*Process, error) {
	f.T.Helper()
	all := append([]string{f.cfg.Binary}, args...)
	if env := f.Boxes[i].environment(); len(env) > 0 {
		all = slices.Concat([]string{"env"}, env, all)
	}
	if f.cfg.Net != nil {
		all = append(f.cfg.Net.In(i), all...)
	}
	return launch(f.T, all)
}

// Await waits until the box that was launched is ready, or returns why it is not.
func (b *Box) Await() error {
	t := b.fleet.T
	t.Helper()
	if err := b.await(startTimeout); err != nil {
		return err
	}
	token, err := os.ReadFile(filepath.Join(b.Dir, datadir.LocalToken))
	if err != nil {
		return err
	}
	b.API = NewClient(t, b.Control, b.CA, strings.TrimSpace(string(token)))
	b.address.Store(&b.Traffic)
	b.age.Add(1)
	return nil
}

// Up reports whether the box is meant to serve.
func (b *Box) Up() bool { return b.age.Load()%2 == 1 }

func (b *Box) down() {
	if b.Up() {
		b.age.Add(1)
	}
}

// Kill ends the box at once.
func (b *Box) Kill() {
	b.down()
	b.fleet.lastKill.Store(new(time.Now()))
	b.Process.Kill()
}

// Stop ends the box properly.
func (b *Box) Stop() error { b.down(); return b.Process.Stop() }

// helloCode is version v of the service that tests call.
func helloCode(v int64) string {
	return fmt.Sprintf(`import { service, t } from "@signalbox/sdk";
export const hello = service({
  name: "hello.say", input: t.object({ name: t.string() }), output: t.object({ text: t.string() }),
  handle(_ctx, input) { return { text: "Hello, " + input.name + " from %d" }; },
});
`, v)
}

// Change deploys a new version of the service by a box, and applies a channel.
func (f *Fleet) Change(by *Box) {
	f.T.Helper()
	ctx, cancel := context.WithTimeout(f.T.Context(), 30*time.Second)
	defer cancel()
	pkg := api.NewPackage("hello", map[string][]byte{"main.ts": []byte(helloCode(f.Code.Add(1)))})
	if _, err := by.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}})); err != nil {
		f.T.Fatalf("deploy by %s: %v", by.Name, err)
	}
	path := "hello"
	if f.paths > 0 {
		path = fmt.Sprintf("hello%d", f.paths)
	}
	f.paths++
	yaml := fmt.Sprintf("kind: channel\nname: %[1]s\nspec: {method: POST, path: /%[1]s, service: hello.say}\n", path)
	if _, err := by.API.Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "hello.yaml", Text: yaml}}})); err != nil {
		f.T.Fatalf("apply by %s: %v", by.Name, err)
	}
}
