package consumer

import (
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// pinToConnection restricts a channel that names no node to the node to which its connection belongs, if any.
func pinToConnection(d odb.Named[*odb.ChannelSpec], conn *odb.OutgoingSpec) odb.Named[*odb.ChannelSpec] {
	if node := connector.NodeOf(conn); node != "" && (d.S.Nodes == "all" || d.S.Nodes == "one") {
		spec := *d.S // it is shared
		spec.Nodes = node
		d.S = &spec
	}
	return d
}
