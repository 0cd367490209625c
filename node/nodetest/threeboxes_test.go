package nodetest_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
)

// Three boxes that keep their ODB themselves lose one of them, all of them and the network
// between them, while changes and requests come by every box.
func TestThreeBoxes(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos) // in the integration tier, TestDrill injects these faults
	t.Parallel()
	if !isolated(t) {
		return
	}
	net := nodetest.NewNet(t, 3)
	d := newDrill(t, nodetest.FleetConfig{Nodes: 3, Net: net, ODB: "replicated", Fixed: true})
	a := newTally(d)
	a.goesOn(t, d.Boxes...)
	a.step("the leader is killed", func(t *testing.T) {
		b := d.leader(t)
		b.Kill()
		a.goesOn(t, d.others(b)...)
		b.Start()
		a.goesOn(t, b)
	})
	a.step("one is cut off", func(t *testing.T) {
		b := d.leader(t)
		net.Split([]int{b.Index}, true)
		a.goesOn(t, d.others(b)...)
		net.Heal()
		a.goesOn(t, b)
	})
	a.step("all lose power", func(t *testing.T) {
		for _, b := range d.Boxes {
			b.Kill()
		}
		d.Start(d.Boxes...)
		a.goesOn(t, d.Boxes...)
	})
	d.end()
	a.end()
}

// leader returns the box that leads the group that keeps the ODB.
func (d *drill) leader(t *testing.T) (leader *nodetest.Box) {
	t.Helper()
	reach(t, "a leader", func() bool {
		for _, b := range d.Boxes {
			if !b.Up() {
				continue
			}
			g, err := b.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
			for _, other := range d.Boxes {
				if err == nil && g.Leader == other.Name {
					leader = other
				}
			}
			return leader != nil
		}
		return false
	})
	return leader
}

// TestManyTroubles has boxes that keep their ODB themselves go through everything that
// happens in the field, in any order.
func TestManyTroubles(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	for _, boxes := range []int{3, 5} {
		t.Run(fmt.Sprint(boxes, " boxes"), func(t *testing.T) {
			testkit.NoRerun(t)
			if !isolated(t) {
				return
			}
			net := nodetest.NewNet(t, boxes)
			d := newDrill(t, nodetest.FleetConfig{Nodes: boxes, Net: net, ODB: "replicated", Fixed: true, Disk: "64m"})
			a := newTally(d)
			names := slices.Sorted(maps.Keys(troubles))
			for end := time.Now().Add(3 * time.Minute); time.Now().Before(end); {
				d.rng.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
				for _, name := range names {
					a.step(name, func(t *testing.T) { troubles[name](t, d, a, net) })
				}
			}
			d.end()
			a.end()
		})
	}
}

// TestSlowLinks has each packet take 300 ms, and loses one in a hundred.
func TestSlowLinks(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	if !isolated(t) {
		return
	}
	net := nodetest.NewNet(t, 3)
	d := newDrill(t, nodetest.FleetConfig{Nodes: 3, Net: net, ODB: "replicated", Fixed: true, Settings: map[string]string{"network": "radio"}})
	a := newTallyWithTimeout(d, 30*time.Second) // a change through a follower needs about 15 round trips of 600 ms
	a.step("slow links", func(t *testing.T) {
		net.Delay(300 * time.Millisecond)
		net.Lose(0.01)
		for range 3 {
			a.goesOn(t, d.Boxes...)
		}
		net.Heal()
	})
	d.end()
	a.end()
}

// troubles leave a majority able to work, but where they say otherwise. They end well.
var troubles = map[string]func(*testing.T, *drill, *tally, *nodetest.Net){
	"as many killed as may be": func(t *testing.T, d *drill, a *tally, _ *nodetest.Net) {
		dead := d.minority()
		for _, b := range dead {
			b.Kill()
		}
		a.goesOn(t, d.others(dead...)...)
		d.Start(dead...)
		a.goesOn(t, dead...)
	},
	"all lose power": func(t *testing.T, d *drill, a *tally, _ *nodetest.Net) {
		for _, b := range d.Boxes {
			b.Kill()
		}
		d.Start(d.shuffled()...)
		a.goesOn(t, d.Boxes...)
	},
	"the leader freezes": func(t *testing.T, d *drill, a *tally, _ *nodetest.Net) {
		b := d.leader(t)
		b.Freeze()
		a.goesOn(t, d.others(b)...)
		b.Thaw()
		a.goesOn(t, b)
	},
	"as many cut off as may be": func(t *testing.T, d *drill, a *tally, net *nodetest.Net) {
		var lost []int
		for _, b := range d.minority() {
			lost = append(lost, b.Index)
		}
		net.Split(lost, true)
		for _, b := range d.Boxes {
			if !slices.Contains(lost, b.Index) {
				a.goesOn(t, b)
			}
		}
		net.Heal()
		a.goesOn(t, d.Boxes...)
	},
	"the leader hears nobody": func(t *testing.T, d *drill, a *tally, net *nodetest.Net) {
		b := d.leader(t)
		for _, o := range d.others(b) {
			net.CutOneWay(o.Index, b.Index)
		}
		a.goesOn(t, d.others(b)...)
		net.Heal()
		a.goesOn(t, b)
	},
	"nobody hears the leader": func(t *testing.T, d *drill, a *tally, net *nodetest.Net) {
		b := d.leader(t)
		for _, o := range d.others(b) {
			net.CutOneWay(b.Index, o.Index)
		}
		a.goesOn(t, d.others(b)...)
		net.Heal()
		a.goesOn(t, b)
	},
	"all apart, without a majority": func(t *testing.T, d *drill, a *tally, net *nodetest.Net) {
		for i := range d.Boxes {
			for j := range d.Boxes {
				if i != j {
					net.CutOneWay(i, j)
				}
			}
		}
		wait(t, 10*time.Second)
		net.Heal()
		a.goesOn(t, d.Boxes...)
	},
	"a fifth of all packets is lost": func(t *testing.T, d *drill, a *tally, net *nodetest.Net) {
		net.Lose(0.2)
		for range 3 {
			a.goesOn(t, d.Boxes...)
		}
		net.Heal()
	},
	"the leader's disk is full": func(t *testing.T, d *drill, a *tally, _ *nodetest.Net) {
		b := d.leader(t)
		b.FillDisk()
		a.goesOn(t, d.others(b)...)
		b.FreeDisk()
		a.goesOn(t, b)
	},
}

// minority returns as many boxes as may fail at once.
func (d *drill) minority() []*nodetest.Box { return d.shuffled()[:(len(d.Boxes)-1)/2] }
