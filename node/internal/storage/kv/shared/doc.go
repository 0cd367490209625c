// Package shared has one of the cluster's nodes keep the data of the embedded Redis for
// all, and each other one a copy.
//
// It offers [Shared]. The node that holds a lease of the ODB has the data; where a node is
// alone it needs none. The others reach it over the members' mutual TLS on the control port,
// by a protocol of their own, which is that of Redis. It imports odb, odb/lease, cluster,
// node/internal/peering/member, node/internal/peering/peer, node/internal/storage/kv/embedded and node/internal/storage/kv/remote.
package shared
