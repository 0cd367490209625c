//go:build linux

package drill_test

import (
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

// A cluster of the previous release is upgraded node by node under all workloads. It must retain its data, also
// through a shutdown and a power cut afterwards.
func TestLatestReleaseIsUpgraded(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	older := binaryOf(t, testkit.PreviousRelease)
	for name, tc := range map[string]struct{ inPlace, holderFirst bool }{
		"restart-holder-first": {false, true},
		"restart-holder-last":  {false, false},
		"upgrade-holder-first": {true, true},
		"upgrade-holder-last":  {true, false},
	} {
		t.Run(name, func(t *testing.T) {
			if !isolated(t) {
				return
			}
			rng := testkit.Rand(t)
			c := newCluster(t, nodetest.NewNet(t, 3), older, "replicated")
			resume := c.run(allWorkloads())
			c.binary = builder.Binary(t)
			c.fleet.Upgrade(c.binary)
			holder := c.holder()
			order := append(c.others(holder), holder)
			if tc.holderFirst {
				order = append([]*node{holder}, c.others(holder)...)
			}
			for _, n := range order {
				c.logf("upgrade %s; the holder is %s", n.Name, c.holder().Name)
				if tc.inPlace {
					c.upgrade(n)
				} else {
					c.stop(n)
					c.start(n)
				}
				c.awaitRecovery()
			}
			c.verify()
			resume()
			c.inject(fault{name: "clean shutdown", inject: round.shutdown}, round{target: c.holder(), rng: rng})
			c.inject(fault{name: "power cut", inject: round.powerCut}, round{target: c.holder(), rng: rng})
			c.verify()
		})
	}
}
