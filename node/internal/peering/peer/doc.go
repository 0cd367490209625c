// Package peer is how nodes speak to each other: HTTP over mutual TLS on the
// control port, told from people by the ALPN name [cluster.PeerProtocol]. Who is
// no member of the cluster gets no answer at all.
//
// It offers [Server] (dispatches connections of peers to a handler), [Client] (calls
// a node by its id, wherever it is) and [Nodes] (puts one question to all nodes of the
// cluster); [Tell] and [Take] make the handlers. What is asked belongs to the packages
// that ask. It imports odb, cluster and node/internal/peering/member.
package peer
