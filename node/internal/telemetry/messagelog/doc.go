// Package messagelog remembers the messages that came through a node, and shows those of the
// whole cluster.
//
// It offers [Log], a [trace.Sink] that writes what matters of exchanges to files of its own, in
// bounded room, and that finds messages on all nodes, opens them, resends and discards them. It makes
// no exchange itself but for resends. It imports odb, odb/sqldb/volume, cluster,
// node/api, node/library, node/internal/payload, node/internal/peering/peer, node/service and node/trace.
package messagelog
