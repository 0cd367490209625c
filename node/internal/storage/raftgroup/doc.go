// Package raftgroup connects a node to the replicated ODB ([signalbox.internal/odb/replica]).
//
// [Group] opens the node's replica, carries Raft traffic over mutual TLS on the control port, and
// synchronizes Raft membership with the cluster's member list. It also schedules the comparison of
// the replicas, and repairs one that differs. [OpenOrBootstrap] bootstraps the group of a new cluster.
package raftgroup
