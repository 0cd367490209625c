package nodetest_test

import (
	"context"
	"flag"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb/sqldb"
)

var builder nodetest.Builder

func TestMain(m *testing.M) {
	flag.Parse()
	if err := flag.Set("test.parallel", "4"); err != nil { // they wait more than they work
		panic(err)
	}
	code := m.Run()
	builder.Remove()
	os.Exit(code)
}

// level waits until the fleet is in sync. Only the bench tier enforces the time limit of
// [nodetest.Fleet.Level].
func level(f *nodetest.Fleet, after string) time.Duration {
	f.T.Helper()
	took := nodetest.LevelWithin(f, after, testkit.Patience)
	testkit.Within(f.T, "convergence after "+after, took, nodetest.HealWithin)
	return took
}

// drill is a fleet under requests that has trouble made for it.
type drill struct {
	*nodetest.Fleet
	t    *testing.T
	load *nodetest.Load
	rng  *rand.Rand
	slow time.Duration // to be equal again, at most
}

func newDrill(t *testing.T, cfg nodetest.FleetConfig) *drill {
	t.Helper()
	cfg.Binary = builder.Binary(t)
	d := &drill{Fleet: nodetest.NewFleet(t, cfg), t: t, rng: testkit.Rand(t)}
	d.Change(d.Boxes[0])
	level(d.Fleet, "the start")
	d.load = d.Load()
	return d
}

// step makes one kind of trouble and then wants all to be equal again, and no
// request to have been answered wrongly.
func (d *drill) step(name string, trouble func(t *testing.T)) {
	d.t.Helper()
	if !d.t.Run(name, trouble) {
		d.t.FailNow()
	}
	d.slow = max(d.slow, level(d.Fleet, name))
	if wrong := d.load.Wrong(); len(wrong) > 0 {
		d.t.Fatalf("%s: requests were answered wrongly: %q", name, wrong)
	}
}

func (d *drill) end() {
	d.t.Logf("%d requests answered right; equal again within %v", d.load.End(), d.slow.Round(10*time.Millisecond))
}

// others returns all boxes but some.
func (d *drill) others(out ...*nodetest.Box) (in []*nodetest.Box) {
	for _, b := range d.Boxes {
		away := false
		for _, o := range out {
			away = away || o == b
		}
		if !away {
			in = append(in, b)
		}
	}
	return in
}

func (d *drill) shuffled() []*nodetest.Box {
	out := append([]*nodetest.Box(nil), d.Boxes...)
	d.rng.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out
}

// wait lets a state last.
func wait(t *testing.T, d time.Duration) {
	t.Helper()
	select {
	case <-t.Context().Done():
	case <-time.After(d):
	}
}

// Three processes form a cluster, and a node that was killed or stopped catches up with the
// changes that it missed.
func TestThreeNodeCluster(t *testing.T) {
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: builder.Binary(t), Nodes: 3})
	f.Change(f.Boxes[0])
	level(f, "the start")
	f.Boxes[0].Kill()
	level(f, "a kill")
	f.Change(f.Boxes[1])
	f.Boxes[0].Start()
	level(f, "the restart of the killed node")
	if err := f.Boxes[2].Stop(); err != nil {
		t.Errorf("%s exited with %v\n%s", f.Boxes[2].Name, err, f.Boxes[2].Stderr())
	}
	level(f, "a stop")
	f.Change(f.Boxes[0])
	f.Boxes[2].Start()
	level(f, "the restart of the stopped node")
}

// freeze stops a node for a while. A process that is stopped inside a SQLite write
// transaction blocks every other writer, so in that case it resumes the node and tries again.
func (d *drill) freeze(t *testing.T, b *nodetest.Box, dsn string, duration time.Duration) {
	t.Helper()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: dsn})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close() //nolint:errcheck // only a probe
	testkit.Succeeds(t, func() error {
		b.Freeze()
		wait(t, duration)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		_, err := db.TakeLease(ctx, "write-probe", "test", time.Second)
		if err != nil {
			b.Thaw()
			level(d.Fleet, "a freeze inside a transaction")
		}
		return err
	})
}

// Nodes on loopback with the ODB in a file go through starts in any order
// with new ports each time, kills and freezes.
func TestFleetOnLoopback(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	dsn := "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")
	nodes := 3
	if testkit.In(testkit.Chaos) {
		nodes = 5
	}
	d := newDrill(t, nodetest.FleetConfig{Nodes: nodes, ODB: dsn})
	d.step("killed each in turn", func(*testing.T) {
		for _, b := range d.shuffled() {
			b.Kill()
			d.Change(d.others(b)[d.rng.IntN(nodes-1)])
			b.Start()
		}
	})
	d.step("all down and up with new addresses", func(t *testing.T) {
		for _, b := range d.shuffled() {
			if err := b.Stop(); err != nil {
				t.Errorf("%s ended with %v\n%s", b.Name, err, b.Stderr())
			}
		}
		for _, b := range d.shuffled() {
			b.Start()
		}
	})
	d.step("all killed at once and up with new addresses", func(*testing.T) {
		for _, b := range d.Boxes {
			b.Kill()
		}
		d.Start(d.shuffled()...)
	})
	d.step("frozen and thawed", func(t *testing.T) {
		b := d.Boxes[d.rng.IntN(nodes)]
		d.freeze(t, b, dsn, 6*time.Second)
		d.Change(d.others(b)[0])
		b.Thaw()
	})
	d.step("gossip keys rotated with one node off", func(t *testing.T) {
		b := d.Boxes[nodes-1]
		if err := b.Stop(); err != nil {
			t.Error(err)
		}
		reach(t, "the node is down", func() bool {
			n := nodeNamed(t, d.Boxes[0], b.Name)
			return n.State == "down"
		})
		r, err := d.Boxes[0].API.Call(t.Context(), keyapi.RotateGossipKeys, wire.None{})
		if err != nil || !r.Complete {
			t.Fatalf("rotated: %+v, %v", r, err)
		}
		b.Start()
	})
	d.step("gossip keys rotated twice with one node killed", func(t *testing.T) {
		b := d.Boxes[nodes-2]
		b.Kill()
		reach(t, "the node is down", func() bool { return nodeNamed(t, d.Boxes[0], b.Name).State == "down" })
		for range 2 {
			r, err := d.Boxes[0].API.Call(t.Context(), keyapi.RotateGossipKeys, wire.None{})
			if err != nil || !r.Complete {
				t.Fatalf("rotated: %+v, %v", r, err)
			}
		}
		b.Start()
	})
	d.step("gossip keys rotated with all on", d.oneKey)
	d.step("secrets sealed anew with one node off", func(t *testing.T) { sealAnew(t, d) })
	d.step("a node removed while it runs", func(t *testing.T) {
		b := d.Add()
		d.Join(d.Token(joinapi.CreateJoinToken{}), b)
		b.Start()
		if err := d.Boxes[0].API.Do(t.Context(), nodeapi.RemoveNode, wire.Name{Name: b.Name}); err != nil {
			t.Fatal(err)
		}
		endsWith(t, b.Process, "removed from the cluster")
		d.Boxes = d.Boxes[:nodes]
	})
	d.step("a node removed while it was down", func(t *testing.T) {
		b := d.Add()
		d.Join(d.Token(joinapi.CreateJoinToken{}), b)
		b.Start()
		if err := b.Stop(); err != nil {
			t.Error(err)
		}
		if err := d.Boxes[0].API.Do(t.Context(), nodeapi.RemoveNode, wire.Name{Name: b.Name}); err != nil {
			t.Fatal(err)
		}
		b.Launch()
		endsWith(t, b.Process, "removed from the cluster")
		d.Boxes = d.Boxes[:nodes]
	})
	d.step("a clone", func(t *testing.T) { clone(t, d) })
	d.end()
}
