package nodetest_test

import (
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/odb"
)

// Three nodes of the previous release are upgraded one by one while clients call the others. Nothing fails, and the
// new nodes do not consider the old ones down.
func TestOlderClusterIsUpgraded(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, testkit.PreviousRelease), Older: true, Nodes: 3})
	there := takeOrders(t, f, "")
	f.Upgrade(builder.Binary(t))
	s := startStream(t, f.Boxes[0], there, rate()/4)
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
