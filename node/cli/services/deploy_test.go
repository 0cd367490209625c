package services

import (
	"testing"

	"signalbox.internal/node/admin/client"
)

// A deployment waits for a node that is only slow, and fails at once for one that is lost.
func TestNodeStates(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		node        client.Node
		ok, settled bool
	}{
		"slow and behind":  {client.Node{State: "unknown", SeenBy: []string{"self"}, Revision: 1}, false, false},
		"slow and in sync": {client.Node{State: "unknown", SeenBy: []string{"self"}, Revision: 2}, true, true},
		"partitioned":      {client.Node{State: "unknown", SeenBy: []string{"third"}, Revision: 1}, false, true},
		"just killed":      {client.Node{State: "down", SeenBy: []string{"self"}, Revision: 2}, false, true},
	} {
		self := client.Node{Name: "self", Local: true, State: "up", Revision: 2}
		states, settled := nodeStates([]client.Node{self, c.node}, client.Deployed{Revision: 2})
		if states[1].OK != c.ok || settled != c.settled {
			t.Errorf("%s: %+v, settled: %t", name, states[1], settled)
		}
	}
}
