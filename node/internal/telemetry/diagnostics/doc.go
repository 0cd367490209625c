// Package diagnostics tells what the process of a node is like inside, for whoever looks for a
// fault: profiles, goroutines, figures, and the system that it runs on.
//
// It offers [Process], which tells it of this node, and [Nodes], which asks any node. Of ours
// it imports odb, node/internal/peering/peer and node/api.
package diagnostics
