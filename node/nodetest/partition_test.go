package nodetest_test

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/statusapi"
)

// apart is three nodes, or five in the chaos tier, each in a network namespace of its own, whose
// ODB is a PostgreSQL at an address of its own.
func apart(t *testing.T) (*drill, *nodetest.Net) {
	t.Helper()
	nodes := 3
	if testkit.In(testkit.Chaos) {
		nodes = 5
	}
	net := nodetest.NewNet(t, nodes)
	s := testservers.Postgres(t)
	port := net.Forward(fmt.Sprintf("%s:%d", s.Host, s.Port))
	dsn := url.URL{Scheme: "postgres", User: url.UserPassword(s.User, s.Password), Host: fmt.Sprintf("%s:%d", net.ODB(), port), Path: s.Database}
	return newDrill(t, nodetest.FleetConfig{Nodes: nodes, Net: net, ODB: dsn.String()}), net
}

// parted is how long the network stays apart.
func parted() time.Duration {
	if testkit.In(testkit.Chaos) {
		return time.Minute
	}
	return 10 * time.Second
}

// topology is the picture that a box draws.
func topology(t *testing.T, b *nodetest.Box) nodeapi.Topology {
	t.Helper()
	p, err := b.API.Call(t.Context(), nodeapi.GetTopology, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// settledState returns the state in which one node lists another, but "up" while its gossip still
// hears that node: the list reacts to one failed request, whereas a deployment follows gossip.
func settledState(t *testing.T, by, of *nodetest.Box) string {
	t.Helper()
	n := nodeNamed(t, by, of.Name)
	if slices.Contains(n.SeenBy, by.Name) {
		return "up"
	}
	return n.State
}

// The network is split with the ODB on either side; meanwhile the side that has
// it is changed, and the other one serves what it has.
func TestPartitions(t *testing.T) {
	t.Parallel()
	if !isolated(t) {
		return
	}
	d, net := apart(t)
	split := func(side []int, keepODB bool) func(t *testing.T) {
		return func(t *testing.T) {
			net.Split(side, keepODB)
			begun := time.Now()
			with, without := d.Boxes[side[0]], d.others(d.Boxes[side[0]])[0]
			for _, b := range d.Boxes {
				if slices.Contains(side, b.Index) != keepODB {
					without = b
				} else {
					with = b
				}
			}
			for _, b := range d.Boxes {
				if slices.Contains(side, b.Index) != keepODB {
					reach(t, "the side with the ODB does not see "+b.Name, func() bool { return settledState(t, with, b) == "unknown" })
				}
			}
			reach(t, "the side without the ODB does not see the other", func() bool {
				return settledState(t, without, with) == "unknown"
			})
			t.Logf("both sides know after %v", time.Since(begun).Round(10*time.Millisecond))
			reach(t, "the picture shows the cut", func() bool { p := topology(t, with); return p.Split && slices.Contains(p.Missing, without.Name) })
			reach(t, "the ODB is away", func() bool {
				s, err := without.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
				return err == nil && s.ODB.State == "down"
			})
			d.Change(with)
			wait(t, parted()-time.Since(begun))
			net.Heal()
		}
	}
	last, first := []int{2}, []int{0}
	if len(d.Boxes) == 5 {
		last, first = []int{3, 4}, []int{0, 1}
	}
	d.step("minority without the ODB", split(last, false))
	d.step("minority with the ODB", split(first, true))
	d.step("all apart, all with the ODB", func(t *testing.T) {
		begun := time.Now()
		for i := range d.Boxes {
			for j := range d.Boxes {
				if i != j {
					net.CutOneWay(i, j)
				}
			}
		}
		reach(t, "one sees no other", func() bool {
			p := topology(t, d.Boxes[1])
			heard := slices.ContainsFunc(p.Nodes, func(n nodeapi.Node) bool { return slices.Contains(n.SeenBy, d.Boxes[1].Name) })
			return !heard && missing(p) == len(d.Boxes)-1 && p.Split && len(p.Missing) == len(d.Boxes)-1
		})
		d.Change(d.Boxes[1])
		for _, b := range d.Boxes { // by poll: no hint comes through
			reach(t, b.Name+" follows the ODB", func() bool {
				a, err := nodetest.TryDo(t.Context(), http.MethodPost, b.Traffic+"/hello", `{"name":"Ada"}`)
				return err == nil && strings.Contains(a.Body, fmt.Sprintf("from %d", d.Code.Load()))
			})
		}
		wait(t, parted()-time.Since(begun))
		net.Heal()
	})
	if testkit.In(testkit.Chaos) {
		d.step("one alone", split([]int{2}, false))
	}
	d.end()
}

// The network loses packets, or carries them one way only, or no UDP: nobody
// who is well is given up, and what is wrong with the links is shown.
func TestBadLinks(t *testing.T) {
	t.Parallel()
	if !isolated(t) {
		return
	}
	d, net := apart(t)
	d.step("one way between two is cut", func(t *testing.T) {
		net.CutOneWay(0, 1)
		linkIs(t, d.Boxes[0], d.Boxes[1], "silent", func(l nodeapi.Link) bool { return l.Silent && l.Loss > 0 })
		reach(t, "a third node sees the whole cluster", func() bool { p := topology(t, d.Boxes[2]); return missing(p) == 0 && !p.Split })
		pkg := api.NewPackage("other", map[string][]byte{"main.ts": []byte(otherCode)})
		_, err := d.Boxes[1].API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{pkg}}))
		if err == nil || !strings.Contains(err.Error(), "node box1 cannot run it: it is reported as up but does not respond") {
			t.Errorf("deployed by a node that does not reach another: %v", err)
		}
		d.Change(d.Boxes[2])
		if testkit.In(testkit.Chaos) {
			wait(t, time.Minute)
		}
		net.Heal()
	})
	d.step("a node hears nobody and is heard", func(t *testing.T) {
		deaf := d.Boxes[len(d.Boxes)-1]
		before := givenUp(d, deaf)
		for i := range deaf.Index {
			net.CutOneWay(i, deaf.Index)
		}
		for _, b := range d.others(deaf) {
			reach(t, b.Name+" gives it up", func() bool { return settledState(t, b, deaf) != "up" })
		}
		d.Change(d.Boxes[1])
		wait(t, min(parted(), 30*time.Second)/2)
		if after := givenUp(d, deaf); after != before {
			t.Errorf("%d times a node that is well was given up because of one that hears nobody", after-before)
		}
		net.Heal()
	})
	d.step("a fifth of all packets is lost", func(t *testing.T) {
		testkit.Needs(t, testkit.Chaos) // the kernel's choice of packets cannot be seeded
		net.Lose(0.2)
		begun := time.Now()
		for time.Since(begun) < parted() {
			d.Change(d.Boxes[d.rng.IntN(len(d.Boxes))])
			wait(t, 2*time.Second)
		}
		linkIs(t, d.Boxes[0], d.Boxes[1], "lossy", func(l nodeapi.Link) bool { return l.Loss > 0.05 && l.Loss < 0.9 })
		net.Heal()
	})
	d.step("no UDP", func(t *testing.T) {
		net.BlockUDP()
		for _, b := range d.others(d.Boxes[0]) {
			linkIs(t, d.Boxes[0], b, "by TCP only", func(l nodeapi.Link) bool { return l.TCPOnly && !l.Silent })
		}
		d.Change(d.Boxes[2])
		level(d.Fleet, "a change without UDP")
		killed := d.Boxes[len(d.Boxes)-2]
		killed.Kill()
		reach(t, "the killed node is given up", func() bool { return settledState(t, d.Boxes[0], killed) == "down" })
		killed.Start()
		level(d.Fleet, "a start without UDP")
		net.Heal()
		linkIs(t, d.Boxes[0], d.Boxes[1], "by UDP again", func(l nodeapi.Link) bool { return !l.TCPOnly })
	})
	d.end()
}

const otherCode = `import { service } from "@signalbox/sdk";
export const other = service({ name: "other.say", handle() { return {}; } });
`

// linkIs waits until a box measures the link to another as wanted.
func linkIs(t *testing.T, from, to *nodetest.Box, what string, ok func(nodeapi.Link) bool) {
	t.Helper()
	var last nodeapi.Link
	defer func() { t.Logf("link %+v", last) }()
	reach(t, "the link is "+what, func() bool {
		for _, l := range topology(t, from).Links {
			if l.From == from.Name && l.To == to.Name {
				last = l
				return ok(l)
			}
		}
		return false
	})
}

// givenUp counts how often healthy nodes said of each other that they are not heard of.
func givenUp(d *drill, sick *nodetest.Box) (n int) {
	for _, b := range d.others(sick) {
		for line := range strings.Lines(b.Stderr()) {
			if strings.Contains(line, "node is unreachable") && !strings.Contains(line, "name="+sick.Name) {
				n++
			}
		}
	}
	return n
}

// missing counts the nodes that a picture shows as not up.
func missing(p nodeapi.Topology) (n int) {
	for _, node := range p.Nodes {
		if node.State != "up" {
			n++
		}
	}
	return n
}
