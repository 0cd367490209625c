package nodetest_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/release"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// newSetting is a setting of a channel that the previous release cannot store.
const newSetting = "params: merge"

// releasedCluster is two nodes and a witness that serve /hello.
type releasedCluster struct {
	*nodetest.Fleet
	t             *testing.T
	first, second *nodetest.Box
	witness       *nodetest.Process
	witnessDir    string
	witnessArgs   []string
}

func newReleasedCluster(t *testing.T, binary string) *releasedCluster {
	t.Helper()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: binary, Older: true, Nodes: 2, ODB: "replicated", Fixed: true})
	c := &releasedCluster{Fleet: f, t: t, first: f.Boxes[0], second: f.Boxes[1], witnessDir: t.TempDir()}
	c.witnessArgs = []string{"witness", "--dir", c.witnessDir, "--name", "third", "--listen", testkit.Address(t)}
	t.Cleanup(func() {
		if t.Failed() {
			f.TellLogs()
			t.Log("witness:", c.witness.Stderr())
		}
	})
	c.startWitness(f.Token(joinapi.CreateJoinToken{Witness: true}))
	c.awaitSpare()
	f.Change(c.first)
	return c
}

func (c *releasedCluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *releasedCluster) startWitness(token ...string) {
	c.t.Helper()
	var err error
	c.witness, err = c.Run(0, append(c.witnessArgs, token...)...)
	c.must(err)
}

func (c *releasedCluster) awaitSpare() {
	c.t.Helper()
	testkit.Eventually(c.t, "the ODB tolerates the loss of a member", func() bool {
		group, err := c.first.API.Call(c.t.Context(), placementapi.ShowODBGroup, wire.None{})
		return err == nil && group.Spare > 0
	})
}

func (c *releasedCluster) restart(b *nodetest.Box, binary string) {
	c.t.Helper()
	c.must(b.Stop())
	c.Upgrade(binary)
	b.Start()
	c.awaitSpare()
}

// accepts waits until a node stores a channel.
func (c *releasedCluster) accepts(b *nodetest.Box, name, setting string) {
	c.t.Helper()
	nodetest.Eventually(c.t, func() error {
		_, err := b.API.Call(c.t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: channelFile(name, setting)}))
		return err
	})
}

// awaits requires the first node to reject the new setting because of these members.
func (c *releasedCluster) awaits(members string) {
	c.t.Helper()
	want := "which is not supported by " + members + ";"
	nodetest.Eventually(c.t, func() error { // a plan changes nothing if the node's view is not current yet
		if _, err := c.first.API.Call(c.t.Context(), projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: channelFile("new", newSetting)})); err == nil || !strings.Contains(err.Error(), want) {
			return fmt.Errorf("the plan returned %w, want %q", err, want)
		}
		return nil
	})
	if _, err := c.first.API.Call(c.t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: channelFile("new", newSetting)})); err == nil || !strings.Contains(err.Error(), want) {
		c.t.Fatalf("apply returned %v, want %q", err, want)
	}
}

// refuses requires a command to fail because of these members.
func (c *releasedCluster) refuses(members, binary string, args ...string) {
	c.t.Helper()
	out, err := exec.CommandContext(c.t.Context(), binary, args...).CombinedOutput()
	want := "the older release of " + members + "; install Signalbox " + release.Previous.Version()
	if err == nil || !strings.Contains(string(out), want) {
		c.t.Fatalf("%q: got %v: %s; want %q", args, err, out, want)
	}
}

// refusesToStart also requires that the data directory stays as it is.
func (c *releasedCluster) refusesToStart(members, command, dir string) {
	c.t.Helper()
	before := c.digests(dir)
	c.refuses(members, builder.Binary(c.t), command, "--dir", dir)
	if after := c.digests(dir); !maps.Equal(before, after) {
		c.t.Fatalf("the files were\n%v\nand are\n%v", before, after)
	}
}

// cannotJoin requires that a binary is rejected as a node and as a witness, and that this uses no token.
func (c *releasedCluster) cannotJoin(binary, want string) {
	c.t.Helper()
	for _, args := range [][]string{
		{"join", c.Token(joinapi.CreateJoinToken{}), "--node", "late"},
		{"witness", c.Token(joinapi.CreateJoinToken{Witness: true}), "--name", "late", "--listen", testkit.Address(c.t)},
	} {
		out, err := exec.CommandContext(c.t.Context(), binary, append(args, "--dir", c.t.TempDir())...).CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) {
			c.t.Fatalf("%s: got %v: %s; want %q", args[0], err, out, want)
		}
	}
	tokens, err := c.first.API.List(c.t.Context(), joinapi.ListJoinTokens, wire.None{})
	c.must(err)
	if unused := slices.DeleteFunc(tokens, func(token odb.JoinToken) bool { return token.Left == 0 }); len(unused) < 2 {
		c.t.Fatalf("the unused tokens are %+v, want both", unused)
	}
}

// digests omits what carries no data: empty files, and the index that any reader of SQLite builds.
func (c *releasedCluster) digests(dir string) map[string]string {
	c.t.Helper()
	files, all := os.DirFS(dir), map[string]string{}
	c.must(fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() || strings.HasSuffix(name, "-shm") {
			return err
		}
		content, err := fs.ReadFile(files, name)
		if len(content) > 0 {
			all[name] = fmt.Sprintf("%.4x", sha256.Sum256(content))
		}
		return err
	}))
	return all
}

func (c *releasedCluster) serves(b *nodetest.Box) {
	c.t.Helper()
	nodetest.Eventually(c.t, func() error {
		got, err := nodetest.TryDo(c.t.Context(), http.MethodPost, b.Traffic+"/hello", `{"name":"Ada"}`)
		if err == nil && got.Status != http.StatusOK {
			err = fmt.Errorf("%s responds with %d %s", b.Name, got.Status, got.Body)
		}
		return err
	})
}

// Two nodes and a witness are upgraded under traffic, rolled back, and upgraded again.
func TestRollingUpgradeAndRollback(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	previous, current := testkit.BinaryOf(t, testkit.PreviousRelease), builder.Binary(t)
	c := newReleasedCluster(t, previous)
	c.serves(c.second)
	load := c.Load()

	c.restart(c.first, current)
	c.awaits("node box2, witness third")
	c.accepts(c.second, "queued", "async: true, pause_after: 3") // the older node looks for these in both marks
	c.Change(c.first)
	c.restart(c.second, current)
	c.awaits("witness third")

	c.restart(c.second, previous)
	c.awaits("node box2, witness third")
	c.restart(c.first, previous)
	c.Change(c.first)
	sameDefinitions(t, c.first, c.second)

	c.must(c.witness.Stop())
	c.Upgrade(current)
	c.startWitness()
	c.awaitSpare()
	c.restart(c.first, current)
	c.awaits("node box2")
	c.restart(c.second, current)
	c.accepts(c.first, "new", newSetting)
	sameDefinitions(t, c.first, c.second)
	if served, wrong := load.End(), load.Wrong(); served == 0 || len(wrong) > 0 {
		t.Errorf("%d requests were served, and these failed: %q", served, wrong)
	}

	c.Join(c.Token(joinapi.CreateJoinToken{}), c.Add()) // it has not started
	c.cannotJoin(previous, "the cluster runs a newer release than this host")
}

func TestUpgradeIsRefusedBesideAnOlderRelease(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	const second = "node box2 (1.0.0+3068.ge047736)"
	older, current := testkit.BinaryOf(t, "e047736"), builder.Binary(t)
	c := newReleasedCluster(t, older)
	testkit.Eventually(t, "the first node has stored the version of the second", func() bool {
		list, err := os.ReadFile(filepath.Join(c.first.Dir, datadir.Members))
		return err == nil && strings.Count(string(list), "ge047736") == 2
	})

	c.cannotJoin(current, "install Signalbox "+release.Previous.Version())
	c.refuses(second+", witness third", older, "upgrade", current, "--dir", c.first.Dir)
	c.must(c.first.Stop())
	c.refusesToStart(second+", witness third", "run", c.first.Dir)
	c.refuses(second+", witness third", current, "odb", "migrate", "--dir", c.first.Dir)
	c.first.Start()
	c.accepts(c.first, "old", "status: 201")
	c.serves(c.first)

	c.must(c.first.Stop())
	c.must(c.second.Stop())
	c.refusesToStart("witness third", "run", c.first.Dir)
	c.first.Start()
	c.must(c.witness.Stop())
	c.refusesToStart("node box1", "witness", c.witnessDir)

	c.must(c.first.Stop())
	c.Upgrade(current)
	c.startWitness()
	c.first.Start()
	c.serves(c.first)
	c.Upgrade(older)
	c.second.Launch()
	testkit.Eventually(t, "a finding about the node that was started later", func() bool {
		status, err := c.first.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		return err == nil && strings.Contains(fmt.Sprint(status.Health), "node box2 runs Signalbox 1.0.0+3068.ge047736")
	})
}

// The records of the stopped members name the old release, and do not prevent the start.
func TestStoppedClusterIsUpgraded(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	c := newReleasedCluster(t, testkit.BinaryOf(t, "ed36227"))
	c.must(c.first.Stop())
	c.must(c.second.Stop())
	c.must(c.witness.Stop())

	c.Upgrade(builder.Binary(t))
	c.startWitness()
	c.first.Start()
	c.serves(c.first)
	c.awaits("node box2")
	c.second.Start()
	c.serves(c.second)
	c.accepts(c.first, "new", newSetting)
	sameDefinitions(t, c.first, c.second)
}

// A new cluster accepts new features as soon as its nodes are ready, and while one is down or has not started.
func TestNewFeaturesNeedNoRunningMembers(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: builder.Binary(t), Nodes: 2})
	f.Boxes[1].Kill()
	if _, err := f.Boxes[0].API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: channelFile("a", newSetting)})); err != nil {
		t.Fatal(err)
	}
	f.Join(f.Token(joinapi.CreateJoinToken{}), f.Add())
	if _, err := f.Boxes[0].API.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: channelFile("b", newSetting)})); err != nil {
		t.Errorf("with a node that has joined and not started: %v", err)
	}
}

func channelFile(name, more string) []projectapi.Document {
	text := fmt.Sprintf("{kind: channel, name: %[1]s, spec: {method: POST, path: /%[1]s, service: signalbox.echo, %[2]s}}", name, more)
	return []projectapi.Document{{Name: "channel.yaml", Text: text}}
}

func sameDefinitions(t *testing.T, a, b *nodetest.Box) {
	t.Helper()
	nodetest.Eventually(t, func() error {
		want, err := a.API.Export(t.Context())
		if err != nil {
			return err
		}
		got, err := b.API.Export(t.Context())
		if err == nil && !bytes.Equal(got, want) {
			err = fmt.Errorf("%s has\n%s\nbut %s has\n%s", b.Name, got, a.Name, want)
		}
		return err
	})
}
