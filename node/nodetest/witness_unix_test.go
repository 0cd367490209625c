//go:build unix

package nodetest_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb/backoff"
)

// resumeWithin is how soon writes resume once two of the three members run.
const resumeWithin = 15 * time.Second

// The members of a [witnessCluster].
const nodeA, nodeB, theWitness = 0, 1, 2

type memberState string

const memberRunning, memberKilled, memberFrozen memberState = "running", "killed", "frozen"

// witnessCluster is two nodes and a witness on the default network profile, with a writer for each node.
type witnessCluster struct {
	t          *testing.T
	fleet      *nodetest.Fleet
	binaries   [3]string
	args       [3][]string
	processes  [3]*nodetest.Process
	states     [3]memberState
	witnessDir string
	slowest    time.Duration

	mu        sync.Mutex
	tokens    [2]string    // by node: the token that its client uses
	confirmed []string     // the names of the variables that were created
	lastSent  [2]time.Time // by node: when its last confirmed write was sent
}

// newWitnessCluster starts the cluster. The second node joins last, so the witness has to learn its address.
func newWitnessCluster(t *testing.T, nodeBinary string) *witnessCluster {
	t.Helper()
	settings := map[string]string{"network": "wired", "control": testkit.Address(t), "gossip": testkit.Address(t)}
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: nodeBinary, Older: true, Nodes: 1, ODB: "replicated", Settings: settings})
	c := &witnessCluster{t: t, fleet: f, witnessDir: t.TempDir(), binaries: [3]string{nodeBinary, nodeBinary, builder.Binary(t)}}
	t.Cleanup(func() {
		for i, p := range c.processes {
			if t.Failed() && p != nil {
				log := p.Stderr()
				t.Logf("the log of member %d ends with:\n%s", i, log[max(0, len(log)-20_000):])
			}
		}
	})
	awaitGroup := func(fact string, holds func(placementapi.ODBGroup) bool) {
		testkit.Eventually(t, fact, func() bool {
			group, err := f.Boxes[nodeA].API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
			return err == nil && holds(group)
		})
	}
	c.args[theWitness] = []string{"witness", "--dir", c.witnessDir, "--name", "third", "--listen", testkit.Address(t)}
	c.launch(theWitness, f.Token(joinapi.CreateJoinToken{Witness: true}))
	awaitGroup("the witness to join", func(g placementapi.ODBGroup) bool { return len(g.Members) == 2 })
	settings["control"], settings["gossip"] = testkit.Address(t), testkit.Address(t)
	f.Upgrade(nodeBinary)
	f.Join(f.Token(joinapi.CreateJoinToken{}), f.Add())
	f.Boxes[nodeB].Start()
	awaitGroup("three voters", func(g placementapi.ODBGroup) bool { return g.Spare == 1 })
	c.states = [3]memberState{memberRunning, memberRunning, memberRunning}
	var writers sync.WaitGroup
	t.Cleanup(writers.Wait)
	for i, b := range f.Boxes {
		c.processes[i], c.args[i] = b.Process, []string{"run", "--dir", b.Dir}
		writers.Go(func() { c.write(i) })
	}
	c.awaitWrites()
	return c
}

// launch starts a member without waiting for it, because it may have no quorum.
func (c *witnessCluster) launch(member int, more ...string) {
	c.fleet.Upgrade(c.binaries[member])
	p, err := c.fleet.Run(0, slices.Concat(c.args[member], more)...)
	if err != nil {
		c.t.Fatal(err)
	}
	c.processes[member] = p
}

// api returns a client with the node's local token, which changes with each start.
func (c *witnessCluster) api(node int) *client.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	b := c.fleet.Boxes[node]
	if token := datadir.Token(b.Dir, datadir.LocalToken); token != c.tokens[node] {
		c.tokens[node], b.API = token, nodetest.NewClient(c.t, b.Control, b.CA, token)
	}
	return b.API
}

// write creates variables through a node until the test ends.
func (c *witnessCluster) write(node int) {
	for n := 0; backoff.Sleep(c.t.Context(), 200*time.Millisecond); n++ {
		name, sent := fmt.Sprintf("write_%d_%06d", node, n), time.Now()
		text := fmt.Sprintf("{kind: variable, name: %s, spec: {value: x}}", name)
		ctx, cancel := context.WithTimeout(c.t.Context(), resumeWithin/3)
		_, err := c.api(node).Call(ctx, projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "write.yaml", Text: text}}}))
		cancel()
		if err == nil {
			c.mu.Lock()
			c.confirmed, c.lastSent[node] = append(c.confirmed, name), sent
			c.mu.Unlock()
		}
	}
}

// set kills, freezes, thaws or starts a member. A killed member cannot be frozen.
func (c *witnessCluster) set(member int, to memberState) {
	var err error
	switch from, p := c.states[member], c.processes[member]; {
	case from == to, from == memberKilled && to == memberFrozen:
		return
	case to == memberKilled:
		p.Kill()
	case to == memberFrozen:
		err = p.Signal(syscall.SIGSTOP)
	case from == memberFrozen:
		err = p.Signal(syscall.SIGCONT)
	default:
		c.launch(member)
	}
	if err != nil {
		c.t.Fatalf("member %d cannot become %s: %v", member, to, err)
	}
	c.states[member] = to
}

// awaitWrites requires each running node to confirm a new write in time. Two members must be running.
func (c *witnessCluster) awaitWrites() {
	c.t.Helper()
	start := time.Now()
	testkit.Eventually(c.t, fmt.Sprint("writes to resume with the members ", c.states), func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		for node, sent := range c.lastSent {
			if c.states[node] == memberRunning && sent.Before(start) {
				return false
			}
		}
		return true
	})
	took := time.Since(start).Round(time.Millisecond)
	c.slowest = max(c.slowest, took)
	c.t.Logf("%v: writes resumed after %s", c.states, took)
	if took > resumeWithin {
		c.t.Fatalf("writes resumed after %s, want at most %s", took, resumeWithin)
	}
}

// electWitness causes an election that only the witness can win, once for each node: that node has missed
// writes, and the other one is dead.
func (c *witnessCluster) electWitness() {
	for _, node := range []int{nodeB, nodeA} {
		c.set(node, memberKilled)
		c.awaitWrites()
		c.set(1-node, memberKilled)
		c.set(node, memberRunning)
		c.awaitWrites()
		c.set(1-node, memberRunning)
		c.awaitWrites()
	}
}

// requireNoLoss runs all members, and looks for every confirmed write on both nodes.
func (c *witnessCluster) requireNoLoss() {
	for member := range c.states {
		c.set(member, memberRunning)
	}
	c.awaitWrites()
	c.mu.Lock()
	confirmed := slices.Clone(c.confirmed)
	c.mu.Unlock()
	for node, b := range c.fleet.Boxes {
		testkit.Succeeds(c.t, func() error {
			export, err := c.api(node).Export(c.t.Context())
			text := string(export)
			for _, name := range confirmed {
				if err == nil && !strings.Contains(text, name) {
					err = fmt.Errorf("%s has lost the confirmed variable %s", b.Name, name)
				}
			}
			return err
		})
	}
	c.t.Logf("%d confirmed writes; the slowest recovery took %s", len(confirmed), c.slowest)
}

// Members are killed, frozen and started at random. Whenever two run, writes resume, and none is lost.
func TestWitnessUnderFaults(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	random := testkit.Rand(t)
	c := newWitnessCluster(t, builder.Binary(t))
	c.electWitness()
	states := []memberState{memberKilled, memberFrozen, memberRunning}
	for range 40 {
		for range random.IntN(4) {
			c.set(random.IntN(3), states[random.IntN(3)])
			<-time.After(time.Duration(random.IntN(2000)) * time.Millisecond) // faults hit every phase of an election
		}
		members := random.Perm(3)
		c.set(members[0], states[random.IntN(3)])
		c.set(members[1], memberRunning)
		c.set(members[2], memberRunning)
		c.awaitWrites()
	}
	c.requireNoLoss()
}

// A remote upgrade switches the witness first.
func TestWitnessWithOlderNodes(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	testkit.NoRerun(t)
	c := newWitnessCluster(t, testkit.BinaryOf(t, testkit.PreviousRelease))
	c.electWitness()
	c.binaries[nodeB] = builder.Binary(t)
	c.electWitness()
	c.requireNoLoss()
}
