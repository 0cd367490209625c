// Package rejoin reconciles a node with an ODB that lacks part of the node's history. It merges the revocations
// and undelivered messages of a replica that a rescue has superseded, and accepts an older ODB on all nodes.
package rejoin
