// Package mesh has the nodes of a cluster do each other's work: it tells the balancer who
// the other nodes are and what this one is given to do, and carries requests between them
// over the members' mutual TLS on the control port.
//
// It offers [Mesh]. It chooses no node (lb does) and decides nothing about membership
// (node/internal/peering/member does). It imports odb, cluster, lb, lb/front, lb/trunk, node/internal/peering/member and node/internal/peering/peer.
package mesh
