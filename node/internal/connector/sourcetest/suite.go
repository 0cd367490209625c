package sourcetest

import (
	"fmt"
	"maps"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
)

// patience bounds each wait. It exceeds the longest reconnect delay plus a lease takeover.
const patience = 2 * testkit.Patience

// steadyScenarios never interrupt a connection or kill a node.
var steadyScenarios = []string{"failures", "retry", "order", "outage", "sharing", "bulk", "handover", "sizes", "drain", "forget"}

// Run runs the suite in the integration tier. Its subtests are named CLUSTER/SCENARIO.
func Run(t *testing.T, d Driver) {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	testkit.AllowRerun(t, "node processes") // until a scenario has its first message
	s := &suite{Driver: d}
	server := httptest.NewServer(&s.recorder)
	t.Cleanup(server.Close)
	s.url = server.URL

	// The two long waits overlap: detecting a frozen server on one cluster, and taking over from
	// a killed node on the other.
	var clusters sync.WaitGroup
	clusters.Go(func() {
		t.Run("one", func(t *testing.T) {
			c := s.start(t, 1)
			scenarios := map[string]func(*scenario){"failures": failures, "freeze": freeze}
			if d.Full { // otherwise only on two nodes, where they run the same code and more
				maps.Copy(scenarios, map[string]func(*scenario){"retry": retry, "order": order, "outage": outage, "cut": cut, "bulk": bulk})
			}
			if d.Full || d.Partners {
				maps.Copy(scenarios, map[string]func(*scenario){"throttle": throttle, "disconnect": disconnect, "sizes": sizes})
			}
			c.together(t, scenarios)
			c.run(t, "drain", drain)
			c.run(t, "kill", kill)
		})
	})
	clusters.Go(func() {
		t.Run("two", func(t *testing.T) {
			c := s.start(t, 2)
			scenarios := map[string]func(*scenario){
				"retry": retry, "failures": failures, "order": order, "outage": outage, "cut": cut, "sharing": sharing, "bulk": bulk,
				"forget": forget,
			}
			if d.Keeper {
				scenarios["handover"] = handover
			}
			if d.Full || d.Partners {
				scenarios["login"] = login
			}
			if d.Full {
				scenarios["freeze"] = freeze
			}
			c.together(t, scenarios)
			c.run(t, "drain", drain)
			c.run(t, "kill", kill)
		})
	})
	clusters.Wait()

	// These disturb every queue, so nothing else may run.
	if d.Server != nil && (d.Full || s.unproxied.Load()) {
		t.Run("server", func(t *testing.T) {
			c := s.start(t, 2)
			c.server = d.Server
			c.run(t, "restart", cut)
			c.run(t, "freeze", freeze)
		})
	}
}

type suite struct {
	Driver
	recorder  recorder
	url       string      // of the recorder
	unproxied atomic.Bool // a queue has no proxy
}

// cluster is the nodes that a group of scenarios runs on.
type cluster struct {
	*suite
	fleet     *nodetest.Fleet
	server    Server              // disturbed instead of the proxies, if set
	processes []*nodetest.Process // that have been replaced by a restart
	applying  sync.Mutex
}

func (s *suite) start(t *testing.T, nodes int) *cluster {
	t.Helper()
	settings := map[string]string{"drain_timeout": patience.String(), "network": "wired"}
	maps.Copy(settings, s.Settings)
	c := &cluster{suite: s, fleet: nodetest.NewFleet(t, nodetest.FleetConfig{Binary: nodeProgram(t), Nodes: nodes, Settings: settings})}
	if err := os.WriteFile(filepath.Join(filepath.Dir(c.fleet.Boxes[0].Dir), recorderFile), []byte(s.url), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		for _, b := range c.fleet.Boxes {
			b.Kill()
			c.processes = append(c.processes, b.Process)
		}
		for _, p := range c.processes {
			for _, marker := range []string{"WARNING: DATA RACE", "panic: ", "fatal error: "} {
				if _, report, found := strings.Cut(p.Stderr(), marker); found {
					t.Errorf("a node reported %s%.8000s", marker, report)
				}
			}
		}
	})
	return c
}

// together runs scenarios concurrently. t.Parallel would run only one per core, although they
// mostly wait.
func (c *cluster) together(t *testing.T, scenarios map[string]func(*scenario)) {
	t.Helper()
	var running sync.WaitGroup
	for name, play := range scenarios {
		running.Go(func() { c.run(t, name, play) })
	}
	running.Wait()
}

func (c *cluster) run(t *testing.T, name string, play func(*scenario)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { play(newScenario(t, c, slices.Contains(steadyScenarios, name))) })
}

func (c *cluster) running() []*nodetest.Box {
	return slices.DeleteFunc(slices.Clone(c.fleet.Boxes), func(b *nodetest.Box) bool { return !b.Up() })
}

func (c *cluster) api() *client.Client { return c.running()[0].API }

func (c *cluster) node(name string) *nodetest.Box {
	return c.fleet.Boxes[slices.IndexFunc(c.fleet.Boxes, func(b *nodetest.Box) bool { return b.Name == name })]
}

// restart starts the nodes that are down.
func (c *cluster) restart() {
	for _, b := range c.fleet.Boxes {
		if !b.Up() {
			b.Kill()
			c.processes = append(c.processes, b.Process)
			b.Start()
		}
	}
}

// logOf returns the last lines that each node has logged about a channel.
func (c *cluster) logOf(channel string) string {
	var text strings.Builder
	for _, b := range c.fleet.Boxes {
		lines := slices.DeleteFunc(strings.Split(b.Stderr(), "\n"), func(line string) bool { return !strings.Contains(line, channel) })
		fmt.Fprintf(&text, "\nlog of %s:\n%s", b.Name, strings.Join(lines[max(0, len(lines)-15):], "\n"))
	}
	return text.String()
}
