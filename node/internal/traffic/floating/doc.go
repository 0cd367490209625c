// Package floating has one ready node of the cluster answer on an address that clients know,
// whichever node that is.
//
// It offers [Floating], which decides by a lease of the ODB whose turn it is, and puts the
// address on an interface for a few seconds at a time, so that a node that does not live any
// more loses it by itself. [DESIGN.md] tells what holds while the ODB is away. It imports
// odb, odb/lease, node/api, node/internal/peering/member and node/internal/peering/peer.
package floating
