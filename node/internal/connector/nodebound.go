package connector

import "signalbox.internal/odb"

// NodeBound is implemented by the settings of connections that can belong to one node, such as
// the node with a serial port.
type NodeBound interface {
	// BoundNode returns the node's name, or "" if every node can use the connection.
	BoundNode() string
}

// NodeOf returns the only node that can use a connection, or "". spec can be nil.
func NodeOf(spec *odb.OutgoingSpec) string {
	if spec == nil {
		return ""
	}
	if bound, ok := spec.Settings.(NodeBound); ok {
		return bound.BoundNode()
	}
	return ""
}
