package nodetest_test

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/odb"
)

// beforeBalancing is the commit of the last program whose nodes answer only for themselves.
const beforeBalancing = "8169e11"

// Three nodes that do not know of each other's balancers are upgraded one by one while
// clients call the others: nothing fails, and the new ones do not take the old ones for
// broken.
func TestOlderClusterIsUpgraded(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, beforeBalancing), Older: true, Nodes: 3})
	there := takeOrders(t, f, "")
	f.Upgrade(builder.Binary(t))
	s := startStream(t, f.Boxes[0], there, rate()/4) // an older node does all of it alone
	for _, i := range []int{1, 2, 0} {
		b, stays := f.Boxes[i], f.Boxes[(i+1)%3]
		s.during("upgraded "+b.Name, func() {
			s.call(stays)
			rotate(t, stays, b, odb.Draining)
			if err := b.Stop(); err != nil {
				t.Errorf("%s ended with %v", b.Name, err)
			}
			b.Start()
			rotate(t, stays, b, odb.Online)
			s.goOn(2 * time.Second)
		})
		if failed := s.failedPosts(); len(failed) > 0 {
			t.Errorf("%d POSTs failed, the first with %s", len(failed), failed[0])
		}
		if log := b.Stderr(); strings.Contains(log, "node is down") {
			t.Errorf("%s holds a node to be broken that is only older:\n%s", b.Name, log)
		}
	}
	s.end()
}
