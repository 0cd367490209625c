package outgoing

import (
	"fmt"
	"slices"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// otherNode returns the node to which a connection belongs, or "" if this node can use it.
func (m *Manager) otherNode(spec *odb.OutgoingSpec) string {
	if node := connector.NodeOf(spec); node != m.cfg.Node {
		return node
	}
	return ""
}

func (m *Manager) otherNodeError(name, node string) error {
	return unusable(name, fmt.Sprintf("belongs to node %s, and this is node %s; use it from a channel with nodes=%[1]s", node, m.cfg.Node), nil)
}

// missingNodeProblems reports the connections whose node is not a member.
func (m *Manager) missingNodeProblems() (all []odb.Problem) {
	for _, h := range m.Health() {
		if h.OtherNode == "" || m.cfg.Members == nil {
			continue
		}
		if members, known := m.cfg.Members(); known && !slices.Contains(members, h.OtherNode) {
			all = append(all, odb.Problem{Kind: "outgoing", Name: h.Name, Reason: fmt.Sprintf("it belongs to node %q, which is not in the cluster; change the connection's node", h.OtherNode)})
		}
	}
	return all
}

// monitored reports whether this node pings the connection periodically.
func (c *connection) monitored() bool {
	if link, ok := c.link.(interface{ SkipsHealthChecks() bool }); ok && link.SkipsHealthChecks() {
		return false
	}
	return c.link != nil && c.pingEvery > 0
}
