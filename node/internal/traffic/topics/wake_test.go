package topics_test

import (
	"fmt"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/topics"
)

// Nothing polls, so only hints can wake a node.
func TestOnlyTheHolderIsWoken(t *testing.T) {
	t.Parallel()
	c := channel(t, "a", `"name":"orders"`)
	nodes := newCluster(t, topics.Config{Poll: time.Hour}, c, "publisher", "holder", "idle")
	publisher, holder, idle := nodes[0], nodes[1], nodes[2]
	held, sent := holder.receive(c), 0
	deliver := func(n *clusterNode, s connector.Source) {
		t.Helper()
		sent++
		publisher.publish(fmt.Sprint(sent))
		n.settle(connector.Done, n.next(s, fmt.Sprint(sent)))
	}
	deliver(holder, held)
	testkit.Eventually(t, "a free lease wakes all nodes", func() bool { return idle.hints.Load() > 0 })
	for range 3 { // the publisher learns who holds the lease
		deliver(holder, held)
	}
	before := idle.hints.Load()
	const messages = 20
	for range messages {
		deliver(holder, held)
	}
	if hints := idle.hints.Load() - before; hints > 2 { // one may have been in flight, and one pending
		t.Errorf("the idle node received %d hints for %d messages", hints, messages)
	}

	if err := held.Close(); err != nil {
		t.Fatal(err)
	}
	polls := idle.polls.Load()
	next := idle.receive(c)
	testkit.Eventually(t, "the new source has polled", func() bool { return idle.polls.Load() > polls })
	deliver(idle, next)
}
