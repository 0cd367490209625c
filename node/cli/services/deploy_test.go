package services

import (
	"testing"

	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/serviceapi"
)

// A deployment waits for a node that is only slow, and fails at once for one that is lost.
func TestNodeStates(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		node        nodeapi.Node
		ok, settled bool
	}{
		"slow and behind":  {nodeapi.Node{State: "unknown", SeenBy: []string{"self"}, Revision: 1}, false, false},
		"slow and in sync": {nodeapi.Node{State: "unknown", SeenBy: []string{"self"}, Revision: 2}, true, true},
		"partitioned":      {nodeapi.Node{State: "unknown", SeenBy: []string{"third"}, Revision: 1}, false, true},
		"just killed":      {nodeapi.Node{State: "down", SeenBy: []string{"self"}, Revision: 2}, false, true},
	} {
		self := nodeapi.Node{Name: "self", Local: true, State: "up", Revision: 2}
		states, settled := nodeStates([]nodeapi.Node{self, c.node}, serviceapi.Deployed{Revision: 2})
		if states[1].OK != c.ok || settled != c.settled {
			t.Errorf("%s: %+v, settled: %t", name, states[1], settled)
		}
	}
}
