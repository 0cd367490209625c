// Package shared replicates the embedded Redis: one node, the primary, serves the data, and every
// other node has a replica.
//
// [Shared] elects the primary with a lease in the ODB; a single node needs no lease. The other
// nodes reach the primary on the control port, over mutual TLS with a dedicated application
// protocol that carries RESP.
package shared
