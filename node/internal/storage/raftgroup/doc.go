// Package raftgroup is the node's side of an ODB that the nodes keep themselves
// ([signalbox.internal/odb/replica]): it opens the node's replica, carries what replicas
// say to each other over the members' mutual TLS on the control port, and has the group
// follow the list of members.
//
// It offers [Group], and [Found] for a box that makes a new cluster. It imports odb,
// odb/replica, cluster, node/api, node/internal/platform/datadir, node/internal/peering/member and node/internal/peering/peer.
package raftgroup
