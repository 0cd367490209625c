// Package smallstate stores the small state of features in the ODB's marks and cursors, and locks it with
// leases. table.go declares all of them; a [Mark], [Chunked], [Cursor] or [Lease] can only be obtained there.
//
// The package does not encrypt values and does not elect leaders: see storage/durable and odb/lease.
package smallstate
